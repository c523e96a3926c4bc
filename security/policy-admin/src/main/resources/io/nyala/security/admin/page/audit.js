// The audit page: searches the recorded access decisions and explains them.

import {callApi, element, input, labelled, resourceText, select, SERVICE, table, withErrorMessage} from './rest.js';

function row(entry, explain) {
  const columns = (entry.columns ?? []).join(', ');
  return element('tr', {},
      element('td', {class: 'quiet'}, entry.time.replace('T', ' ').slice(0, 19)),
      element('td', {}, entry.user),
      element('td', {}, `${entry.action} ${entry.resource}`, columns ? element('span', {class: 'quiet'}, ` ${columns}`) : ''),
      element('td', {class: entry.allowed ? 'good' : 'bad'}, entry.allowed ? 'allowed' : 'denied'),
      element('td', {}, entry.reason ?? '', ' ',
          entry.queryId ? element('button', {class: 'plain', onclick: explain, 'aria-label': `Why, ${entry.user} ${entry.resource}`}, 'Why?') : ''));
}

export async function showAudit() {
  const services = (await callApi('GET', `${SERVICE}/service`)).filter(service => service.type === 'hive');
  const search = input('search', '', {type: 'search', autofocus: true, placeholder: 'a user, a table, an action'});
  const days = select('days', [[1, 'last day'], [7, 'last 7 days'], [90, 'last 90 days']], 1);
  const denied = element('input', {type: 'checkbox', name: 'denied'});
  const reads = element('input', {type: 'checkbox', name: 'reads'});
  const list = element('div', {'aria-live': 'polite'});
  const showExplanation = (entry, event) => withErrorMessage(async () => {
    const {policies} = await callApi('GET', `/nyala/v1/policies/explain/${encodeURIComponent(entry.id)}?service=${encodeURIComponent(services[0].name)}`);
    event.target.replaceWith(policies.length === 0 ? 'No policy applied at that time.' : element('ul', {}, policies.map(policy =>
      element('li', {}, element('a', {href: `#policy/${policy.id}`}, policy.name), ` on ${resourceText(policy.resources)}`))));
  })();
  const show = withErrorMessage(async () => {
    const query = new URLSearchParams({days: days.value, text: search.value, denied: denied.checked, reads: reads.checked});
    const entries = await callApi('GET', `/nyala/v1/audit?${query}`);
    list.replaceChildren(table(['Time (UTC)', 'User', 'Request', 'Result', 'Reason'],
        entries.map(entry => row(entry, event => showExplanation(entry, event))), 'No audit record matches.'));
  });
  await show();
  return [
    element('h1', {}, 'Audit'),
    element('form', {class: 'bar', onsubmit: show},
        labelled('Search', search, 'wide'), labelled('Period', days), labelled('only denials', denied),
        labelled('include reads of policies', reads),
        element('button', {class: 'main'}, 'Show')),
    list,
  ];
}
