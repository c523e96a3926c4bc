// The page for a browser that has not logged in with Kerberos.

import {callApi} from './api.js';
import {element, input, labelled, section, withErrorMessage} from './dom.js';

/** Exchanges the code of a login link for a cookie. */
export const logInWithCode = code => callApi('POST', '/api/ui/login', undefined, {'X-Nyala-Login-Code': code});

function passwordForm(onLogin) {
  const user = input('user', '', {autocomplete: 'username', autofocus: true, required: true});
  const password = input('password', '', {type: 'password', autocomplete: 'current-password', required: true});
  const logIn = withErrorMessage(async () => {
    const credentials = btoa(String.fromCharCode(...new TextEncoder().encode(`${user.value}:${password.value}`)));
    await callApi('POST', '/api/ui/login', undefined, {Authorization: `Basic ${credentials}`});
    await onLogin();
  });
  return section('With your password', element('form', {class: 'bar', onsubmit: logIn},
      labelled('User', user), labelled('Password', password), element('button', {class: 'main'}, 'Log in')));
}

/** Returns the content of the login page. `methods` says whether the server accepts a `password` and a `link`. */
export function loginPage(methods, onLogin) {
  return [
    element('h1', {}, 'Log in'),
    methods.password && passwordForm(onLogin),
    methods.link && section('With a login link',
        element('p', {}, 'Run this command with a Kerberos ticket, and open the link that it prints:'),
        element('pre', {class: 'sql'}, `nyala web --url ${location.origin}`),
        element('p', {}, 'In a sandbox, choose one of the sample users instead:'),
        element('pre', {class: 'sql'}, 'bin/nyala web --principal admin')),
    section('With Kerberos in the browser', element('p', {},
        `Get a ticket with kinit, let the browser trust the host ${location.hostname}, and reload this page. `,
        'The setting is ', element('code', {}, 'network.negotiate-auth.trusted-uris'), ' in Firefox, and the policy ',
        element('code', {}, 'AuthServerAllowlist'), ' in Chrome and Edge.')),
  ];
}
