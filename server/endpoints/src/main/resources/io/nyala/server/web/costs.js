// The page "Costs": the sums of the cost ledger for a period, by pool, user and day.

import {callApi} from './api.js';
import {element, labelled, meter, numeric, quiet, replaceContent, section, select, table, withErrorMessage} from './dom.js';
import {bytes, count, duration} from './format.js';

const PERIODS = [['1', 'Today'], ['7', 'Last 7 days'], ['30', 'Last 30 days'], ['90', 'Last 90 days']];

const CATEGORY_NAMES = {
  user: 'Work of users', coordinator_overhead: 'Overhead of coordinators', executor_overhead: 'Overhead of executors',
};

const NUMERIC_COLUMNS = ['Statements', 'Memory', 'Read', 'Written', 'NameNode calls', 'Metastore calls', 'Budget wait']
    .map(numeric);

const SECONDS_PER_HOUR = 3600;

function costTable(title, sums, nameOf = name => name) {
  const mostCpu = Math.max(...sums.map(sum => sum.cost.cpuNanos));
  return table([title, 'CPU time', ...NUMERIC_COLUMNS], sums.map(({name, statements, cost}) => [
    nameOf(name),
    meter(cost.cpuNanos, mostCpu, duration(cost.cpuNanos / 1e6)),
    count(statements),
    `${bytes(cost.memoryByteSeconds / SECONDS_PER_HOUR)}\u00a0h`,
    bytes(cost.readBytes),
    bytes(cost.writtenBytes),
    count(cost.nameNodeCalls),
    count(cost.metastoreCalls),
    duration(cost.budgetWaitNanos / 1e6),
  ]), 'There are no costs in this period.');
}

function sections(summary, isAdministrator) {
  return [
    section('By pool', costTable('Pool', summary.pools)),
    isAdministrator && section('By user', costTable('User', summary.users)),
    section('By day', costTable('Day (UTC)', summary.days)),
    isAdministrator && section('Whole cluster',
        costTable('Cause', summary.categories, name => CATEGORY_NAMES[name] ?? name),
        quiet('Overhead is what no user has caused directly, such as garbage collection and just-in-time compilation.')),
    quiet(isAdministrator
      ? 'The page lists the 100 pools and users with the most CPU time. The table sys.costs has all rows.'
      : 'These are your own costs. Statements on tables in which policies hide data from you are left out.'),
  ];
}

export async function show(page) {
  page.setTitle('Costs');
  const period = select('days', PERIODS, PERIODS.find(([days]) => days === page.parameters.get('days'))?.[0] ?? '7');
  const content = element('div');
  const load = async () => replaceContent(content,
      sections(await callApi('GET', `api/ui/costs?days=${period.value}`), page.me.isAdministrator));
  period.addEventListener('change', withErrorMessage(() => {
    page.setParameters({days: period.value});
    return load();
  }));
  await load();
  return [element('h1', {}, 'Costs'), element('form', {class: 'bar'}, labelled('Period', period)), content];
}
