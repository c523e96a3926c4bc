// @ts-check
// Forwards the browser to the policy page, which another process serves, and logs it in there as the same user.

import {callApi} from './api.js';
import {quiet} from './dom.js';

export async function show() {
  const {url} = await callApi('POST', '/api/ui/policy-link');
  if (location.hash === '#policies') {
    // Replacing the history entry keeps the browser's Back button from forwarding again.
    location.replace(url);
  }
  return quiet('Opening the policy page…');
}
