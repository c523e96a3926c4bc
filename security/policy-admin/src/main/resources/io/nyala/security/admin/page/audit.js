// @ts-check
// The audit page: searches the recorded access decisions, explains them, and exports them.

import {
  button,
  checkbox,
  download,
  element,
  fill,
  input,
  joinList,
  labelled,
  link,
  select,
  showMessage,
  table,
  utcText,
  withErrorMessage,
  wrappable,
} from './dom.js';
import {callApi, hiveServices} from './rest.js';
import {resourceText} from './wording.js';

/** @import {Policy, Visit} from './types.js' */
/**
 * @typedef {{id: string, time: string, user: string, realUser?: string, clientIp: string, action: string,
 *   resource: string, columns?: string[], allowed: boolean, policyId: number, reason?: string, queryId?: string,
 *   statement?: string}} Entry
 */

const PAGE_SIZE = 50;
const MAX_RECORDS_PER_REQUEST = 1_000;
const MAX_EXPORTED_RECORDS = 10_000;
const SHORT_STATEMENT_LENGTH = 100;

/** @type {(keyof Entry)[]} */
const CSV_COLUMNS = [
  'time',
  'user',
  'realUser',
  'clientIp',
  'action',
  'resource',
  'columns',
  'allowed',
  'policyId',
  'reason',
  'queryId',
  'statement',
  'id',
];

/** Quotes a value. An apostrophe keeps a spreadsheet from running a text as a formula. */
function csvField(/** @type {unknown} */ value) {
  const text = String(value ?? '');
  const isFormula = typeof value !== 'number' && /^(\s*[=+\-@＝＋－＠]|[\t\r\n])/.test(text);
  return `"${isFormula ? "'" : ''}${text.replaceAll('"', '""')}"`;
}

const positionAfter = (/** @type {Entry[]} */ entries) =>
  entries
    .slice(-1)
    .map(({time, id}) => `${time},${id}`)
    .join('');

/** @type {(search: Record<string, string>, before: string, limit: number) => Promise<Entry[]>} */
const findEntries = (search, before, limit) =>
  callApi('GET', `/nyala/v1/audit?${new URLSearchParams({...search, before, limit: String(limit)})}`);

async function exportCsv(/** @type {Record<string, string>} */ search) {
  /** @type {Entry[]} */
  const entries = [];
  let hasMore = true;
  while (hasMore && entries.length < MAX_EXPORTED_RECORDS) {
    showMessage(`Reading the audit: ${entries.length} records…`);
    const found = await findEntries(search, positionAfter(entries), MAX_RECORDS_PER_REQUEST);
    entries.push(...found);
    hasMore = found.length === MAX_RECORDS_PER_REQUEST;
  }
  const rows = [CSV_COLUMNS, ...entries.map(entry => CSV_COLUMNS.map(column => entry[column]))];
  // The byte order mark tells spreadsheets that the file is in UTF-8.
  download('audit.csv', 'text/csv', `\uFEFF${rows.map(row => `${row.map(csvField).join(',')}\r\n`).join('')}`);
  showMessage(
    hasMore
      ? `Exported only the newest ${entries.length} records. Narrow the search, or query sys.audit.`
      : `Exported ${entries.length} records.`,
    hasMore,
  );
}

function whyButton(/** @type {Entry} */ entry) {
  const explain = async () => {
    const [{name: service}] = await hiveServices();
    /** @type {{policies: Policy[]}} */
    const {policies} = await callApi(
      'GET',
      `/nyala/v1/policies/explain/${encodeURIComponent(entry.id)}?${new URLSearchParams({service})}`,
    );
    const items = policies.map(policy =>
      element('li', {}, link(policy.name, `policy/${policy.id}`), ` on ${resourceText(policy.resources)}`),
    );
    control.replaceWith(
      items.length === 0
        ? element('div', {}, 'No policy that you may read applied at that time.')
        : element('ul', {}, items),
    );
  };
  const control = button('Why?', explain, 'plain');
  control.ariaLabel = `Why, ${entry.user} ${entry.resource}`;
  return control;
}

const statementText = (/** @type {string} */ text) =>
  text.length <= SHORT_STATEMENT_LENGTH
    ? element('div', {}, element('code', {}, text))
    : element(
        'details',
        {},
        element('summary', {}, element('code', {}, `${text.slice(0, SHORT_STATEMENT_LENGTH)}…`)),
        element('pre', {}, text),
      );

const cellsOf = (/** @type {Entry} */ entry) => [
  element('time', {class: 'quiet'}, utcText(entry.time)),
  [entry.user, entry.realUser && element('div', {class: 'quiet'}, `via ${entry.realUser}`)],
  entry.clientIp,
  [
    wrappable(`${entry.action} ${entry.resource} `),
    element('span', {class: 'quiet'}, joinList(entry.columns)),
    entry.statement && statementText(entry.statement),
  ],
  element('span', {class: entry.allowed ? 'good' : 'bad'}, entry.allowed ? 'allowed' : 'denied'),
  [
    entry.reason,
    entry.policyId > 0 && [', ', link(`policy\u00a0${entry.policyId}`, `policy/${entry.policyId}`)],
    ' ',
    entry.queryId && whyButton(entry),
  ],
];

export async function showAudit(/** @type {Visit} */ {me}) {
  const text = input('search', '', {type: 'search', autofocus: true, placeholder: 'a user, a table, an action'});
  const days = select(
    'days',
    [
      [1, 'last day'],
      [7, 'last 7 days'],
      [90, 'last 90 days'],
    ],
    1,
  );
  const denied = checkbox('denied');
  const reads = checkbox('reads');
  const list = element('div', {'aria-live': 'polite'});
  const readSearch = () => ({
    days: days.value,
    text: text.value,
    denied: String(denied.checked),
    reads: String(reads.checked),
  });
  /** @type {(search: Record<string, string>, starts: string[]) => Promise<void>} `starts` leads to the shown page. */
  const showPage = async (search, starts) => {
    const found = await findEntries(search, starts.at(-1) ?? '', PAGE_SIZE + 1);
    const entries = found.slice(0, PAGE_SIZE);
    const hadFocus = list.contains(document.activeElement);
    const newer = button('Newer', () => showPage(search, starts.slice(0, -1)));
    const older = button('Older', () => showPage(search, [...starts, positionAfter(entries)]));
    newer.disabled = starts.length === 0;
    older.disabled = found.length <= PAGE_SIZE;
    fill(
      list,
      !(newer.disabled && older.disabled) &&
        element('div', {class: 'pager'}, newer, older, `Page ${starts.length + 1}`),
      table(
        ['Time (UTC)', 'User', 'Client', 'Request', 'Result', 'Reason'],
        entries.map(cellsOf),
        'No audit record matches.',
      ),
    );
    if (hadFocus) {
      (older.disabled ? newer : older).focus();
    }
  };
  await showPage(readSearch(), []);
  return [
    element('h1', {}, 'Audit'),
    element(
      'form',
      {class: 'bar', onsubmit: withErrorMessage(() => showPage(readSearch(), []))},
      labelled('Search', text, 'wide'),
      labelled('Period', days),
      labelled('only denials', denied),
      me.isAdministrator && labelled('include reads of policies', reads),
      element('button', {class: 'main'}, 'Show'),
      button('Export CSV', () => exportCsv(readSearch())),
    ),
    list,
  ];
}
