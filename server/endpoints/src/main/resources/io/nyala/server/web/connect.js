// The download of the JDBC driver, and the settings of client tools. The server writes all values.

import {callApi} from './api.js';
import {element, labelled, quiet, section, select, showMessage, useStyles} from './dom.js';
import {bytes} from './format.js';

/** Copies the text of a node. Browsers offer the clipboard only with TLS or on localhost; elsewhere this selects it. */
async function copy(node, button) {
  try {
    await navigator.clipboard.writeText(node.textContent);
  } catch {
    getSelection().selectAllChildren(node);
    if (!document.execCommand('copy')) {
      showMessage('The browser does not let this page copy. The text is selected: press Ctrl+C.', true);
      return;
    }
  }
  button.textContent = 'Copied';
  setTimeout(() => { button.textContent = 'Copy'; }, 2000);
}

function field({label, value}) {
  const text = element('pre', {class: 'sql'}, value);
  const button = element('button', {'aria-label': `Copy ${label}`, onclick: () => copy(text, button)}, 'Copy');
  return element('div', {class: 'copyable'}, element('span', {class: 'quiet'}, label), text, button);
}

const toolPart = ({title, steps, fields, cautions}) => [
  element('h3', {}, title),
  steps.length > 0 && element('ul', {}, steps.map(step => element('li', {}, step))),
  cautions.map(caution => element('p', {class: 'notice warn'}, caution)),
  fields.map(field),
];

const driverSection = driver => section('JDBC driver', driver
  ? [
    element('p', {}, element('a', {href: driver.path, download: driver.fileName}, `Download ${driver.fileName}`),
        ` (${bytes(driver.bytes)}, no other jar is needed)`),
    field({label: 'SHA-256', value: driver.sha256}),
  ]
  : quiet('This coordinator cannot read the driver in lib/jdbc. Ask an administrator to look into its log.'));

export async function show(page) {
  useStyles('connect.css');
  const {driver, choices, flight} = await callApi('GET', '/api/ui/connect');
  const tool = select('tool', choices[0].tools.map(({id, name}) => [id, name]), page.parameters.get('tool'));
  const connection = select('connection', choices.map(({id, title}) => [id, title]), page.parameters.get('connection'));
  const settings = element('div', {id: 'settings'});

  function showSettings() {
    const choice = choices.find(({id}) => id === connection.value);
    settings.replaceChildren(element('div', {},
        !choice.isEncrypted && element('p', {class: 'notice warn'},
            'This connection is not encrypted. Use it only on a network that you trust.'),
        choice.tools.find(({id}) => id === tool.value).parts.map(toolPart)));
  }

  function onchange() {
    page.setParameters({tool: tool.value, connection: connection.value});
    showSettings();
  }

  showSettings();
  return element('div', {class: 'connect'},
      element('h1', {}, 'Connect'),
      driverSection(driver),
      section('Settings for your tool',
          element('div', {class: 'bar', onchange}, labelled('Tool', tool, 'choice'), labelled('Connection', connection, 'wide')),
          settings),
      flight.length > 0 && section('Arrow Flight SQL',
          element('div', {id: 'flight'}, quiet('The fastest way to fetch large results.'), flight.map(toolPart))));
}
