// @ts-check
// Shows who has used some tables. It reads the audit, which also has the users of other tenants.

import {callApi, queryString} from './api.js';
import {reloadable} from './deferred-section.js';
import {badge, element, labelled, link, numeric, quiet, section, select, table} from './dom.js';
import {count, time} from './format.js';

/** @typedef {Record<'reads' | 'writes' | 'denials' | 'masked' | 'filtered', number>} StatementCounts */
/** @typedef {StatementCounts & {user: string, object: string, through: string | null, time: string}} Use */

const PERIODS = [
  ['2', 'Today and yesterday'],
  ['7', 'Last 7 days'],
  ['30', 'Last 30 days'],
];
const HEAD = [
  {title: 'User', class: 'name'},
  'Table or view',
  numeric('Reads'),
  numeric('Writes'),
  numeric('Denied'),
  numeric('Last use'),
];

const row = (/** @type {Use} */ use) => [
  use.user,
  [
    link(use.object.replace('/', '.'), 'table', ...use.object.split('/')),
    use.through && ` through ${use.through}`,
    use.masked > 0 && [' ', badge('mask', 'warn')],
    use.filtered > 0 && [' ', badge('row filter', 'warn')],
  ],
  count(use.reads),
  count(use.writes),
  count(use.denials),
  time(Date.parse(`${use.time.replace(' ', 'T')}Z`)),
];

/** @param {{tenant: string} | {objects: string}} scope */
export function usersSection(scope) {
  const period = select('used', PERIODS, '2');
  const {content, reload} = reloadable(async () => {
    /** @type {{records: Use[], hasMore: boolean} | null} */
    const answer = await callApi('POST', `/api/ui/audit/users${queryString({...scope, days: period.value})}`).catch(
      error => (error.status === 403 ? null : Promise.reject(error)),
    );
    if (!answer) {
      return quiet('This list comes from the table sys.audit, which you may not read.');
    }
    return [
      table(HEAD, answer.records.map(row), 'Your part of the audit has no use in this period.'),
      answer.hasMore && quiet(`These are the latest ${answer.records.length} entries. The table sys.audit has all.`),
    ];
  });
  reload();
  return section('Who used it', element('form', {class: 'bar', onchange: reload}, labelled('Period', period)), content);
}
