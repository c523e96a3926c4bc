// The page "Pools": the load, share and limits of each resource pool, and the queries that wait.

import {callApi, queryString} from './api.js';
import {element, meter, numeric, quiet, replaceContent, section, table} from './dom.js';
import {bytes, count} from './format.js';
import {STATE_FILTERS, queryTable} from './query-table.js';

const POLL_MILLIS = 5_000;
const MAX_WAITING_QUERIES = 500;

const LIMIT_NAMES = {
  runningQueries: 'Running queries', queuedQueries: 'Queued queries', queueTime: 'Time in the queue', memory: 'Memory',
  queryMemory: 'Memory of a query', runTime: 'Run time', rowsReturned: 'Rows returned', bytesScanned: 'Bytes scanned',
  partitions: 'Partitions', spill: 'Spill',
};

const line = (...children) => element('p', {}, children);

function runningCell(pool) {
  const limit = Math.min(...Object.values(pool.limits.runningQueries ?? {}));
  return [
    Number.isFinite(limit) ? meter(pool.running, limit, `${count(pool.running)} of ${count(limit)}`) : count(pool.running),
    pool.memoryBytes > 0 && quiet(`${bytes(pool.memoryBytes)} granted`),
    pool.countedOn === 'coordinator' && quiet('on this coordinator'),
  ];
}

function shareCell(pool, largestWeight) {
  return [
    meter(pool.weight, largestWeight, `weight ${count(pool.weight)}`),
    pool.maxCpuPercent < 100 && line(`at most ${pool.maxCpuPercent}\u00a0% of the CPU time`),
    pool.nameNodeCallsPerSecond > 0 && line(`${count(pool.nameNodeCallsPerSecond)} NameNode calls per second`),
    pool.executorLabels && line(`on executors with the label ${pool.executorLabels.join(' or ')}`),
  ];
}

function limitLines(limits) {
  const describe = ([action, amount]) => `${action} above ${typeof amount === 'number' ? count(amount) : amount}`;
  const lines = Object.entries(limits).map(([name, thresholds]) =>
    line(`${LIMIT_NAMES[name] ?? name}: ${Object.entries(thresholds).map(describe).join(', ')}`));
  return lines.length > 0 ? lines : quiet('none');
}

export function poolTable(pools) {
  const largestWeight = Math.max(...pools.map(pool => pool.weight));
  return table([{title: 'Pool', class: 'name'}, 'Running', numeric('Queued'), 'Share', 'Limits'], pools.map(pool => [
    element('a', {href: `#queries${queryString({pool: pool.name})}`}, pool.name),
    runningCell(pool),
    element('span', {class: pool.queued > 0 ? 'warn' : null}, count(pool.queued)),
    shareCell(pool, largestWeight),
    [limitLines(pool.limits), pool.countHiddenData && quiet('The limits count data that policies hide.')],
  ]), 'No pool is defined for you. Users without a pool get equal shares.');
}

const byPoolAndPlace = (a, b) => a.pool.localeCompare(b.pool)
  || (a.waiting?.position ?? 0) - (b.waiting?.position ?? 0) || a.startedAtMillis - b.startedAtMillis;

function waitingQueries(list, onCancel) {
  return [
    queryTable({...list, queries: list.queries.toSorted(byPoolAndPlace)}, 'No query waits.', onCancel),
    list.hasMore && quiet(`More queries wait. These are the ${MAX_WAITING_QUERIES} that arrived last.`),
  ];
}

export async function show(page) {
  const content = element('div');

  async function update() {
    const [{pools, fileProblem}, waiting] = await Promise.all([
      callApi('GET', '/api/v1/pools'),
      callApi('GET', `/api/ui/queries?state=${STATE_FILTERS.queued}&limit=${MAX_WAITING_QUERIES}`)
          .then(list => waitingQueries(list, update), error => element('p', {class: 'notice bad'}, error.message)),
    ]);
    replaceContent(content,
        fileProblem && element('p', {class: 'notice bad'}, fileProblem),
        poolTable(pools),
        pools.length > 0 && quiet('Pools that compete share CPU time and query slots in proportion to their weights.'),
        section(page.me.isAdministrator ? 'Waiting queries' : 'Your waiting queries', waiting));
  }

  await update();
  page.poll(update, POLL_MILLIS);
  return [element('h1', {}, page.me.isAdministrator ? 'Pools' : 'Your pools'), content];
}
