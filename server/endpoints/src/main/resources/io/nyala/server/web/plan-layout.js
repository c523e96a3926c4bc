// Arranges the nodes of a query plan on a grid. The root is at the top, and rows flow upwards.

/** Plans with more nodes than this start without their minor nodes. */
export const MAX_NODES_OF_SMALL_PLAN = 20;

/** Returns the time, in milliseconds, for which worker threads and I/O threads have worked for a node or query. */
export const workMillis = usage => usage ? (usage.wallNanos + usage.readNanos) / 1e6 : null;

/** Returns the ids of the projections that take less than 2 % of the time and have no advice. */
export function minorNodeIds(profile) {
  const limit = 0.02 * workMillis(profile.usage);
  return new Set(profile.nodes
      .filter(node => node.id > 0 && node.operator === 'Project' && node.inputs.length === 1)
      .filter(node => workMillis(node.usage) <= limit && !profile.advice.some(advice => advice.node === node.id))
      .map(node => node.id));
}

/**
 * Returns the cells of the picture. A cell is `{node, parent, children, level, column, isRepeat}`. A node that several
 * nodes read has one full cell. Its further cells have `isRepeat` set and no children.
 */
export function arrangePlan(nodes, skippedIds) {
  const cells = [];
  const placedIds = new Set();
  const createCell = (id, parent) => {
    while (skippedIds.has(id)) {
      id = nodes[id].inputs[0];
    }
    const cell = {node: nodes[id], parent, level: parent ? parent.level + 1 : 0, isRepeat: placedIds.has(id)};
    placedIds.add(id);
    cells.push(cell);
    cell.children = cell.isRepeat ? [] : cell.node.inputs.map(input => createCell(input, cell));
    return cell;
  };
  assignColumns(createCell(0, null), 0, []);
  return cells;
}

/**
 * Puts a cell and the chain of its first inputs into one column. The other inputs go to the right, the lowest first.
 * This order keeps edges from crossing, and lets branches at different heights share a column.
 */
function assignColumns(top, minColumn, nextFreeColumn) {
  const chain = [];
  for (let cell = top; cell; cell = cell.children[0]) {
    chain.push(cell);
  }
  const column = Math.max(minColumn, ...chain.map(cell => nextFreeColumn[cell.level] ?? 0));
  for (const cell of chain) {
    cell.column = column;
    nextFreeColumn[cell.level] = column + 1;
  }
  for (const cell of chain.reverse()) {
    cell.children.slice(1).forEach(child => assignColumns(child, column + 1, nextFreeColumn));
  }
}
