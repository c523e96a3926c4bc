// Shows the advice of a query profile.

import {element, showMessage, withErrorMessage} from './dom.js';

/** Copies the text of an element. Browsers offer the clipboard only over HTTPS, so otherwise the text is selected. */
async function copyText(node) {
  if (navigator.clipboard) {
    await navigator.clipboard.writeText(node.textContent);
    showMessage('The statement was copied.');
  } else {
    getSelection().selectAllChildren(node);
  }
}

/** Creates the numbered list. If `showNode` is given, advice on a plan node gets a button that calls it with the id. */
export function adviceList(adviceEntries, showNode) {
  return element('ol', {class: 'advice'}, adviceEntries.map((advice, index) => {
    const statement = advice.statement ? element('pre', {class: 'sql'}, advice.statement) : null;
    const button = (text, onclick) => element('button', {class: 'plain', 'data-key': `${text} ${index}`, onclick}, text);
    return element('li', {'data-kind': advice.kind},
        element('strong', {}, advice.title),
        element('p', {}, advice.text),
        statement,
        statement && button('Copy', withErrorMessage(() => copyText(statement))),
        Boolean(showNode) && advice.node >= 0 && button('Show in the plan', () => showNode(advice.node)));
  }));
}
