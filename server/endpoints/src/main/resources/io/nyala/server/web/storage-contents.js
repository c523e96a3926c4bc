// @ts-check
// Shows the largest tables and the paths of a tenant as bars.

import {callApi, queryString} from './api.js';
import {reloadable} from './deferred-section.js';
import {element, link, meter, quiet, section, table} from './dom.js';
import {bytes, count} from './format.js';

/** @typedef {{database: string, name: string, bytes: number, files: number}} Part A path has no database. */
/** @typedef {import('./tenants.js').Sample} Sample */

/** @type {(parts: Part[], total: Sample | null) => unknown[]} */
function bars(parts, total) {
  const sum = (/** @type {'bytes' | 'files'} */ measure) => parts.reduce((all, part) => all + part[measure], 0);
  // The total and the parts are measured at different times.
  const allBytes = Math.max(sum('bytes'), total?.bytes ?? 0);
  const allFiles = Math.max(sum('files'), total?.files ?? 0);
  /** @type {(label: unknown, size: {bytes: number, files: number}) => unknown[]} */
  const row = (label, size) => [
    label,
    meter(size.bytes, allBytes, bytes(size.bytes)),
    meter(size.files, allFiles, count(size.files)),
  ];
  const labelOf = (/** @type {Part} */ {database, name}) =>
    database ? link(`${database}.${name}`, 'table', database, name) : `${name}, outside of tables`;
  const rows = parts
    .filter(part => part.files > 0)
    .sort((a, b) => b.bytes - a.bytes)
    .map(part => row(labelOf(part), part));
  const rest = {bytes: allBytes - sum('bytes'), files: allFiles - sum('files')};
  const hasRest = rest.bytes > 0 || rest.files > 0;
  return [
    table(
      ['Table or path', {title: 'Size', class: 'share'}, {title: 'Files', class: 'share'}],
      hasRest ? [...rows, row('everything else', rest)] : rows,
      'The tenant stores no files.',
    ),
    hasRest &&
      quiet(
        'Everything else: smaller and temporary tables, tables with data that is hidden from you, and files of no table.',
      ),
  ];
}

/** @type {(tenant: string, total: Sample | null) => HTMLElement} */
export function contentsSection(tenant, total) {
  const {content, reload} = reloadable(load);

  /** @returns {Promise<unknown[]>} */
  async function load() {
    /** @type {{parts: Part[], isComplete: boolean}} */
    const {parts, isComplete} = await callApi('POST', `/api/ui/tenant/contents${queryString({tenant})}`);
    const more = element('button', {class: 'plain', onclick: reload}, 'Measure more');
    return [
      !isComplete && element('p', {class: 'notice warn'}, 'Not all tables have been measured yet. ', more),
      bars(parts, total),
    ];
  }

  reload();
  return section('What fills the storage', content);
}
