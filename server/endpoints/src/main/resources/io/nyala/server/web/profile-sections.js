// The sections of a query's page that show measurements: phases, tasks, scans, skew and spill.

import {element, facts, numeric, quiet, section, table} from './dom.js';
import {bytes, count, countOf, duration, percent} from './format.js';

/** The number of executors whose tasks are shown at first. The tasks of the others are folded. */
const OPEN_EXECUTOR_COUNT = 4;

function segment(kind, from, to, total) {
  const bar = element('span', {class: kind});
  bar.style.left = `${100 * from / total}%`;
  bar.style.width = `${100 * (to - from) / total}%`;
  return bar;
}

const legendEntry = (kind, text) => element('li', {}, element('span', {class: `swatch ${kind}`}), text);

/** Creates a bar that is divided into parts, with a legend. Each part is `[label, value, colour class]`. */
function dividedBar(parts, format) {
  const total = parts.reduce((sum, [, value]) => sum + value, 0) || 1;
  let start = 0;
  return [
    element('div', {class: 'lane', 'aria-hidden': 'true'},
        parts.map(([, value, kind]) => value > 0 && segment(kind, start, start += value, total))),
    element('ul', {class: 'legend'}, parts.map(([label, value, kind]) => legendEntry(kind, `${label}: ${format(value)}`))),
  ];
}

export const phaseBar = ({planningMillis, queuedMillis, runningMillis, clientWaitMillis}) => dividedBar([
  ['Planning, listing files and committing', planningMillis, 'neutral'],
  ['In the queue', queuedMillis, 'caution'],
  ['Running', runningMillis - clientWaitMillis, 'working'],
  ['Waiting for the client', clientWaitMillis, 'problem'],
], duration);

/** Names a fragment by its number and its most telling operators. */
function fragmentName(profile, fragment) {
  const names = profile.nodes
      .filter(node => node.fragment === fragment && !['Project', 'Filter', 'Exchange'].includes(node.operator))
      .map(node => node.scan ? `scan ${node.scan.table}` : node.operator);
  return [`Fragment ${fragment}`, [...new Set(names.reverse())].join(', ')].filter(Boolean).join(': ');
}

function taskRow(profile, task, total) {
  const firstRow = task.firstRowMillis < 0 ? task.endMillis : Math.min(task.firstRowMillis, task.endMillis);
  const name = fragmentName(profile, task.fragment);
  const state = task.state === 'FINISHED' ? '' : `, ${task.state.toLowerCase()}`;
  return element('li', {class: 'task'},
      element('span', {class: 'task-name', title: name}, name),
      element('div', {class: 'lane', role: 'img', 'aria-label': `from ${duration(firstRow)} to ${duration(task.endMillis)}`},
          segment('idle', 0, firstRow, total),
          segment(task.state === 'FAILED' ? 'problem' : 'working', firstRow, task.endMillis, total)),
      element('span', {class: 'task-figures'}, `${countOf(task.receivedRows, 'row')}, busy ${duration(task.busyMillis)}${state}`));
}

/** Creates the timeline. `view.openExecutors` keeps the executors that the user has unfolded or folded. */
export function timelineSection(profile, view) {
  if (profile.tasks.length === 0) {
    return null;
  }
  const total = Math.max(1, ...profile.tasks.map(task => task.endMillis));
  const executors = [...new Set(profile.tasks.map(task => task.executor))];
  const open = view.openExecutors ??= new Set(executors.slice(0, OPEN_EXECUTOR_COUNT));
  const tasksOf = executor => {
    const tasks = profile.tasks.filter(task => task.executor === executor);
    const busy = tasks.reduce((sum, task) => sum + task.busyMillis, 0);
    const ontoggle = event => event.target.open ? open.add(executor) : open.delete(executor);
    return element('details', {open: open.has(executor), ontoggle},
        element('summary', {'data-key': executor}, `Executor ${executor}: ${countOf(tasks.length, 'task')}, busy ${duration(busy)}`),
        element('ul', {class: 'tasks'}, tasks.map(task => taskRow(profile, task, total))));
  };
  return section('Tasks by executor',
      quiet('A fragment is the part of the plan between two exchanges. It runs as one task on each executor that takes part.'),
      element('ul', {class: 'legend'},
          legendEntry('idle', 'Before the first row'), legendEntry('working', 'From the first row to the end')),
      element('div', {class: 'task', 'aria-hidden': 'true'}, element('span'),
          element('div', {class: 'axis'}, [0, 0.5, 1].map(part => element('span', {}, duration(part * total))))),
      executors.map(tasksOf));
}

