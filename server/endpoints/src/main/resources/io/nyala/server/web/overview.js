// The overview: counts of queries, unfinished queries, pools, executors, coordinators and HDFS.

import {callApi} from './api.js';
import {badge, element, link, meter, numeric, quiet, replaceContent, section, table} from './dom.js';
import {bytes, count} from './format.js';
import {hdfsAlerts, hdfsSection} from './hdfs.js';
import {STATE_FILTERS, queryTable} from './query-table.js';

const POLL_MILLIS = 5_000;
const RECENT_MINUTES = 60;
const MAX_LISTED_QUERIES = 10;

function tiles(counts) {
  const tile = (filter, label, kind, minutes) => {
    const total = STATE_FILTERS[filter].split(',').reduce((sum, state) => sum + counts[state], 0);
    return element('a', {class: 'tile', href: `#queries?state=${filter}${minutes ? `&minutes=${minutes}` : ''}`},
        element('strong', {class: total > 0 ? kind : ''}, count(total)), label);
  };
  return element('div', {class: 'tiles'},
      tile('running', 'running', 'busy'),
      tile('queued', 'queued', 'warn'),
      tile('finished', 'finished, last hour', '', RECENT_MINUTES),
      tile('failed', 'failed, last hour', 'bad', RECENT_MINUTES),
      tile('canceled', 'canceled, last hour', '', RECENT_MINUTES));
}

const processBadge = process => badge(process.state, process.state === 'active' ? 'good' : 'warn');

function executorState(executor, showsUsage) {
  if (executor.unusedBecause) {
    return [badge('not usable', 'bad'), element('p', {}, executor.unusedBecause)];
  }
  return showsUsage && !executor.load ? badge('no answer', 'warn') : processBadge(executor);
}

function loadCells({usage, busyCores}) {
  return [
    meter(usage.reservedBytes, usage.limitBytes, `${bytes(usage.reservedBytes)} of ${bytes(usage.limitBytes)}`),
    busyCores === null
      ? element('span', {class: 'quiet'}, 'measuring…')
      : meter(busyCores, usage.workerThreads, `${busyCores.toFixed(1)} of ${usage.workerThreads}`),
    count(usage.queries),
    bytes(usage.spillBytes),
  ];
}

function executorSection({executors, executorsHiddenBecause, showsUsage}) {
  if (executorsHiddenBecause) {
    return section('Executors', element('p', {class: 'notice bad'}, executorsHiddenBecause));
  }
  const loadHead = ['Query memory', 'Busy cores', numeric('Queries'), numeric('Spilled')];
  const hasLabels = executors.some(executor => executor.label !== 'default');
  const rows = executors.map(executor => [
    [executor.host, ' ', element('span', {class: 'quiet'}, executor.address)],
    executor.rack,
    ...hasLabels ? [executor.label] : [],
    executorState(executor, showsUsage),
    ...!showsUsage ? [] : executor.load ? loadCells(executor.load) : loadHead.map(() => null),
  ]);
  const head = ['Host', 'Rack', ...hasLabels ? ['Label'] : [], 'State', ...showsUsage ? loadHead : []];
  return section('Executors', table(head, rows, 'No executor is running.'));
}

function coordinatorSection({coordinators}) {
  const rows = coordinators.map(coordinator => [
    [coordinator.name, coordinator.isSelf && element('span', {class: 'quiet'}, ' (serves this page)')],
    processBadge(coordinator),
    coordinator.version,
  ]);
  return section('Coordinators', table(['Name', 'State', 'Version'], rows, 'ZooKeeper lists no coordinator.'));
}

function poolSection({pools}) {
  const rows = pools.map(pool => [link(pool.name, 'pools'), count(pool.running), count(pool.queued)]);
  const head = ['Pool', numeric('Running'), numeric('Queued')];
  return section('Pools', table(head, rows, 'No pool is defined for you. Users without a pool get equal shares.'));
}

function alerts(cluster) {
  const hasUsableExecutor = cluster.executors.some(executor => !executor.unusedBecause && executor.state === 'active');
  return [...hasUsableExecutor || cluster.executorsHiddenBecause ? [] : ['No executor can take queries.'], ...hdfsAlerts(cluster.hdfs)]
      .map(text => element('p', {class: 'notice bad'}, text));
}

/** Renders the result of a settled request. The failure of one request hides only its own part of the page. */
const render = (result, create) => result.status === 'fulfilled'
  ? create(result.value)
  : element('p', {class: 'notice bad'}, result.reason.message);

export async function show(page) {
  const content = element('div');

  async function update() {
    const results = await Promise.allSettled([
      `/api/ui/query-counts?minutes=${RECENT_MINUTES}`,
      `/api/ui/queries?state=${STATE_FILTERS.unfinished}&limit=${MAX_LISTED_QUERIES}`,
      '/api/v1/pools',
      '/api/ui/cluster',
    ].map(path => callApi('GET', path)));
    const [counts, unfinished, pools, cluster] = results;
    if (cluster.status === 'rejected') {
      throw cluster.reason;
    }
    const {showsUsage} = cluster.value;
    replaceContent(content,
        alerts(cluster.value),
        counts.reason?.status !== 403 && render(counts, tiles), // The list below shows the same refusal.
        counts.value?.warning && element('p', {class: 'notice warn'}, counts.value.warning),
        section(showsUsage ? 'Unfinished queries' : 'Your unfinished queries', render(unfinished, list => [
          queryTable(list, 'Nothing is running or queued.', update),
          list.hasMore && element('p', {}, element('a', {href: '#queries?state=unfinished'}, 'All unfinished queries')),
        ])),
        executorSection(cluster.value),
        element('div', {class: 'columns'}, coordinatorSection(cluster.value), render(pools, poolSection)),
        showsUsage
          ? hdfsSection(cluster.value.hdfs)
          : quiet('The counts are of your own queries. Only administrators see the load of executors and the state of HDFS.'));
  }

  await update();
  page.poll(update, POLL_MILLIS);
  return [element('h1', {}, 'Overview'), content];
}
