// @ts-check
// The page "Tenants": the tenants that the user belongs to or administers.

import {callApi, queryString} from './api.js';
import {badge, element, link, meter, quiet, table} from './dom.js';
import {bytes, count} from './format.js';

/** @typedef {{time: string, bytes: number, files: number}} Sample */
/** @typedef {{maxBytes: number | null, maxFiles: number | null, current: Sample | null}} Storage */
/**
 * @typedef {object} Tenant
 * @property {string} name
 * @property {string[]} databases
 * @property {'ADMINISTRATORS' | 'WRITERS' | 'READERS' | null} role
 * @property {Storage | null} storage null unless the user administers the tenant or the platform
 */

const ROLE_NAMES = {ADMINISTRATORS: 'administrator', WRITERS: 'writer', READERS: 'reader'};
const NEARLY_FULL = 0.9;

/** @type {(tenant: Tenant) => string} */
export const roleText = ({role}) => (role ? ROLE_NAMES[role] : 'platform administrator');

/** @type {(tenant: Tenant) => HTMLElement} */
export const databaseLinks = ({databases}) =>
  element(
    'span',
    {class: 'nodes'},
    databases.map(database => element('a', {href: `#tables${queryString({database})}`}, database)),
  );

/**
 * Shows an amount beside its limit.
 * @param {number | undefined} used
 * @param {number | null} limit
 * @param {(value: number) => string} format
 */
export function usageMeter(used, limit, format) {
  if (used === undefined) {
    return `not measured yet${limit === null ? '' : `; limit ${format(limit)}`}`;
  }
  if (limit === null) {
    return `${format(used)}, no limit`;
  }
  const warning = used >= limit ? badge('full', 'bad') : used >= NEARLY_FULL * limit && badge('nearly full', 'warn');
  return [meter(used, limit, `${format(used)} of ${format(limit)}`), ' ', warning];
}

/** @param {import('./page.js').Page} page */
export async function show(page) {
  /** @type {Tenant[]} */
  const tenants = await callApi('GET', '/api/ui/tenants');
  const hasSizes = tenants.some(tenant => tenant.storage);
  const rows = tenants.map(tenant => {
    const {name, storage} = tenant;
    const sizes = storage
      ? [
          usageMeter(storage.current?.bytes, storage.maxBytes, bytes),
          usageMeter(storage.current?.files, storage.maxFiles, count),
        ]
      : ['', ''];
    return [link(name, 'tenant', name), roleText(tenant), databaseLinks(tenant), ...(hasSizes ? sizes : [])];
  });
  const {isAdministrator} = page.me;
  return [
    element('h1', {}, isAdministrator ? 'Tenants' : 'Your tenants'),
    table(
      [{title: 'Tenant', class: 'name'}, 'Your role', 'Databases', ...(hasSizes ? ['Storage', 'Files'] : [])],
      rows,
      isAdministrator ? 'There are no tenants. Add one with: nyala tenant apply FILE' : 'You belong to no tenant.',
    ),
    tenants.some(tenant => !tenant.storage) && quiet('Only the administrators of a tenant see its sizes.'),
  ];
}
