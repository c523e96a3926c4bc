// @ts-check
// The page "Test access": evaluates a user's request under the current policies and under a draft.

import {
  button,
  element,
  fill,
  goTo,
  input,
  joinList,
  labelled,
  link,
  quiet,
  select,
  splitList,
  table,
  withErrorMessage,
} from './dom.js';
import {catalogNames, completing, principals} from './names.js';
import {callApi, hiveServices, SERVICE} from './rest.js';

/** @import {Definition, Policy, Service, Visit} from './types.js' */
/**
 * @typedef {{access: string, resource: string, columns: string[], allowed: boolean, policyId: number, reason: string}}
 *   Decision
 * @typedef {{allowed: boolean, reason: string, policyId: number, rowFilter?: string, mask?: string, statement?: string,
 *   decisions?: Decision[]}} Answer
 * @typedef {{user: string, sql?: string, access?: string, resource?: Record<string, string>}} Question
 * @typedef {{question: Question, current: Answer, draft: Answer, changed: boolean}} Outcome
 */

/** @type {{policy: Policy | null}} The policy that the editor has not saved yet. */
export const draft = {policy: null};

const policyLink = (/** @type {number} */ id) => id > 0 && [', ', link(`policy ${id}`, `policy/${id}`)];

/** Lists the access decisions for a statement, each with a link to the deciding policy. */
const decisionList = (/** @type {Decision[]} */ decisions) =>
  element(
    'ul',
    {},
    decisions.map(({access, resource, columns, allowed, policyId, reason}) =>
      element(
        'li',
        {class: allowed ? 'quiet' : 'bad'},
        `${access} ${resource}${columns?.length ? ` (${joinList(columns)})` : ''}: ${reason}`,
        policyLink(policyId),
      ),
    ),
  );

const verdict = (/** @type {Answer} */ answer) => [
  element('span', {class: answer.allowed ? 'good' : 'bad'}, answer.allowed ? 'allowed' : 'denied'),
  answer.reason && [` (${answer.reason}`, policyLink(answer.policyId), ')'],
  answer.rowFilter && element('div', {}, 'only rows where ', element('code', {}, answer.rowFilter)),
  answer.mask && element('div', {}, 'shown as ', element('code', {}, answer.mask)),
  answer.statement && answer.allowed && element('div', {}, 'runs as ', element('code', {}, answer.statement)),
  !!answer.decisions?.length && decisionList(answer.decisions),
];

const cellsOf = (/** @type {Outcome} */ {question, current, draft: withDraft, changed}) => [
  question.user,
  question.sql
    ? element('code', {}, question.sql)
    : `${question.access} ${Object.values(question.resource ?? {}).join('.')}`,
  verdict(current),
  changed ? verdict(withDraft) : element('span', {class: 'quiet'}, 'unchanged'),
];

/** Parses the input as SQL if it contains white space, as a path if it contains a slash, or else as db.table.column. */
function parseRequest(/** @type {string} */ text, /** @type {string} */ access) {
  if (/\s/.test(text)) {
    return {sql: text};
  }
  const [database, table, column] = text.split('.');
  const names = Object.entries({database, table, column}).filter(([, name]) => name);
  return {access, resource: text.includes('/') ? {url: text} : Object.fromEntries(names)};
}

/** Returns example pairs of user and table: up to two from the policies, and one for the logged-in user. */
function examples(/** @type {Policy[]} */ policies, /** @type {import('./types.js').CurrentUser} */ me) {
  const found = policies.flatMap(({resources, policyItems = []}) => {
    const names = ['database', 'table']
      .map(kind => resources[kind]?.values[0])
      .filter(name => name && !/[*?]/.test(name));
    const user = policyItems.flatMap(item => item.users ?? []).find(name => !name.startsWith('{')) ?? me.user;
    return names.length > 0 ? [`${user}\n${names.join('.')}`] : [];
  });
  const pairs = [...new Set(found)].slice(0, 2).map(pair => pair.split('\n'));
  return me.isAdministrator ? [...pairs, [me.user, 'default']] : pairs;
}

