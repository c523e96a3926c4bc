// @ts-check
// The page "Costs": the sums of the cost ledger for a period, by pool, user, month and day.

import {callApi, queryString} from './api.js';
import {
  element,
  input,
  labelled,
  meter,
  numeric,
  quiet,
  replaceContent,
  section,
  select,
  table,
  withErrorMessage,
} from './dom.js';
import {bytes, count, duration} from './format.js';

/**
 * @typedef {'cpuNanos' | 'memoryByteSeconds' | 'readBytes' | 'writtenBytes' | 'nameNodeCalls' | 'metastoreCalls'
 *     | 'budgetWaitNanos'} Measure
 * @typedef {{name: string, statements: number, cost: Record<Measure, number>, storedBytes: number | null}} CostSum
 * @typedef {Record<'categories' | 'pools' | 'users' | 'days' | 'months', CostSum[]>
 *     & {keptMonths: string[], showsOtherUsers: boolean}} CostSummary
 */

const RECENT_PERIODS = [
  ['1', 'Today'],
  ['7', 'Last 7 days'],
  ['30', 'Last 30 days'],
  ['90', 'Last 90 days'],
  ['365', 'Last 365 days'],
];

/** @type {Record<string, string>} */
const CATEGORY_NAMES = {
  user: 'Work of users',
  coordinator_overhead: 'Overhead of coordinators',
  executor_overhead: 'Overhead of executors',
};

const NUMERIC_COLUMNS = [
  'Statements',
  'Memory',
  'Read',
  'Written',
  'NameNode calls',
  'Metastore calls',
  'Budget wait',
].map(numeric);

const MAX_LISTED_DAYS = 31;
const GIB = 1024 ** 3;
const SECONDS_PER_HOUR = 3600;

/**
 * Formats memory multiplied by time. Small amounts are given in seconds, so that no unit smaller than MB is needed.
 * @param {number} byteSeconds
 */
function memoryOverTime(byteSeconds) {
  const number = new Intl.NumberFormat('en-US', {maximumSignificantDigits: 3});
  if (byteSeconds >= GIB * SECONDS_PER_HOUR) {
    return `${number.format(byteSeconds / GIB / SECONDS_PER_HOUR)}\u00a0GB-hours`;
  }
  return byteSeconds >= GIB
    ? `${number.format(byteSeconds / GIB)}\u00a0GB-seconds`
    : `${number.format(Math.ceil((10 * byteSeconds) / 1024 ** 2) / 10)}\u00a0MB-seconds`;
}

/** @param {number} seconds */
const cpuTime = seconds =>
  seconds < 24 * SECONDS_PER_HOUR ? duration(seconds * 1000) : `${count(seconds / SECONDS_PER_HOUR)}\u00a0h`;

/** @param {string} month such as `2026-03` */
const monthName = month =>
  new Date(`${month}-01`).toLocaleString('en-US', {month: 'long', year: 'numeric', timeZone: 'UTC'});

/**
 * @param {string} title
 * @param {CostSum[]} sums
 * @param {(name: string) => string | HTMLElement} nameOf
 */
function costTable(title, sums, nameOf = name => name) {
  const mostCpu = Math.max(...sums.map(sum => sum.cost.cpuNanos));
  const hasStorage = sums.some(sum => sum.storedBytes !== null);
  const head = [{title, class: 'name'}, 'CPU time', ...NUMERIC_COLUMNS, ...(hasStorage ? [numeric('Stored')] : [])];
  return table(
    head,
    sums.map(({name, statements, cost, storedBytes}) => [
      nameOf(name),
      meter(cost.cpuNanos, mostCpu, cpuTime(cost.cpuNanos / 1e9)),
      count(statements),
      memoryOverTime(cost.memoryByteSeconds),
      bytes(cost.readBytes),
      bytes(cost.writtenBytes),
      count(cost.nameNodeCalls),
      count(cost.metastoreCalls),
      duration(cost.budgetWaitNanos / 1e6),
      ...(hasStorage ? [bytes(storedBytes)] : []),
    ]),
    'There are no costs in this period.',
  );
}

