/** Extracts the problems that need an operator's attention from the cluster status, most severe first. */
import { place } from './disks.js';
import { count, duration } from './format.js';

/** @typedef {{ kind: "bad" | "warn" | "", title: string, description: string, href?: string }} Concern */

/** Display names of the background workers. */
export const WORKERS = /** @type {Record<string, string>} */ ({
  heal: 'Healing missing copies',
  reclaim: 'Reclaiming space from deleted objects',
  'orphan-sweep': 'Removing orphaned chunks',
  rebalance: 'Rebalancing',
  scrub: 'Scrubbing',
  lifecycle: 'Applying lifecycle rules',
  policy: 'Applying the configured number of copies',
  recode: 'Recoding objects',
  transition: 'Moving objects to hard disks',
  'class-coding': 'Choosing the scheme of a disk class',
  backup: 'Backing up the store',
  'auto-coding': 'Choosing the erasure coding scheme',
  space: 'Calculating space usage',
  upgrade: 'Finishing an upgrade',
  'upgrade-time': 'Recording the time of an upgrade',
  'change-trim': 'Trimming change logs',
  'history-jobs': 'Restoring, forking and purging',
  'history-trim': 'Removing expired history',
  events: 'Delivering notifications',
  replication: 'Replicating buckets',
  'upload-expiry': 'Aborting abandoned uploads',
  'ldap-sync': 'Comparing users with the LDAP directory',
  'session-expiry': 'Expiring sessions of stopped servers',
  'node-watch': 'Monitoring data nodes',
  'node-sync': 'Discovering data nodes',
  'return-watch': 'Checking nodes that reconnected',
  protect: 'Raising the redundancy',
  'zone-check': 'Checking the spread over zones',
  'start-check': 'Checking data after a restart',
});

/** The workers that have a screen of their own. @type {Record<string, string>} */
const WORKER_SCREENS = { events: '#/notifications', replication: '#/replication' };

/**
 * @param {any} status the response of /admin/status, with `isHealingPaused` from /admin/repair
 * @returns {Concern[]}
 */
export function concerns(status) {
  /** @type {Concern[]} */
  const found = [];
  const lost = dataLoss(status);
  if (lost) {
    found.push({ kind: 'bad', title: 'Some objects are damaged', description: lost });
  }
  for (const description of new Set([status.problem, ...status.obstacles].filter(Boolean))) {
    found.push({ kind: 'bad', title: 'This server is not fully operational', description });
  }
  for (const node of status.nodes) {
    found.push(...ofNode(node, hasStripes(status), lost !== ''));
  }
  for (const worker of status.workers.filter((/** @type {any} */ each) => each.alarm && each.alarm !== lost)) {
    found.push({
      kind: 'bad',
      title: WORKERS[worker.name] ?? worker.name,
      description: worker.alarm,
      href: WORKER_SCREENS[worker.name] ?? '#/work',
    });
  }
  for (const description of status.warnings) {
    found.push({ kind: 'warn', title: 'At risk', description });
  }
  if (status.isHealingPaused) {
    found.push({ kind: 'warn', title: 'Healing is paused', description: 'Resume it on the Jobs screen.', href: '#/work' });
  }
  if (status.certificate?.problem || status.certificate?.expired) {
    const description = status.certificate.problem ?? 'Clients cannot connect until the certificate is renewed.';
    found.push({
      kind: 'bad',
      title: status.certificate.expired ? 'The certificate has expired' : 'The new certificate could not be loaded',
      description,
    });
  }
  return found.sort((one, other) => rank(one) - rank(other));
}

/** @param {Concern} concern */
const rank = (concern) => ['bad', 'warn', ''].indexOf(concern.kind);

/** Returns true if some data is stored with erasure coding. @param {any} status */
export function hasStripes(status) {
  return status.stripes?.parityBytes > 0;
}

/** @param {any} status */
const healWorker = (status) => status.workers.find((/** @type {any} */ worker) => worker.name === 'heal');

/** Returns the alarm about data that cannot be rebuilt, or an empty string. @param {any} status @returns {string} */
export function dataLoss(status) {
  const heal = healWorker(status);
  return heal?.alarmKind === 'unreadable_data' ? heal.alarm : '';
}

/** Returns true if the heal worker is not working. No end time can be estimated then. @param {any} heal */
export function healsNothing(heal) {
  return ['idle', 'failing'].includes(heal?.state);
}

/** @param {any} node @param {boolean} coded @param {boolean} damaged @returns {Concern[]} */
function ofNode(node, coded, damaged) {
  const href = '#/nodes';
  const name = `Data node ${node.id}${place(node) ? ` (${place(node)})` : ''}`;
  if (node.state === 'lost' && node.copies > 0) {
    const outlook = damaged
      ? 'If you can, bring its disk back with its data.'
      : `They are rebuilt from ${coded ? 'shards and copies' : 'copies'} on other nodes.`;
    return [
      {
        kind: 'bad',
        title: `${name} is lost`,
        description: `It held ${count(node.copies, 'chunk')}. ${outlook}`,
        href,
      },
    ];
  }
  if (node.state === 'active' && !node.usable) {
    return [{ kind: 'bad', title: `${name} is not accepting writes`, description: node.reason ?? '', href }];
  }
  return node.stuck ? [{ kind: 'warn', title: `${name} cannot be drained`, description: node.stuck, href }] : [];
}

/** Describes the healing progress. Returns an empty string if no copies are missing. @param {any} status */
export function repair(status) {
  if (dataLoss(status)) {
    return 'Use “Check the disks” on the Jobs screen to list the damaged objects.';
  }
  const lacking = status.counts?.repairs ?? 0;
  if (lacking === 0) {
    return '';
  }
  const heal = healWorker(status);
  const left =
    status.rebuild?.secondsLeft || heal?.secondsLeft === null || heal === undefined ? '' : `, about ${duration(heal.secondsLeft)} left`;
  const healing = `Healing is ${status.isHealingPaused ? 'paused' : healsNothing(heal) ? 'waiting' : `in progress${left}`}.`;
  const shards = status.stripes?.missingShards ?? 0;
  if (hasStripes(status)) {
    const missing = shards > 0 ? `, including ${count(shards, 'missing shard')}` : '';
    return `${count(lacking, 'chunk')} must be rebuilt${missing}. ${healing}`;
  }
  return `${count(lacking, 'chunk')} ${lacking === 1 ? 'has' : 'have'} too few copies. ${healing}`;
}
