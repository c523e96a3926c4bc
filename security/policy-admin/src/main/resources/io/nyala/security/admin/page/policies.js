// @ts-check
// The list of policies.

import {
  button,
  containsWordsOf,
  element,
  goTo,
  input,
  labelled,
  link,
  pagedTable,
  quiet,
  select,
  utcText,
  wrappable,
} from './dom.js';
import {callApi, SERVICE} from './rest.js';
import {allResourcesOf, effectsOf, linesOf, notesOf, rulesOf} from './wording.js';

/** @import {Policy, Visit} from './types.js' */

const EFFECTS = ['Grant', 'Denial', 'Mask', 'Row filter'];
const MAX_LISTED_RULES = 6;

/** A zone's name cannot begin with a hyphen. */
const NO_ZONE = '-';

function rulesCell(/** @type {Policy} */ policy) {
  const rules = rulesOf(policy);
  // Denials are never left out, because a list without them would promise too much.
  const listed = rules.filter(({verb}, i) => i < MAX_LISTED_RULES || verb === 'Deny');
  return [
    listed.map(({verb, subject, whom}) =>
      element(
        'div',
        {},
        element('b', {class: verb === 'Deny' ? 'bad' : ''}, verb),
        ' ',
        policy.policyType ? element('code', {}, subject) : subject,
        ' ',
        whom,
      ),
    ),
    rules.length > listed.length && link(`and ${rules.length - listed.length} more`, `policy/${policy.id}`),
    notesOf(policy).map(text => element('div', {class: 'quiet'}, text)),
  ];
}

/** @type {(policy: Policy, warnings?: string[]) => any[]} */
const cellsOf = (policy, warnings = []) => [
  String(policy.id),
  [element('a', {href: `#policy/${policy.id}`}, wrappable(policy.name)), !policy.isEnabled && ' (disabled)'],
  effectsOf(policy).map(effect => [
    element('span', {class: `badge ${policy.isEnabled ? effect.toLowerCase() : ''}`}, effect),
    ' ',
  ]),
  [
    allResourcesOf(policy).map(text => element('div', {}, wrappable(text))),
    policy.zoneName && element('div', {class: 'quiet'}, `zone ${policy.zoneName}`),
    warnings.map(text => element('div', {class: 'bad'}, `Warning: ${text}.`)),
  ],
  rulesCell(policy),
  element(
    'span',
    {class: 'quiet'},
    policy.updatedBy,
    ' ',
    element('time', {}, utcText(policy.updateTime ?? 0).slice(0, 10)),
  ),
];

/** Returns the text that the search reads. It has qualified names too, so that `sales.orders` finds a policy. */
function searchTextOf(/** @type {Policy} */ policy) {
  const {database, table} = policy.resources ?? {};
  const tables =
    database?.values.slice(0, 20).flatMap(name => table?.values.map(each => `${name}.${each}`) ?? []) ?? [];
  return [...linesOf(policy), ...tables].join('\n');
}

export async function showPolicies(/** @type {Visit} */ {parameters, me}) {
  /** @type {Policy[]} */
  const policies = await callApi('GET', `${SERVICE}/policy?sortBy=policyName`);
  const searchTexts = policies.map(searchTextOf);
  const zoneNames = [...new Set(policies.flatMap(policy => policy.zoneName || []))].sort();
  const search = input('search', parameters.get('search') ?? '', {
    type: 'search',
    autofocus: true,
    placeholder: 'id, policy, table or user (press /)',
  });
  const type = select('type', [['', 'All'], ...EFFECTS.map(effect => [effect])], parameters.get('type') ?? '');
  const zone = select(
    'zone',
    [['', 'All'], [NO_ZONE, 'No zone'], ...zoneNames.map(name => [name])],
    parameters.get('zone') ?? '',
  );
  /** @type {Record<string, string[]>} */
  let warnings = {};
  const count = quiet();
  const list = pagedTable(
    ['Id', 'Name', 'Type', 'Resources', 'Rules', 'Changed'],
    (/** @type {Policy} */ policy) => cellsOf(policy, warnings[String(policy.id)]),
    'No policy matches.',
  );
  const show = () => {
    const matches = containsWordsOf(search.value);
    const withId = policies.filter(policy => String(policy.id) === search.value.trim());
    const found = [...new Set([...withId, ...policies.filter((_, i) => matches(searchTexts[i]))])]
      .filter(policy => !type.value || effectsOf(policy).includes(type.value))
      .filter(policy => !zone.value || (policy.zoneName || NO_ZONE) === zone.value);
    count.textContent = `${found.length} of ${policies.length} policies${me.isAdministrator ? '' : ' on your objects'}`;
    list.show(found);
  };
  const filter = () => {
    const values = Object.entries({search: search.value, type: type.value, zone: zone.value}).filter(
      ([, value]) => value,
    );
    history.replaceState(null, '', `#policies?${new URLSearchParams(values)}`);
    show();
  };
  show();
  // Warnings wait for a coordinator, so they are added to the list later.
  callApi('GET', `${SERVICE}/policy/warnings`).then(
    found => {
      warnings = found;
      if (Object.keys(found).length > 0) {
        const focused = list.node.querySelector('a:focus')?.getAttribute('href');
        list.redraw();
        [...list.node.querySelectorAll('a')].find(each => each.hash === focused)?.focus();
      }
    },
    error => list.node.after(element('p', {class: 'bad'}, `The policies were not checked: ${error.message}`)),
  );
  return [
    element('h1', {}, 'Policies'),
    element(
      'div',
      {class: 'bar', oninput: filter},
      labelled('Search', search, 'wide'),
      labelled('Type', type),
      zoneNames.length > 0 && labelled('Zone', zone),
      button('New policy', () => goTo('policy/new'), 'main'),
      button(me.isAdministrator ? 'Import and export' : 'Export', () => goTo('exchange')),
    ),
    count,
    list.node,
  ];
}
