// @ts-check
// A section that loads its content by itself, so that a slow or refused request leaves the rest of a page usable.

import {element, quiet, replaceContent, section} from './dom.js';

/**
 * @param {string} title
 * @param {() => Promise<any>} load returns the children of the section
 */
export function deferredSection(title, load) {
  const content = element('div', {'aria-busy': 'true'}, quiet('Loading…'));
  load()
    .catch(error => element('p', {class: 'notice bad'}, error.message))
    .then(children => {
      replaceContent(content, children);
      content.removeAttribute('aria-busy');
    });
  return section(title, content);
}
