/** What of a cluster's status needs somebody, worst first. */
import { count, duration } from './format.js';

/** @typedef {{ kind: "bad" | "warn" | "", title: string, words: string, href?: string }} Concern */

/** Names of background work, as people would say them. */
export const WORKERS = /** @type {Record<string, string>} */ ({
  heal: 'Making missing copies',
  reclaim: 'Freeing space of deleted objects',
  'orphan-sweep': 'Removing leftovers of failed writes',
  rebalance: 'Rebalancing',
  scrub: 'Scrubbing',
  lifecycle: 'Applying lifecycle rules',
  policy: 'Applying the number of copies',
  space: 'Counting space',
  upgrade: 'Finishing an upgrade',
  'upload-expiry': 'Ending abandoned uploads',
  'session-expiry': 'Ending sessions of stopped servers',
  'node-watch': 'Watching data nodes',
  'node-sync': 'Looking for data nodes',
  'return-watch': 'Checking nodes that came back',
  'start-check': 'Checking data after a start',
});

/**
 * @param {any} status of /admin/status
 * @returns {Concern[]}
 */
export function concerns(status) {
  /** @type {Concern[]} */
  const found = [];
  for (const words of new Set([status.problem, ...status.obstacles].filter(Boolean))) {
    found.push({ kind: 'bad', title: 'This server can’t do all of its work', words });
  }
  for (const node of status.nodes) {
    found.push(...ofNode(node));
  }
  for (const worker of status.workers.filter((/** @type {any} */ each) => each.alarm)) {
    found.push({ kind: 'bad', title: WORKERS[worker.name] ?? worker.name, words: worker.alarm, href: '#/work' });
  }
  for (const words of status.warnings) {
    found.push({ kind: 'warn', title: 'At risk', words });
  }
  if (status.certificate?.problem || status.certificate?.expired) {
    const words = status.certificate.problem ?? 'Clients refuse to connect until there is a new one.';
    found.push({
      kind: 'bad',
      title: status.certificate.expired ? 'The certificate has expired' : 'The new certificate is not used',
      words,
    });
  }
  return found.sort((one, other) => rank(one) - rank(other));
}

/** @param {Concern} concern */
const rank = (concern) => ['bad', 'warn', ''].indexOf(concern.kind);

/** @param {any} node @returns {Concern[]} */
function ofNode(node) {
  const href = '#/nodes';
  const name = `Data node ${node.id}`;
  if (node.state === 'lost' && node.copies > 0) {
    return [
      {
        kind: 'bad',
        title: `${name} is lost`,
        words: `It held ${count(node.copies, 'chunk')}. They are rebuilt from copies on other nodes.`,
        href,
      },
    ];
  }
  if (node.state === 'active' && !node.usable) {
    return [{ kind: 'bad', title: `${name} takes no new data`, words: node.reason ?? '', href }];
  }
  return node.stuck ? [{ kind: 'warn', title: `${name} can’t be emptied`, words: node.stuck, href }] : [];
}

/** Repair, as a sentence; empty when every chunk has its copies. @param {any} status */
export function repair(status) {
  const lacking = status.counts?.repairs ?? 0;
  if (lacking === 0) {
    return '';
  }
  const heal = status.workers.find((/** @type {any} */ worker) => worker.name === 'heal');
  const left = heal?.secondsLeft === null || heal === undefined ? '' : `, about ${duration(heal.secondsLeft)} left`;
  return `${count(lacking, 'piece')} of data ${lacking === 1 ? 'has' : 'have'} too few copies. New ones are being made${left}.`;
}
