// Builds the DOM elements that all pages share. Strings always become text nodes, so that statements, names and
// comments of users are never parsed as HTML.

const isPresent = child => child !== null && child !== undefined && child !== false;

function configure(node, attributes, children) {
  for (const [key, value] of Object.entries(attributes)) {
    if (key.startsWith('on')) {
      node.addEventListener(key.slice(2), value);
    } else if (typeof value === 'boolean' && key in node) {
      node[key] = value;
    } else if (value !== null && value !== undefined) {
      node.setAttribute(key, value);
    }
  }
  node.append(...children.flat(Infinity).filter(isPresent));
  return node;
}

/** Creates an HTML element. Attributes such as `onclick` are listeners. Children that are null or false are skipped. */
export const element = (name, attributes = {}, ...children) =>
  configure(document.createElement(name), attributes, children);

export const svg = (name, attributes = {}, ...children) =>
  configure(document.createElementNS('http://www.w3.org/2000/svg', name), attributes, children);

/** Creates a link to a page of this interface: `link('text', 'query', id)` leads to `#query/<id>`. */
export const link = (text, ...parts) => element('a', {href: `#${parts.map(encodeURIComponent).join('/')}`}, text);

export const section = (title, ...children) => element('section', {}, element('h2', {}, title), children);

export const quiet = (...children) => element('p', {class: 'quiet'}, children);

/** Creates a list of labelled values from pairs. A pair without a value is skipped. */
export const facts = pairs => element('dl', {class: 'facts'}, pairs
    .filter(pair => pair && isPresent(pair[1]) && pair[1] !== '')
    .map(([label, value]) => element('div', {}, element('dt', {}, label), element('dd', {}, value))));

/** Creates a small coloured label. `kind` is 'good', 'warn', 'bad', 'busy' or ''. */
export const badge = (text, kind = '') => element('span', {class: `badge ${kind}`}, text);

const STATE_KINDS = {
  queued: 'warn', compiling: 'busy', running: 'busy', finished: 'good', failed: 'bad', timed_out: 'bad', lost: 'bad',
};

/** Creates the label for the state of a query, such as RUNNING. */
export const stateBadge = state => badge(state.toLowerCase().replaceAll('_', ' '), STATE_KINDS[state.toLowerCase()]);

/** Creates a bar that shows `value` as a share of `max`, with a text beside it. */
export function meter(value, max, label) {
  const share = max > 0 ? Math.min(1, value / max) : 0;
  const fill = element('span');
  fill.style.width = `${share * 100}%`;
  return element('span', {class: 'meter'}, element('span', {class: 'track', 'aria-hidden': 'true'}, fill), label);
}

/**
 * Creates a table, or a paragraph with `emptyText` if there are no rows. Each entry of `head` is a title, or an object
 * `{title, numeric, class}`. Each row is an array with the content of its cells.
 */
export function table(head, rows, emptyText = '') {
  if (rows.length === 0) {
    return quiet(emptyText);
  }
  const columns = head.map(column => typeof column === 'string' ? {title: column} : column);
  const classOf = column => [column.numeric && 'numeric', column.class].filter(Boolean).join(' ') || null;
  // In a narrow window, the style sheet shows data-title beside each cell.
  const cell = (content, i) => element('td', {class: classOf(columns[i]), 'data-title': columns[i].title}, content);
  return element('table', {},
      element('thead', {}, element('tr', {},
          columns.map(column => element('th', {scope: 'col', class: classOf(column)}, column.title)))),
      element('tbody', {}, rows.map(row => element('tr', {}, row.map(cell)))));
}

/** Returns the entry of `head` for a table column that holds numbers. */
export const numeric = title => ({title, numeric: true});

export const labelled = (text, control, kind = '') => element('label', {class: kind}, text, control);

export const input = (name, value = '', attributes = {}) =>
  element('input', {name, autocomplete: 'off', spellcheck: false, ...attributes, value: String(value)});

/** Creates a drop-down list from pairs of value and text. */
export const select = (name, options, chosen) => element('select', {name},
    options.map(([value, text]) => element('option', {value: String(value), selected: value === chosen}, text)));

const FOCUSABLE = 'a[href], button, input, select, summary, [tabindex]';

/** Identifies a control across updates of the page, by `data-key`, by the target of its link, or by its text. */
const focusKey = node => node.dataset.key ?? node.getAttribute('href') ?? node.textContent;

/**
 * Replaces the children of a node with fresh data. The keyboard focus stays on the same link or button. Nothing is
 * replaced while the user has selected text in the node, so that the text can be copied.
 */
export function replaceContent(node, ...children) {
  const selection = getSelection();
  if (!selection.isCollapsed && node.contains(selection.anchorNode)) {
    return;
  }
  const focused = node.contains(document.activeElement) ? focusKey(document.activeElement) : null;
  node.replaceChildren(...children.flat(Infinity).filter(isPresent));
  if (focused !== null) {
    [...node.querySelectorAll(FOCUSABLE)].find(control => focusKey(control) === focused)?.focus({preventScroll: true});
  }
}

/** Loads a further style sheet, once. */
export function useStyles(name) {
  if (!document.querySelector(`link[href="ui/${name}"]`)) {
    document.head.append(element('link', {rel: 'stylesheet', href: `ui/${name}`}));
  }
}

/** Shows a message above the page, which screen readers also announce. An empty string hides the message. */
export function showMessage(text, isBad = false) {
  const message = document.getElementById('message');
  if (message.textContent !== text) {
    message.textContent = text;
  }
  message.className = isBad ? 'bad' : '';
  message.hidden = !text;
}

/** Wraps an event handler, so that its errors are shown as a message above the page. */
export function withErrorMessage(action) {
  return async event => {
    event?.preventDefault();
    showMessage('');
    try {
      await action(event);
    } catch (error) {
      showMessage(error.message, true);
    }
  };
}
