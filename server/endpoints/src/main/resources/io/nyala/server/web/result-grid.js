// @ts-check
// Shows the rows of a result as a table that scrolls in both directions.

import {element, quiet} from './dom.js';

/** @import {Result} from './sql-session.js' */

const MAX_INLINE_LENGTH = 100;
const CELLS_PER_STEP = 5_000;

/** @type {(value: string | null, isNumeric: boolean, mayFold: boolean) => HTMLElement} */
function cell(value, isNumeric, mayFold) {
  if (value === null) {
    return element('td', {class: isNumeric ? 'null numeric' : 'null'}, 'NULL');
  }
  if (mayFold && (value.length > MAX_INLINE_LENGTH || value.includes('\n'))) {
    const summary = element('summary', {}, `${value.slice(0, MAX_INLINE_LENGTH / 2).replaceAll('\n', ' ')}…`);
    return element('td', {}, element('details', {}, summary, element('div', {}, value)));
  }
  return element('td', {class: isNumeric ? 'numeric' : null}, value);
}

/**
 * Creates the grid. Further rows are added while the user scrolls, so that a wide result appears at once.
 * @param {Result} result
 * @returns {HTMLElement}
 */
export function resultGrid({columns, rows}) {
  // A single column, such as a plan, has room for long values.
  const mayFold = columns.length > 1;
  const body = element('tbody');
  const addRows = () => {
    const first = body.childElementCount;
    for (const [i, row] of rows.slice(first, first + Math.max(50, CELLS_PER_STEP / columns.length)).entries()) {
      const cells = row.map((value, column) => cell(value, columns[column].isNumeric, mayFold));
      body.append(element('tr', {}, element('th', {scope: 'row'}, String(first + i + 1)), cells));
    }
  };
  addRows();
  const headings = columns.map(({name, type, isNumeric}) =>
    element('th', {scope: 'col', class: isNumeric ? 'numeric' : null}, name, element('small', {title: type}, type)),
  );
  const grid = element(
    'div',
    {class: 'grid', role: 'region', 'aria-label': 'Rows', tabindex: '0'},
    element('table', {}, element('thead', {}, element('tr', {}, element('th', {'aria-label': 'Row'}), headings)), body),
    rows.length === 0 && quiet('The result has no rows.'),
  );
  grid.addEventListener('scroll', () => grid.scrollTop + 2 * grid.clientHeight > grid.scrollHeight && addRows());
  return grid;
}
