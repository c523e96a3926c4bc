// The list of the tables that the user may see, one database at a time.

import {callApi, queryString} from './api.js';
import {element, input, labelled, link, quiet, replaceContent, select, table, withErrorMessage} from './dom.js';
import {count, countOf} from './format.js';

/** Formats a table type of the metastore, such as EXTERNAL_TABLE. */
export const kindText = kind => kind === 'VIRTUAL_VIEW' ? 'view' : kind.toLowerCase().replaceAll('_', ' ');

/** The metastore's list has managed tables as external ones, so only the page of a table tells them apart. */
const listedKind = kind => kind.endsWith('_TABLE') ? 'table' : kindText(kind);

export async function show(page) {
  const databases = await callApi('GET', '/api/ui/databases');
  const firstChoice = databases.find(name => !['default', 'information_schema', 'sys'].includes(name)) ?? databases[0];
  const chosen = page.parameters.get('database') ?? firstChoice;
  if (chosen === undefined) {
    return [element('h1', {}, 'Tables'), quiet('You have no privileges on any database. Ask an administrator for access.')];
  }
  const database = select('database', [...new Set([...databases, chosen])].map(name => [name, name]), chosen);
  const text = input('text', page.parameters.get('text') ?? '', {type: 'search'});
  const results = element('div');
  let latestSearch;

  async function search() {
    const filters = latestSearch = {database: database.value, text: text.value};
    const list = await callApi('GET', `/api/ui/tables${queryString(filters)}`);
    if (filters !== latestSearch) {
      return;
    }
    page.setParameters(filters);
    const rows = list.tables.map(({name, kind}) => [link(name, 'table', filters.database, name), listedKind(kind)]);
    const emptyText = filters.text ? 'No table that you may see has this text in its name.' : 'This database has no table that you may see.';
    const summary = list.count > rows.length
      ? `The first ${count(rows.length)} of ${count(list.count)} tables. Search to find the others.`
      : `${countOf(list.count, 'table')}.`;
    replaceContent(results, table(['Name', 'Type'], rows, emptyText), rows.length > 0 && quiet(summary));
  }

  await search();
  database.addEventListener('change', withErrorMessage(search));
  return [
    element('h1', {}, 'Tables'),
    element('form', {class: 'bar', role: 'search', onsubmit: withErrorMessage(search)},
        labelled('Database', database, 'choice'),
        labelled('Name contains (press /)', text, 'wide'),
        element('button', {class: 'main'}, 'Search')),
    results,
  ];
}
