/** Helpers for data nodes that share a disk. The disk's free space is shown only for the first node on that disk. */

/**
 * Returns a label such as "Same disk as node 1", or an empty string for the first node on a disk.
 * @param {any} node an entry from /admin/nodes
 * @param {any[]} nodes all nodes in the order shown
 */
export function sharedDisk(node, nodes) {
  const first = node.volume ? nodes.find((other) => other.volume === node.volume) : node;
  return first.id === node.id ? '' : `Same disk as node ${first.id}`;
}
