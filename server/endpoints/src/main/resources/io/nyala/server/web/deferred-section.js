// @ts-check
// A section that loads its content by itself, so that a slow or refused request leaves the rest of a page usable.

import {element, quiet, replaceContent, section} from './dom.js';

/**
 * Returns an empty node, and a function that fills it. The node shows the result or error of the latest call.
 * @param {() => Promise<any>} load returns the children of the node
 */
export function reloadable(load) {
  const content = element('div');
  let calls = 0;
  /** @param {Event} [event] */
  function reload(event) {
    event?.preventDefault();
    const call = ++calls;
    content.setAttribute('aria-busy', 'true');
    content.replaceChildren(quiet('Loading…'));
    load()
      .catch(error => element('p', {class: 'notice bad'}, error.message))
      .then(children => {
        if (call === calls) {
          replaceContent(content, children);
          content.removeAttribute('aria-busy');
        }
      });
  }
  return {content, reload};
}

/**
 * @param {string} title
 * @param {() => Promise<any>} load returns the children of the section
 */
export function deferredSection(title, load) {
  const {content, reload} = reloadable(load);
  reload();
  return section(title, content);
}
