/** Helpers that name and order the disks of data nodes. */

/**
 * Returns a label such as "Same disk as node 1", or an empty string for the first node on a disk.
 * @param {any} node an entry from /admin/nodes
 * @param {any[]} nodes all nodes in the order shown
 */
export function sharedDisk(node, nodes) {
  const first = node.volume ? nodes.find((other) => other.volume === node.volume) : node;
  return first.id === node.id ? '' : `Same disk as node ${first.id}`;
}

/** @param {any} node */
export const machine = (node) => new URL(node.url).hostname;

/** Returns a text such as "/mnt/d1 on node2", without the parts that say nothing. @param {any} node */
export function place(node) {
  const isLoopback = /^(127\.|localhost$|\[::1]$)/.test(machine(node));
  return [node.directory, !isLoopback && `on ${machine(node)}`].filter(Boolean).join(' ');
}

/** Returns the nodes that are not removed, ordered by machine and path. @param {any[]} nodes */
export function byMachine(nodes) {
  const key = (/** @type {any} */ node) => `${machine(node)} ${node.directory ?? node.id}`;
  return nodes.filter((node) => node.state !== 'removed').sort((one, other) => key(one).localeCompare(key(other), 'en', { numeric: true }));
}