export function protectedScanSection({protectedScans = []}) {
  return protectedScans.length === 0 ? null : section('Protected tables',
      element('p', {}, 'A policy hides these counts from the user of the statement.'),
      table(['Table', numeric('Partitions')], protectedScans.map(scan => [
        `${scan.database}.${scan.table}`, `${count(scan.partitions)} of ${count(scan.totalPartitions)}`,
      ])));
}

export function scanSection({nodes, usage}) {
  const scans = nodes.filter(node => node.scan);
  const totalBytes = usage.readBytes;
  const cachedBytes = Math.min(usage.cachedBytes, totalBytes);
  if (scans.length === 0 && totalBytes === 0) {
    return null;
  }
  const cacheShare = read => percent(Math.min(1, read.cachedBytes / read.readBytes));
  return section('Data read',
      scans.length > 0 && table(
          ['Table', ...['Partitions', 'Files', 'Average file', 'Size of files', 'Read', 'From cache', 'Rows'].map(numeric)],
          scans.map(({scan, rows, usage: read}) => [
            scan.table,
            scan.totalPartitions > 0 ? `${count(scan.partitions)} of ${count(scan.totalPartitions)}` : 'none',
            count(scan.files),
            scan.files > 0 ? bytes(scan.bytes / scan.files) : '',
            bytes(scan.bytes),
            read && bytes(read.readBytes),
            read && cacheShare(read),
            count(rows),
          ])),
      totalBytes > 0 && element('div', {class: 'columns'},
          element('div', {}, element('h3', {}, 'Distance between executor and data'), dividedBar([
            ['Same host', usage.nodeLocalBytes, 'working'],
            ['Same rack', usage.rackLocalBytes, 'caution'],
            ['Other rack or not in HDFS', usage.offSwitchBytes, 'problem'],
          ], bytes)),
          element('div', {}, element('h3', {}, 'Cache hits'), dividedBar([
            ["From the executors' cache", cachedBytes, 'best'],
            ['From storage', totalBytes - cachedBytes, 'neutral'],
          ], bytes))));
}

const nodeButton = (node, key, showNode) => element('button',
    {class: 'plain', 'data-key': `${key} ${node.id}`, onclick: () => showNode(node.id)}, `${node.operator} in fragment ${node.fragment}`);

/** Creates the sections on skew and spill. Both link to the plan with `showNode`. */
export function skewAndSpillSections({nodes, usage, omissions}, showNode) {
  const exchanges = nodes.filter(node => node.skew).sort((a, b) => b.rows - a.rows);
  const spilling = nodes.filter(node => node.usage?.spilledBytes > 0);
  return element('div', {class: 'columns'},
      omissions.length === 0 && section('Skew', table(
          ['Rows divided by key', ...['Rows', 'Busiest task', 'Most frequent key'].map(numeric)],
          exchanges.map(node => [
            nodeButton(node, 'skew', showNode),
            count(node.rows),
            `${percent(node.skew.largestTaskShare)} (even: ${percent(1 / node.skew.tasks)})`,
            percent(node.skew.largestKeyShare),
          ]),
          'No rows were divided among several tasks by a key.')),
      section('Spill', spilling.length === 0 && usage.spilledBytes > 0
        ? facts([['Written to disk', bytes(usage.spilledBytes)]])
        : table(['Node', numeric('Written to disk'), numeric('Peak memory')],
            spilling.map(node => [nodeButton(node, 'spill', showNode), bytes(node.usage.spilledBytes), bytes(node.usage.memoryBytes)]),
            'No rows were spilled to disk.')));
}
