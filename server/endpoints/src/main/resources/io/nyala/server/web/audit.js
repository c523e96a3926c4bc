// @ts-check
// The page "Audit": the newest accesses to a tenant's databases, and changes of its policies.

import {callApi, queryString} from './api.js';
import {
  badge,
  element,
  input,
  labelled,
  quiet,
  replaceContent,
  select,
  showMessage,
  table,
  withErrorMessage,
} from './dom.js';
import {time} from './format.js';

/**
 * @typedef {object} AuditRecord
 * @property {string} time in UTC, as SQL prints it
 * @property {string} user
 * @property {string} access
 * @property {string} resource
 * @property {number} result 1 if the access was allowed
 * @property {string} reason
 * @property {string | null} statement null if it may name objects outside the tenant
 */

const PERIODS = [
  ['1', 'Today (UTC)'],
  ['7', 'Last 7 days'],
  ['30', 'Last 30 days'],
];
const RESULTS = [
  ['', 'Allowed and denied'],
  ['true', 'Only denied'],
];

const HEAD = [
  {title: 'Time', class: 'nowrap'},
  {title: 'User', class: 'name'},
  {title: 'Access', class: 'nowrap'},
  'Object',
  {title: 'Result', class: 'nowrap'},
  'Statement',
];

/** @param {AuditRecord} record */
function row(record) {
  return [
    time(Date.parse(`${record.time.replace(' ', 'T')}Z`)),
    record.user,
    record.access,
    record.resource,
    [record.result === 1 ? badge('allowed', 'good') : badge('denied', 'bad'), quiet(record.reason)],
    record.statement && element('code', {}, record.statement),
  ];
}

/** @param {Record<string, string>} search */
async function exportCsv(search) {
  const {csv, count, hasMore} = await callApi('POST', `/api/ui/audit/export${queryString(search)}`);
  // The byte order mark tells spreadsheets that the file is in UTF-8.
  const href = URL.createObjectURL(new Blob(['\uFEFF', csv], {type: 'text/csv'}));
  element('a', {href, download: 'audit.csv'}).click();
  URL.revokeObjectURL(href);
  showMessage(
    hasMore
      ? `Exported only the newest ${count} records. Narrow the search, or query sys.audit.`
      : `Exported ${count} records.`,
    hasMore,
  );
}

/** @param {import('./page.js').Page} page */
export async function show(page) {
  const tenant = page.parameters.get('tenant') ?? '';
  const period = select('days', PERIODS, page.parameters.get('days') ?? '1');
  const result = select('denied', RESULTS, page.parameters.get('denied') ?? '');
  const text = input('text', page.parameters.get('text') ?? '', {type: 'search'});
  const content = element('div');
  const parameters = () => ({tenant, days: period.value, denied: result.value, text: text.value});

  async function load() {
    const query = queryString(parameters());
    /** @type {{records: AuditRecord[], hasMore: boolean}} */
    const {records, hasMore} = await callApi('POST', `/api/ui/audit${query}`);
    if (query === queryString(parameters())) {
      replaceContent(
        content,
        table(HEAD, records.map(row), 'No records of this period match.'),
        hasMore && quiet(`These are the newest ${records.length} records. The table sys.audit has all of them.`),
      );
    }
  }

  const reload = withErrorMessage(() => {
    page.setParameters(parameters());
    return load();
  });
  period.addEventListener('change', reload);
  result.addEventListener('change', reload);
  page.setTitle(`Audit of ${tenant}`);
  await load();
  return [
    element('h1', {}, `Audit of ${tenant}`),
    element(
      'form',
      {class: 'bar', role: 'search', onsubmit: reload},
      labelled('Period', period),
      labelled('Result', result),
      labelled('User, object or statement contains', text, 'wide'),
      element('button', {class: 'main'}, 'Search'),
      element(
        'button',
        {id: 'export', type: 'button', onclick: withErrorMessage(() => exportCsv(parameters()))},
        'Export CSV',
      ),
    ),
    content,
  ];
}
