// @ts-check
// The page for a browser that is not logged in.

import {element, input, labelled, withErrorMessage} from './dom.js';
import {callApi} from './rest.js';

const LOGIN_PATH = '/nyala/v1/login';

/** Exchanges the code of a login link for a cookie. */
export const logInWithCode = (/** @type {string} */ code) =>
  callApi('POST', LOGIN_PATH, undefined, {'X-Nyala-Login-Code': code});

/** @type {(title: string, ...children: any[]) => HTMLElement} */
const section = (title, ...children) => element('section', {}, element('h2', {}, title), children);

function passwordForm(/** @type {() => unknown} */ onLogin) {
  const user = input('user', '', {autocomplete: 'username', autofocus: true, required: true});
  const password = input('password', '', {type: 'password', autocomplete: 'current-password', required: true});
  const logIn = withErrorMessage(async () => {
    const credentials = btoa(String.fromCharCode(...new TextEncoder().encode(`${user.value}:${password.value}`)));
    await callApi('POST', LOGIN_PATH, undefined, {Authorization: `Basic ${credentials}`});
    await onLogin();
  });
  return element(
    'form',
    {class: 'bar', onsubmit: logIn},
    labelled('User', user),
    labelled('Password', password),
    element('button', {class: 'main'}, 'Log in'),
  );
}

/**
 * @param {string[]} methods whether the server accepts a `link` and a `password`
 * @param {() => unknown} onLogin
 */
export const loginPage = (methods, onLogin) => [
  element('h1', {}, 'Log in'),
  methods.includes('password') && section('With your password', passwordForm(onLogin)),
  methods.includes('link') && [
    section(
      'From the web interface',
      element('p', {}, 'Log in to the web interface of a coordinator, and choose “Policies”.'),
    ),
    section(
      'With a login link',
      element('p', {}, 'Run this command with a Kerberos ticket, and open the link that it prints:'),
      element('pre', {}, `nyala web --policies --url ${location.origin}`),
      element('p', {}, 'In a sandbox, choose one of its users instead:'),
      element('pre', {}, 'bin/nyala web --policies --principal admin'),
    ),
  ],
  section(
    'With Kerberos in the browser',
    element(
      'p',
      {},
      `Get a ticket with kinit, let the browser trust the host ${location.hostname}, and reload this page. `,
      'The setting is ',
      element('code', {}, 'network.negotiate-auth.trusted-uris'),
      ' in Firefox, and the policy ',
      element('code', {}, 'AuthServerAllowlist'),
      ' in Chrome and Edge.',
    ),
  ),
];
