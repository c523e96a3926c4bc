// The section "Plan" of a query's page: the picture, the slowest nodes, and the details of the selected node.

import {element, facts, meter, quiet, section} from './dom.js';
import {bytes, count, countOf, duration, percent} from './format.js';
import {MAX_NODES_OF_SMALL_PLAN, minorNodeIds, workMillis} from './plan-layout.js';
import {planPicture, timeShare} from './plan-picture.js';

const SLOWEST_NODE_COUNT = 4;

const EXPLANATIONS = {
  TableScan: 'Reads the files of a table.',
  SecureScan: 'Reads a table through a row filter or column masks. Its measured values are concealed.',
  Filter: 'Keeps the rows that fulfil a condition.',
  Project: 'Computes columns. Its time can include decoding the columns of files, and sending rows to other tasks.',
  Join: 'Keeps its right input in memory, and finds the matches for each row of its left input.',
  Aggregate: 'Groups rows. The partial step runs in each task, and the final step merges the results.',
  Exchange: 'Receives rows from the tasks of another fragment.',
  Window: 'Sorts the rows of each window partition, and computes window functions.',
  Sort: 'Sorts all rows.',
  TopN: 'Keeps the first rows of a sort order.',
  Unnest: 'Returns a row for each element of an array or map.',
  TableWrite: 'Writes the rows to files.',
};

function nodeDetails(node) {
  const {usage, scan, skew} = node;
  const nanos = value => value > 0 ? duration(value / 1e6) : null;
  const size = value => value > 0 ? bytes(value) : null;
  return [
    element('h3', {}, `${node.operator} in fragment ${node.fragment}`),
    quiet(EXPLANATIONS[node.operator],
        !usage && node.operator === 'Filter' && node.rows !== null && ' Its time is counted in the projection above.'),
    node.detail && element('pre', {class: 'sql'}, node.detail),
    facts([
      ['Rows', count(node.rows)],
      ['Estimated rows', count(node.estimatedRows)],
      ['Computing', nanos(usage?.wallNanos)],
      ['CPU', nanos(usage?.cpuNanos)],
      ['Reading files', nanos(usage?.readNanos)],
      ['Waiting', nanos(usage?.blockedNanos)],
      ['Peak memory', size(usage?.memoryBytes)],
      ['Spilled', size(usage?.spilledBytes)],
      scan && ['Files', count(scan.files)],
      scan?.totalPartitions > 0 && ['Partitions', `${count(scan.partitions)} of ${count(scan.totalPartitions)}`],
      skew && ['Rows in the busiest task', percent(skew.largestTaskShare)],
      ...Object.entries(node.counters).sort().map(([name, value]) => [name[0].toUpperCase() + name.slice(1), count(value)]),
    ]),
  ];
}

const slowestFirst = profile =>
  profile.nodes.filter(node => node.usage).sort((a, b) => workMillis(b.usage) - workMillis(a.usage));

function slowestNodes(profile, showNode) {
  const nodes = slowestFirst(profile).slice(0, SLOWEST_NODE_COUNT).filter(node => timeShare(profile, node) >= 0.02);
  return nodes.length > 0 && [
    element('h3', {}, 'Where the time went'),
    element('ul', {class: 'slowest-nodes'}, nodes.map(node => element('li', {},
        element('button', {class: 'plain', 'data-key': `slow ${node.id}`, onclick: () => showNode(node.id)},
            `${node.operator} ${node.scan?.table ?? ''}`.trim()),
        meter(timeShare(profile, node), 1, `${percent(timeShare(profile, node))} · ${duration(workMillis(node.usage))}`)))),
  ];
}

/**
 * Creates the section. `view` keeps the user's choices `selectedId` and `showsAll` while the page is updated. Returns
 * the section, and a function that scrolls to a node and selects that node.
 */
export function planSection(profile, view) {
  const details = element('div', {class: 'node-details', 'aria-live': 'polite'});
  const frame = element('div', {class: 'plan-frame'});
  const minorIds = profile.nodes.length > MAX_NODES_OF_SMALL_PLAN ? minorNodeIds(profile) : new Set();
  let drawing;
  const draw = () => {
    drawing = planPicture(profile, view.showsAll ? new Set() : minorIds, node => {
      view.selectedId = node.id;
      details.replaceChildren(...nodeDetails(node).filter(Boolean));
    });
    frame.replaceChildren(drawing.picture);
    frame.classList.toggle('wide', drawing.isWide);
    drawing.select(view.selectedId ?? profile.advice.find(advice => advice.node >= 0)?.node ?? slowestFirst(profile)[0]?.id);
  };
  const toggle = event => {
    view.showsAll = event.target.checked;
    draw();
  };
  const showNode = id => drawing.select(id, true);
  draw();
  const content = section('Plan',
      quiet('Rows flow upwards. ', element('span', {class: 'slowest-key'}, 'Orange'), ' marks the slowest path. A box ',
          'shows the time of all threads together, the output rows with their estimate, and the peak memory. ',
          'Select a box with the mouse or the arrow keys.'),
      minorIds.size > 0 && element('label', {},
          element('input', {type: 'checkbox', checked: Boolean(view.showsAll), 'data-key': 'all nodes', onchange: toggle}),
          ` Also show ${countOf(minorIds.size, 'projection')} with little time`),
      element('div', {class: 'plan-columns'}, frame, element('aside', {}, element('div', {}, slowestNodes(profile, showNode)), details)));
  return {content, showNode};
}
