// @ts-check
// The sample rows on the page of a table. They are read on request, by a query of the user.

import {element, quiet, section, useStyles} from './dom.js';
import {resultGrid} from './result-grid.js';
import {notice, problems, progressLine} from './sql-outcome.js';
import {newId, SqlSession} from './sql-session.js';
import {quoteName} from './sql-text.js';

const ROW_COUNT = 20;

/**
 * @param {{database: string, name: string, columns: {name: string}[]}} table with the columns that the user may see
 * @param {AbortSignal} signal cancels the query when the user leaves the page
 */
export function sampleSection({database, name, columns}, signal) {
  useStyles('sql.css');
  const names = columns.map(column => quoteName(column.name)).join(', ') || '*';
  const sql = `SELECT ${names} FROM ${quoteName(database)}.${quoteName(name)} LIMIT ${ROW_COUNT}`;
  const content = element('div', {id: 'sample'}, quiet(`Reads any ${ROW_COUNT} rows with a query of yours.`));
  const button = element('button', {id: 'show-sample'}, 'Show sample rows');
  button.addEventListener('click', async () => {
    if (button.ariaDisabled) {
      return;
    }
    button.ariaDisabled = 'true';
    const session = new SqlSession('default');
    // If the request fails, the server ends the session by itself.
    const close = () => session.close().catch(() => {});
    signal.addEventListener('abort', close);
    try {
      await session.open();
      signal.throwIfAborted();
      const {status, result} = await session.run({id: newId(), sql}, answer =>
        content.replaceChildren(progressLine(answer.status)),
      );
      content.replaceChildren(...problems(status), result ? resultGrid(result) : '');
    } catch (error) {
      content.replaceChildren(notice('bad', /** @type {Error} */ (error).message));
    }
    button.ariaDisabled = null;
    await close();
  });
  const parameters = new URLSearchParams([
    ['database', database],
    ['table', name],
    ...columns.map(column => ['column', column.name]),
  ]);
  const editorLink = element('a', {href: `#sql?${parameters}`}, 'Query this table');
  return section('Rows', content, element('p', {class: 'status'}, button, editorLink));
}
