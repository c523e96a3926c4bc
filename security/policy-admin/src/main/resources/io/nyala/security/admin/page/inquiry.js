// The page "Test access": evaluates a user's request under the current policies and under a draft.

import {callApi, element, input, labelled, select, SERVICE, splitList, table, withErrorMessage} from './rest.js';

/** The policy that the editor has not saved yet. */
export const draft = {policy: null};

const policyLink = id => element('a', {href: `#policy/${id}`}, `policy ${id}`);

/** Lists the access decisions for a statement, each with a link to the deciding policy. */
const decisionList = decisions => element('ul', {}, decisions.map(({access, resource, columns, allowed, policyId, reason}) =>
  element('li', {class: allowed ? 'quiet' : 'bad'}, `${access} ${resource}${columns.length ? ` (${columns.join(', ')})` : ''}: ${reason}`,
      policyId > 0 ? [', ', policyLink(policyId)] : [])));

function verdict(answer) {
  return element('td', {},
      element('span', {class: answer.allowed ? 'good' : 'bad'}, answer.allowed ? 'allowed' : 'denied'),
      ` (${answer.reason}`, answer.policyId > 0 ? [', ', policyLink(answer.policyId)] : [], ')',
      answer.rowFilter ? [element('br'), 'only rows where ', element('code', {}, answer.rowFilter)] : [],
      answer.mask ? [element('br'), 'shown as ', element('code', {}, answer.mask)] : [],
      answer.statement && answer.allowed ? [element('br'), 'runs as ', element('code', {}, answer.statement)] : [],
      answer.decisions?.length ? decisionList(answer.decisions) : []);
}

function row(outcome) {
  const {question, current, draft: withDraft, changed} = outcome;
  return element('tr', {},
      element('td', {}, question.user),
      element('td', {}, question.sql ? element('code', {}, question.sql) : `${question.access} ${Object.values(question.resource).join('.')}`),
      verdict(current),
      changed ? verdict(withDraft) : element('td', {class: 'quiet'}, 'unchanged'));
}

/** Parses the input as SQL if it contains white space, as a path if it contains a slash, or else as db.table.column. */
function parseRequest(text, access) {
  if (/\s/.test(text)) {
    return {sql: text};
  }
  const [database, table_, column] = text.split('.');
  const resource = text.includes('/') ? {url: text}
    : Object.fromEntries(Object.entries({database, table: table_, column}).filter(([, name]) => name));
  return {access, resource};
}

/** Returns example pairs of user and table: up to two from the policies, and one for the logged-in user. */
function examples(policies, me) {
  const found = policies.flatMap(({resources, policyItems = []}) => {
    const names = ['database', 'table'].map(kind => resources[kind]?.values[0]).filter(name => name && !/[*?]/.test(name));
    const user = policyItems.flatMap(item => item.users ?? []).find(name => !name.startsWith('{'));
    return user && names.length > 0 ? [[user, names.join('.')]] : [];
  });
  return [...found.slice(0, 2), [me, 'default']];
}

export async function showInquiry() {
  const [services, definition, policies, {user: me}] = await Promise.all([
    callApi('GET', `${SERVICE}/service`),
    callApi('GET', `${SERVICE}/servicedef/name/hive`),
    callApi('GET', `${SERVICE}/policy?policyType=0&pageSize=50`),
    callApi('GET', '/nyala/v1/me'),
  ]);
  const policy = draft.policy;
  const example = ([user, name]) => element('button', {type: 'button', class: 'plain', onclick: () => {
    fields.user.value = user;
    fields.resource.value = name;
    form.requestSubmit();
  }}, `May ${user} select from ${name}?`);
  const result = element('div', {'aria-live': 'polite'},
      element('p', {class: 'quiet'}, 'For example: ', examples(policies, me).map(example)));
  const fields = {
    user: input('user', '', {required: true, autofocus: true}),
    groups: input('groups', '', {placeholder: "the user's groups"}),
    access: select('access', definition.accessTypes.map(type => [type.name, type.name]), 'select'),
    resource: input('resource', '', {required: true, placeholder: 'sales.orders.amount'}),
    service: select('service', services.filter(s => s.type === 'hive').map(s => [s.name, s.name]), policy?.service),
  };
  const evaluate = async more => {
    const {outcomes, audit} = await callApi('POST', '/nyala/v1/policies/evaluate', {
      service: fields.service.value,
      drafts: policy ? [policy] : [],
      ...more,
    });
    result.replaceChildren(
        table(['User', 'Request', 'Current policies', policy ? `With ${policy.name}` : 'With a draft'],
            outcomes.map(row), 'The draft changes none of these decisions.'),
        audit ? element('p', {class: audit.complete ? 'quiet' : 'bad'}, `Compared ${audit.questions} different requests of the audit log`,
            audit.complete ? '.' : ', which contains more. The draft may change further decisions.') : '');
  };
  const submit = withErrorMessage(async () => {
    const groups = fields.groups.value ? splitList(fields.groups.value) : null;
    await evaluate({questions: [{user: fields.user.value.trim(), groups, ...parseRequest(fields.resource.value.trim(), fields.access.value)}]});
  });
  const compare = withErrorMessage(() => evaluate({questions: [], auditDays: 7}));
  const form = element('form', {class: 'bar', onsubmit: submit},
      labelled('User', fields.user), labelled('Groups', fields.groups), labelled('Access', fields.access),
      labelled('Table, column, path or SQL', fields.resource, 'wide'), labelled('Service', fields.service),
      element('button', {class: 'main'}, 'Test'));
  return [
    element('h1', {}, 'Test access'),
    element('p', {}, policy
      ? ['With the draft ', element('a', {href: `#policy/${policy.id ?? 'new'}`}, policy.name || 'without a name'), ', which is not saved. ',
        element('button', {type: 'button', class: 'plain', onclick: () => {
          draft.policy = null;
          dispatchEvent(new Event('hashchange'));
        }}, 'Discard the draft')]
      : 'Shows what a user may access. To test a change, open a policy and press “Test before saving”.'),
    form,
    policy ? element('p', {}, element('button', {type: 'button', onclick: compare}, 'Compare with the requests of the last 7 days')) : '',
    result,
  ];
}
