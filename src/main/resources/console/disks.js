/** Data nodes that share a disk. Its free space is shown once, with the first of them. */

/**
 * Returns a label such as "Same disk as node 1", or an empty string for the first node on a disk.
 * @param {any} node of /admin/nodes
 * @param {any[]} nodes all nodes in the order shown
 */
export function sharedDisk(node, nodes) {
  const first = node.volume ? nodes.find((other) => other.volume === node.volume) : node;
  return first.id === node.id ? '' : `Same disk as node ${first.id}`;
}
