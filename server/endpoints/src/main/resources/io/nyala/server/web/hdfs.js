// The part of the overview that shows HDFS: NameNodes, JournalNodes, blocks, and DataNodes by rack.

import {badge, element, facts, meter, quiet, section, table} from './dom.js';
import {bytes, count, countOf, duration} from './format.js';

/** Healthy DataNodes are listed by name only in racks up to this size. DataNodes with problems are always listed. */
const MAX_NAMES_PER_RACK = 6;

/** A DataNode sends a heartbeat every 3 s. By default, HDFS calls a DataNode stale after 30 s without one. */
const STALE_SECONDS = 30;

const STATE_KINDS = {'active': 'good', 'in sync': 'good', 'behind': 'warn', 'out of sync': 'bad', 'unreachable': 'bad'};

/** Returns a label for what is unusual about a DataNode; null for a healthy DataNode. */
function problemOf(node) {
  if (node.state !== 'in service') {
    return badge(node.state, node.state === 'dead' ? 'bad' : '');
  }
  if (node.secondsSinceContact > STALE_SECONDS) {
    return badge(`silent for ${duration(node.secondsSinceContact * 1000)}`, 'warn');
  }
  return node.failedVolumes > 0 ? badge(countOf(node.failedVolumes, 'failed disk'), 'bad') : null;
}

function rackRow([rack, nodes]) {
  const sum = figure => nodes.reduce((total, node) => total + node[figure], 0);
  const named = nodes.filter(node => nodes.length <= MAX_NAMES_PER_RACK || problemOf(node));
  return [
    rack || 'unknown',
    `${count(nodes.filter(node => !problemOf(node)).length)} of ${count(nodes.length)}`,
    sum('capacityBytes') > 0 && meter(sum('usedBytes'), sum('capacityBytes'), `${bytes(sum('usedBytes'))} of ${bytes(sum('capacityBytes'))}`),
    element('div', {class: 'nodes'}, named.map(node => element('span', {}, node.name, ' ', problemOf(node)))),
  ];
}

function totalsList(totals) {
  const blocks = (number, kind) => element('strong', {class: number > 0 ? kind : 'good'}, count(number));
  return facts([
    ['Disk space', meter(totals.usedBytes, totals.capacityBytes,
        `${bytes(totals.usedBytes)} used, ${bytes(totals.remainingBytes)} free`)],
    ['Missing blocks', blocks(totals.missingBlocks, 'bad')],
    ['Blocks with a corrupt replica', blocks(totals.corruptBlocks, 'warn')],
    ['Under-replicated blocks', blocks(totals.underReplicatedBlocks, 'warn')],
  ]);
}

/** Returns one sentence for each state of HDFS that makes queries fail. */
export function hdfsAlerts(reading) {
  const hdfs = reading?.value;
  return [
    hdfs?.nameNodes.length > 0 && !hdfs.totals && 'HDFS has no active NameNode. Queries that read or write files wait or fail.',
    hdfs?.totals?.isInSafeMode && 'HDFS is in safe mode, so all writes fail.',
    hdfs?.totals?.missingBlocks > 0 &&
      `HDFS has ${countOf(hdfs.totals.missingBlocks, 'missing block')}. To find the affected tables, run SHOW HDFS HEALTH.`,
  ].filter(Boolean);
}

/** Creates the section from the field `hdfs` of /api/ui/cluster. */
export function hdfsSection(reading) {
  if (!reading) {
    return section('HDFS', quiet('The NameNodes have not answered yet.'));
  }
  const hdfs = reading.value;
  const nodeList = (nodes, stateOf) => nodes.length > 0 && element('div', {class: 'nodes'},
      nodes.map(node => element('span', {}, node.address, ' ', badge(stateOf(node), STATE_KINDS[stateOf(node)]))));
  const racks = [...Map.groupBy(hdfs.dataNodes, node => node.rack)];
  return section(`HDFS ${hdfs.nameService}`,
      hdfs.gaps.map(text => element('p', {class: 'notice warn'}, text)),
      hdfs.totals && totalsList(hdfs.totals),
      facts([
        ['NameNodes', nodeList(hdfs.nameNodes, node => node.role)],
        ['JournalNodes', nodeList(hdfs.journalNodes, node => node.state)],
      ]),
      racks.length > 0 && table([{title: 'Rack', class: 'name'}, {title: 'Healthy', class: 'nowrap'}, 'Used', 'DataNodes'], racks.map(rackRow)),
      reading.ageMillis > 60_000 && quiet(`These figures are ${duration(reading.ageMillis)} old.`));
}
