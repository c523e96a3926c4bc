// Draws a query plan as SVG. The arrow keys move between the nodes.

import {svg} from './dom.js';
import {bytes, count, duration, percent} from './format.js';
import {arrangePlan, workMillis} from './plan-layout.js';

const BOX = {width: 248, height: 70, padding: 8};
const GAP = {x: 18, y: 18};
const MARGIN = 12;
const MAX_DETAIL_CHARACTERS = 34;

/** A picture with more columns than this needs the whole width of the page. */
const MAX_NARROW_COLUMNS = 4;

/** A wide picture shrinks to this scale at most, and then scrolls. */
const MIN_SCALE = 0.72;

const COMPACT = new Intl.NumberFormat('en-US', {notation: 'compact', maximumSignificantDigits: 3});
const shortCount = value => value < 100_000 ? count(value) : COMPACT.format(value);
const shorten = text => text.length > MAX_DETAIL_CHARACTERS ? `${text.slice(0, MAX_DETAIL_CHARACTERS - 1)}…` : text;
const left = cell => MARGIN + cell.column * (BOX.width + GAP.x);
const top = cell => MARGIN + cell.level * (BOX.height + GAP.y);

/** Returns the part of the query's work time that a node has used, from 0 to 1. */
export const timeShare = (profile, node) => workMillis(node.usage) / (workMillis(profile.usage) || 1);

function rowsText({rows, estimatedRows}) {
  const estimate = estimatedRows === null ? '' : `est. ${shortCount(estimatedRows)}`;
  return rows === null ? estimate : `${shortCount(rows)} ${rows === 1 ? 'row' : 'rows'}${estimate && ` (${estimate})`}`;
}

function edge(cell) {
  const [fromX, toX] = [cell.parent, cell].map(end => left(end) + BOX.width / 2);
  const fromY = top(cell.parent) + BOX.height;
  const offset = cell.column > cell.parent.column ? 40 : 0;
  return svg('path', {
    class: cell.node.onSlowestPath && cell.parent.node.onSlowestPath ? 'edge slowest' : 'edge',
    d: `M${fromX + offset} ${fromY}v${GAP.y / 2}H${toX}V${top(cell)}`,
    'stroke-width': Math.min(7, 1 + 0.7 * Math.log10(1 + (cell.node.rows ?? 0))),
  });
}

function boxContent(profile, node) {
  const share = timeShare(profile, node);
  const line = (y, kind, text, isRight) =>
    svg('text', {x: isRight ? BOX.width - BOX.padding : BOX.padding, y, class: isRight ? `${kind} right` : kind}, text);
  const {usage} = node;
  return [
    usage && svg('rect', {class: 'share', x: 1, y: BOX.height - 6, width: share * (BOX.width - 2), height: 5}),
    line(18, 'operator', node.operator),
    usage && line(18, share >= 0.3 ? 'time large' : 'time', `${duration(workMillis(usage))} · ${percent(share)}`, true),
    line(37, 'detail', shorten(node.detail)),
    line(56, 'rows', rowsText(node)),
    usage?.spilledBytes > 0 ? line(56, 'memory spilled', `spill ${bytes(usage.spilledBytes)}`, true)
      : usage?.memoryBytes > 0 && line(56, 'memory', bytes(usage.memoryBytes), true),
  ];
}

function box(profile, cell) {
  const {node} = cell;
  const adviceNumber = cell.isRepeat ? 0 : profile.advice.findIndex(advice => advice.node === node.id) + 1;
  const summary = [node.operator, node.detail, rowsText(node), duration(workMillis(node.usage)),
    node.onSlowestPath && 'on the slowest path', adviceNumber > 0 && `see advice ${adviceNumber}`];
  const classes = ['node', node.onSlowestPath && 'slowest', cell.isRepeat && 'repeat',
    !cell.isRepeat && timeShare(profile, node) >= 0.3 && 'hot'];
  return svg('g', {
        class: classes.filter(Boolean).join(' '),
        transform: `translate(${left(cell)} ${top(cell)})`,
        role: 'treeitem',
        tabindex: -1,
        'aria-level': cell.level + 1,
        'aria-label': summary.filter(Boolean).join(', '),
        'data-key': `node ${node.id}`,
      },
      svg('title', {}, `${node.operator} ${node.detail}`),
      svg('rect', {class: 'box', width: BOX.width, height: BOX.height, rx: 5}),
      cell.isRepeat
        ? svg('text', {x: BOX.padding, y: 40, class: 'detail'}, `the shared ${node.operator} node`)
        : boxContent(profile, node),
      adviceNumber > 0 && svg('g', {class: 'marker'},
          svg('circle', {cx: -1, cy: -1, r: 10}), svg('text', {x: -1, y: 3.5}, String(adviceNumber))));
}

/** Returns the cell to which an arrow key, Home or End leads; undefined if there is none. */
function neighbour(cells, cell, key) {
  const sameLevel = cells.filter(other => other.level === cell.level).sort((a, b) => a.column - b.column);
  const position = sameLevel.indexOf(cell);
  return {
    ArrowUp: cell.parent,
    ArrowDown: cell.children[0],
    ArrowLeft: sameLevel[position - 1],
    ArrowRight: cell.children[1] ?? sameLevel[position + 1],
    Home: cells[0],
    End: cells.at(-1),
  }[key];
}

/**
 * Draws the plan without the nodes in `skippedIds`. `onSelect` receives each node that the user selects. Returns the
 * picture, whether it is wide, and a function that selects a node by its id and can give that node the focus.
 */
export function planPicture(profile, skippedIds, onSelect) {
  const cells = arrangePlan(profile.nodes, skippedIds);
  const width = Math.max(...cells.map(left)) + BOX.width + MARGIN;
  const height = Math.max(...cells.map(top)) + BOX.height + MARGIN;
  const selectCell = selected => {
    for (const cell of cells) {
      cell.box.setAttribute('tabindex', cell === selected ? 0 : -1);
      cell.box.setAttribute('aria-selected', cell === selected);
    }
    onSelect(selected.node);
  };
  for (const cell of cells) {
    cell.box = box(profile, cell);
    cell.box.addEventListener('focus', () => selectCell(cell));
    cell.box.addEventListener('keydown', event => {
      const target = event.altKey ? null : neighbour(cells, cell, event.key);
      if (target) {
        event.preventDefault();
        target.box.focus();
      }
    });
  }
  const edges = cells.slice(1).map(edge);
  const picture = svg('svg', {class: 'plan', viewBox: `0 0 ${width} ${height}`, role: 'tree', 'aria-label': 'Plan'},
      edges.filter(path => !path.classList.contains('slowest')),
      edges.filter(path => path.classList.contains('slowest')),
      cells.map(cell => cell.box));
  picture.style.width = `${width}px`;
  picture.style.minWidth = `${width * MIN_SCALE}px`;
  const select = (id, takesFocus) => {
    const cell = cells.find(candidate => candidate.node.id === id) ?? cells[0];
    selectCell(cell);
    if (takesFocus) {
      cell.box.focus({preventScroll: true});
      cell.box.scrollIntoView({block: 'center', inline: 'center'});
    }
  };
  return {picture, isWide: cells.some(cell => cell.column >= MAX_NARROW_COLUMNS), select};
}