/**
 * @param {CostSummary} summary
 * @param {boolean} isAdministrator
 */
function scopeNote(summary, isAdministrator) {
  if (isAdministrator) {
    return 'The page lists the 100 pools and users with the most CPU time. The download and sys.costs have all of them.';
  }
  return summary.showsOtherUsers
    ? 'These are the costs of your tenants, and your own. Statements on protected tables outside the tenant are left out.'
    : 'These are your own costs. Statements on tables in which policies hide data from you are left out.';
}

/**
 * @param {CostSummary} summary
 * @param {Record<string, string>} filters
 * @param {boolean} isAdministrator
 */
function sections(summary, filters, isAdministrator) {
  /** @type {(text: string, parameters: Record<string, string | undefined>) => HTMLElement} */
  const linkTo = (text, parameters) => element('a', {href: `#costs${queryString(parameters)}`}, text);
  return [
    section(
      'By pool or tenant',
      costTable('Pool', summary.pools, pool => linkTo(pool, {...filters, pool})),
    ),
    summary.showsOtherUsers && section('By user', costTable('User', summary.users)),
    summary.months.length > 1 &&
      section(
        'By month',
        costTable('Month (UTC)', summary.months, month => linkTo(monthName(month), {pool: filters.pool, month})),
      ),
    summary.days.length <= MAX_LISTED_DAYS && section('By day', costTable('Day (UTC)', summary.days)),
    isAdministrator &&
      !filters.pool &&
      section(
        'Whole cluster',
        costTable('Cause', summary.categories, name => CATEGORY_NAMES[name] ?? name),
        quiet('Overhead is what no user has caused directly, such as garbage collection and just-in-time compilation.'),
      ),
    quiet(scopeNote(summary, isAdministrator)),
    summary.pools.some(sum => sum.storedBytes !== null) &&
      quiet('Stored is the average of the largest size of each day.'),
  ];
}

/**
 * @param {string} period a month, or a number of days
 * @param {string} pool
 * @returns {Record<string, string>}
 */
const filtersOf = (period, pool) => ({[/^\d+$/.test(period) ? 'days' : 'month']: period, pool: pool.trim()});

/** @param {import('./page.js').Page} page */
export async function show(page) {
  page.setTitle('Costs');
  const chosen = page.parameters.get('month') || page.parameters.get('days') || new Date().toISOString().slice(0, 7);
  let filters = filtersOf(chosen, page.parameters.get('pool') ?? '');
  const content = element('div');
  const download = element('a', {download: ''}, 'Download CSV');

  async function load() {
    const requested = filters;
    /** @type {CostSummary} */
    const summary = await callApi('GET', `api/ui/costs${queryString(requested)}`);
    if (requested === filters) {
      download.setAttribute('href', `api/ui/costs.csv${queryString(requested)}`);
      replaceContent(content, sections(summary, requested, page.me.isAdministrator));
    }
    return summary;
  }

  const periods = [...RECENT_PERIODS, ...(await load()).keptMonths.map(month => [month, monthName(month)])];
  if (!periods.some(([value]) => value === chosen)) {
    periods.push([chosen, filters.days ? `Last ${chosen} days` : monthName(chosen)]);
  }
  const period = select('period', periods, chosen);
  const pool = input('pool', filters.pool);
  const reload = withErrorMessage(() => {
    filters = filtersOf(period.value, pool.value);
    page.setParameters(filters);
    return load();
  });
  return [
    element('h1', {}, 'Costs'),
    element(
      'form',
      {class: 'bar', onchange: reload, onsubmit: reload},
      labelled('Period', period),
      labelled('Pool or tenant', pool),
      download,
    ),
    content,
  ];
}