function draftNotice(/** @type {Policy} */ policy) {
  const discard = () => {
    draft.policy = null;
    goTo('try');
  };
  return [
    'With the draft ',
    link(policy.name || 'without a name', `policy/${policy.id ?? 'new'}`),
    ', which is not saved. ',
    button('Discard the draft', discard, 'plain'),
  ];
}

export async function showInquiry(/** @type {Visit} */ {me}) {
  /** @type {[Service[], Definition, Policy[]]} */
  const [services, definition, policies] = await Promise.all([
    hiveServices(),
    callApi('GET', `${SERVICE}/servicedef/name/hive`),
    callApi('GET', `${SERVICE}/policy?policyType=0&pageSize=50`),
  ]);
  const policy = draft.policy;
  const user = completing(input('user', '', {required: true, autofocus: true}), principals('users'));
  const groups = completing(input('groups', '', {placeholder: "the user's groups"}), principals('groups'));
  const access = select(
    'access',
    definition.accessTypes.map(({name}) => [name]),
    'select',
  );
  const service = select(
    'service',
    services.map(({name}) => [name]),
    policy?.service,
  );
  const resource = input('resource', '', {required: true, placeholder: 'sales.orders.amount'});
  completing(
    resource,
    async typed => {
      const parent = resource.value.split('.').slice(0, -1);
      return /[\s/]/.test(resource.value) || parent.length > 2 ? [] : catalogNames(service.value, parent, typed);
    },
    '.',
  );
  const example = (/** @type {string[]} */ [name, object]) =>
    button(
      `May ${name} select from ${object}?`,
      () => {
        user.value = name;
        resource.value = object;
        form.requestSubmit();
      },
      'plain',
    );
  const exampleButtons = examples(policies, me).map(example);
  const result = element(
    'div',
    {'aria-live': 'polite'},
    exampleButtons.length > 0 && quiet('For example: ', exampleButtons),
  );
  const evaluate = async (/** @type {object} */ request) => {
    const {outcomes, audit} = await callApi('POST', '/nyala/v1/policies/evaluate', {
      service: service.value,
      drafts: policy ? [policy] : [],
      ...request,
    });
    fill(
      result,
      table(
        ['User', 'Request', 'Current policies', policy ? `With ${policy.name}` : 'With a draft'],
        outcomes.map(cellsOf),
        'The draft changes none of these decisions.',
      ),
      audit &&
        element(
          'p',
          {class: audit.complete ? 'quiet' : 'bad'},
          `Compared ${audit.questions} different requests of the audit log`,
          audit.complete ? '.' : ', which contains more. The draft may change further decisions.',
        ),
    );
  };
  const submit = withErrorMessage(() => {
    const asked = {user: user.value.trim(), groups: groups.value ? splitList(groups.value) : null};
    return evaluate({questions: [{...asked, ...parseRequest(resource.value.trim(), access.value)}]});
  });
  /** @type {HTMLFormElement} */
  const form = element(
    'form',
    {class: 'bar', onsubmit: submit},
    labelled('User', user),
    labelled('Groups', groups),
    labelled('Access', access),
    labelled('Table, column, path or SQL', resource, 'wide'),
    services.length > 1 && labelled('Service', service),
    element('button', {class: 'main'}, 'Test'),
  );
  return [
    element('h1', {}, 'Test access'),
    element(
      'p',
      {},
      policy
        ? draftNotice(policy)
        : 'Shows what a user may access. To test a change, open a policy and press “Test before saving”.',
    ),
    form,
    policy &&
      element(
        'p',
        {},
        button('Compare with the requests of the last 7 days', () => evaluate({questions: [], auditDays: 7})),
      ),
    result,
  ];
}
