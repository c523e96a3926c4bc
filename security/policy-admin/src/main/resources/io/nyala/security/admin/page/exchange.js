// @ts-check
// Exports policies to a file, and imports the files of a policy admin or a Ranger Admin.

import {button, checkbox, download, element, fill, goTo, labelled, quiet, select, withErrorMessage} from './dom.js';
import {callApi, SERVICE} from './rest.js';

/** @import {Policy, Service, Visit} from './types.js' */

const EXCHANGE = '/service/plugins/policies';

/** @type {(file: File) => Promise<Policy[]>} */
async function policiesIn(file) {
  const policies = await file
    .text()
    .then(text => JSON.parse(text).policies)
    .catch(() => null);
  if (
    !Array.isArray(policies) ||
    policies.length === 0 ||
    !policies.every(policy => typeof policy?.service === 'string')
  ) {
    throw new Error(`${file.name} is not an export of policies. Choose a JSON file with a list "policies".`);
  }
  return policies;
}

/** @type {(file: File, policies: Policy[], services: Service[]) => HTMLElement} */
function importForm(file, policies, services) {
  const targets = [...new Set(policies.map(policy => policy.service))].map(source => {
    const own = policies.filter(policy => policy.service === source);
    const target = services.find(({name}) => name === source) ?? services.find(({type}) => type === own[0].serviceType);
    const choice = select('target', [['', 'Do not import'], ...services.map(({name}) => [name])], target?.name);
    return {source, choice, label: labelled(`${own.length} policies of ${source} go to`, choice)};
  });
  const replacesAll = checkbox('isOverride');
  const submit = withErrorMessage(async () => {
    const mapping = targets.filter(({choice}) => choice.value).map(({source, choice}) => [source, choice.value]);
    if (mapping.length === 0) {
      throw new Error('Choose a service for at least one group of policies.');
    }
    if (
      replacesAll.checked &&
      !confirm('Delete all policies that are not in the file, including masks and row filters?')
    ) {
      return;
    }
    const form = new FormData();
    form.append('file', file);
    form.append('servicesMapJson', JSON.stringify(Object.fromEntries(mapping)));
    const answer = await callApi('POST', `${EXCHANGE}/importPoliciesFromFile?isOverride=${replacesAll.checked}`, form);
    const warned = Object.keys(answer.warnings ?? {}).length;
    goTo(
      'policies',
      `Imported ${answer.policies} policies.${warned ? ` The list shows warnings for ${warned} of them.` : ''}`,
      warned > 0,
    );
  });
  return element(
    'form',
    {class: 'bar', onsubmit: submit},
    targets.map(({label}) => label),
    labelled('delete all other policies of these services', replacesAll),
    element('button', {class: 'main'}, 'Import'),
  );
}

function importSection(/** @type {Service[]} */ services) {
  const details = element('div');
  const chooser = element('input', {type: 'file', name: 'file', accept: '.json,application/json'});
  chooser.addEventListener(
    'change',
    withErrorMessage(async () => {
      const file = chooser.files?.[0];
      fill(details);
      fill(details, file && importForm(file, await policiesIn(file), services));
    }),
  );
  return element(
    'section',
    {},
    element('h2', {}, 'Import'),
    quiet(
      'All policies of the file are imported, or none. They replace policies of the same name. ',
      'First create the roles and zones that they name.',
    ),
    element('div', {class: 'bar'}, labelled('File from a policy admin or a Ranger Admin', chooser)),
    details,
  );
}

export async function showExchange(/** @type {Visit} */ {me}) {
  const exportFile = async () =>
    download(
      'policies.json',
      'application/json',
      JSON.stringify(await callApi('GET', `${EXCHANGE}/exportJson`), null, 2),
    );
  return [
    element('h1', {}, me.isAdministrator ? 'Import and export' : 'Export'),
    element(
      'section',
      {},
      me.isAdministrator && element('h2', {}, 'Export'),
      quiet('The file has the policies that you may read, without roles, zones and earlier versions.'),
      button('Download policies.json', exportFile),
    ),
    me.isAdministrator && importSection(await callApi('GET', `${SERVICE}/service`)),
  ];
}
