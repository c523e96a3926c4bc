// Entry point: shows the page that the fragment of the URL selects, such as #policy/7.

import {showAudit} from './audit.js';
import {showEditor} from './editor.js';
import {showInquiry} from './inquiry.js';
import {showPolicies} from './policies.js';
import {callApi, showQueuedMessage, withErrorMessage} from './rest.js';

const PAGES = {policies: showPolicies, policy: showEditor, try: showInquiry, audit: showAudit};

const show = withErrorMessage(async () => {
  const [page, id] = (location.hash.slice(1) || 'policies').split('/');
  const main = document.getElementById('main');
  for (const link of document.querySelectorAll('nav a')) {
    const isCurrent = link.hash === `#${page}` || (page === 'policy' && link.hash === '#policies');
    isCurrent ? link.setAttribute('aria-current', 'page') : link.removeAttribute('aria-current');
  }
  delete document.body.dataset.page;
  main.replaceChildren();
  const content = await (PAGES[page] ?? showPolicies)(id);
  main.replaceChildren(...content);
  (main.querySelector('[autofocus]') ?? main).focus();
  showQueuedMessage();
  document.body.dataset.page = page; // Browser tests wait for this attribute.
});

addEventListener('hashchange', show);
addEventListener('keydown', event => {
  const typing = event.target.matches('input, textarea, select');
  const search = document.querySelector('input[type=search]');
  if (event.key === '/' && !typing && search) {
    event.preventDefault();
    search.focus();
  }
});
withErrorMessage(async () => {
  document.getElementById('user').textContent = (await callApi('GET', '/nyala/v1/me')).user;
})();
show();
