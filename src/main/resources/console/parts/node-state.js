import { badge } from './blocks.js';

/** Renders a badge for the state of a data node. @param {any} node an entry from /admin/nodes */
export function nodeState(node) {
  if (node.state === 'active') {
    return node.usable ? badge('Healthy', 'good') : badge('Unavailable', 'bad');
  }
  return node.state === 'lost' ? badge('Lost', 'bad') : badge('Draining', 'warn');
}
