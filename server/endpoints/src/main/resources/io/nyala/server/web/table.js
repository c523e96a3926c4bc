// The page of one table: columns, statistics, partitions, the health of its files, and its users.

import {tableAccess} from './access.js';
import {callApi, queryString} from './api.js';
import {badge, element, facts, numeric, quiet, section, table} from './dom.js';
import {bytes, count, time} from './format.js';
import {sampleSection} from './table-sample.js';
import {kindText} from './tables.js';

const quoteName = name => `\`${name.replaceAll('`', '``')}\``;
const errorNotice = error => element('p', {class: 'notice bad'}, error.message);

function columnSection(columns) {
  const hasStatistics = columns.some(column => column.statistics);
  const hasComments = columns.some(column => column.comment);
  const statisticsHead = [numeric('NULLs'), numeric('Distinct'), numeric('Minimum'), numeric('Maximum')];
  const rows = columns.map(({name, type, comment, isPartitionColumn, isMasked, statistics}) => [
    [name, ' ', isPartitionColumn && badge('partition'), ' ', isMasked && badge('masked for you', 'warn')],
    element('code', {}, type),
    ...hasComments ? [comment] : [],
    ...hasStatistics ? [count(statistics?.nulls), count(statistics?.distinctValues), statistics?.min, statistics?.max] : [],
  ]);
  const head = ['Name', 'Type', ...hasComments ? ['Comment'] : [], ...hasStatistics ? statisticsHead : []];
  return section('Columns', table(head, rows, 'You may not see any column of this table.'));
}

/** Returns the advice to compute statistics; null if the row count is known and current. */
function statisticsAdvice({database, name, size}) {
  if (!size?.needsAnalyze) {
    return null;
  }
  return element('div', {class: 'notice warn'},
      `The statistics are ${size.rows === null ? 'missing' : 'out of date'}, so joins may be planned badly. To compute them, run: `,
      element('code', {}, `ANALYZE TABLE ${quoteName(database)}.${quoteName(name)} COMPUTE STATISTICS FOR COLUMNS`));
}

function partitionSection({count: total, last}) {
  const hasSizes = last.some(partition => partition.size);
  const rows = last.map(({name, size}) => [name, ...hasSizes ? [count(size.rows), count(size.files), bytes(size.bytes)] : []]);
  return section('Partitions',
      total > last.length && quiet(`The last ${count(last.length)} of ${count(total)} partitions, by name.`),
      table(['Name', ...hasSizes ? [numeric('Rows'), numeric('Files'), numeric('Size')] : []], rows, 'The table has no partitions yet.'));
}

/** Shows the rows of SHOW HDFS HEALTH. */
function healthReport(findings) {
  const [{files, blocks, bytes: size}] = findings;
  const kindOf = ({finding}) => ({ok: 'good', missing_blocks: 'bad', corrupt_blocks: 'bad', not_checked: ''})[finding] ?? 'warn';
  return [
    facts([['Files', count(files)], ['Blocks', count(blocks)], ['Size without replicas', bytes(size)]]),
    findings.map(finding => element('div', {class: `notice ${kindOf(finding)}`},
        finding.finding === 'ok' ? 'All blocks are healthy, and small files are no problem.' : finding.advice,
        finding.command && element('pre', {class: 'sql'}, finding.command))),
  ];
}

function healthSection(parameters) {
  const report = element('div', {'aria-live': 'polite'}, quiet('The check asks the NameNode about every file of the table.'));
  let isChecking = false;
  const check = async () => {
    if (!isChecking) {
      isChecking = true;
      report.replaceChildren(quiet('Checking…'));
      report.replaceChildren(element('div', {}, await callApi('POST', `/api/ui/table/health${parameters}`).then(healthReport, errorNotice)));
      isChecking = false;
    }
  };
  return section('Files and blocks', report, element('p', {}, element('button', {id: 'check-health', onclick: check}, 'Check now')));
}

function userList(usage, qualifiedName) {
  const queriesOf = user => element('a', {href: `#queries${queryString({table: qualifiedName, user})}`}, user);
  const rows = usage.users.map(user => [queriesOf(user.user), count(user.reads), count(user.writes), time(user.lastUseMillis)]);
  const period = usage.isPartial ? `The last ${count(usage.queryCount)} queries` : `The last ${usage.days} days`;
  return [
    usage.warning && element('p', {class: 'notice warn'}, usage.warning),
    quiet(`${period}${usage.showsAllUsers ? '' : usage.showsOtherUsers ? '; only the queries of you and your tenants' : '; only your own queries'}. Statements that failed or were denied do not count.`),
    table(['User', numeric('Reads'), numeric('Writes'), numeric('Last use')], rows, 'None of these queries has used this table.'),
  ];
}

/** Creates the section at once, and fills it later, because the search in the query history can take a while. */
function userSection(parameters, qualifiedName) {
  const content = element('div', {id: 'table-users'}, quiet('Searching the query history…'));
  callApi('GET', `/api/ui/table/users${parameters}`)
      .then(usage => userList(usage, qualifiedName), errorNotice)
      .then(children => content.replaceChildren(element('div', {}, children)));
  return section('Recent queries', content);
}

function propertySection(properties) {
  const rows = Object.entries(properties).map(([key, value]) => [element('code', {}, key), element('code', {}, value)]);
  return rows.length > 0 && element('section', {},
      element('details', {}, element('summary', {}, `Properties (${rows.length})`), table(['Name', 'Value'], rows)));
}

function typeText({kind, definition}) {
  const isPurged = kind === 'EXTERNAL_TABLE' && definition?.properties['external.table.purge']?.toLowerCase() === 'true';
  return `${kindText(kind)}${isPurged ? '; DROP deletes its files' : ''}`;
}

export async function show(page) {
  const parameters = queryString({database: page.parts[0], table: page.parts[1]});
  const description = await callApi('GET', `/api/ui/table${parameters}`);
  const {database, name, definition, size, partitions} = description;
  page.setTitle(`${database}.${name}`);
  return [
    element('h1', {}, element('a', {href: `#tables${queryString({database})}`}, database), `.${name}`),
    facts([
      ['Type', typeText(description)],
      ['Format', definition?.format],
      ['Owner', definition?.owner],
      ['Rows', count(size?.rows)],
      ['Files', count(size?.files)],
      ['Size', bytes(size?.bytes)],
      ['Partitions', count(partitions?.count)],
      [definition?.format === 'KAFKA' ? 'Topic' : definition?.format === 'JDBC' ? 'Remote table' : 'Location', definition?.location],
    ]),
    description.notes.map(note => element('p', {class: 'notice'}, note)),
    statisticsAdvice(description),
    definition?.query && section('Query', element('pre', {class: 'sql'}, definition.query)),
    columnSection(description.columns),
    sampleSection(description, page.signal),
    tableAccess({database, table: name}),
    element('div', {class: 'columns'}, size && healthSection(parameters), userSection(parameters, `${database}.${name}`)),
    partitions && partitionSection(partitions),
    definition && propertySection(definition.properties),
  ];
}
