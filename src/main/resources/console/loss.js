/**
 * Determines what a deletion or a write destroys. Every such action shows this assessment, and then touches only the versions in it.
 * Unless versioning is enabled, a write or a deletion replaces the version with the id "null", even if that is not the latest one.
 */
import { me } from './api.js';
import { count, duration, size } from './format.js';
import { listHistories } from './history.js';
import { listObjects, listVersions, versioning, versionPages } from './objects.js';
import { ifAllowed } from './s3.js';

/** @import { Version } from './objects.js' */

/**
 * @typedef {object} Change
 * @property {string} bucket
 * @property {{ key: string, folder?: boolean, etag?: string }[]} items as the page shows them; the folder "" is the whole bucket
 * @property {"write" | "delete" | "deleteVersions" | "purge"} kind a purge deletes the versions of deleted objects only
 * @property {Version} [version] the only version to delete
 * @property {(version: Version) => boolean} [keeps] true for a version whose content the write carries over
 * @property {(version: Version) => boolean} [selects] false to skip a version; it sees each key's versions newest first
 */

/**
 * @typedef {object} Loss
 * @property {Awaited<ReturnType<typeof protectionOf>>} protection
 * @property {boolean} exact false if the user may not check the bucket's versions, so that the numbers assume the worst
 * @property {Version[]} targets the versions to delete or replace; the id is empty to address the live object
 * @property {number} objects the number of live objects that are destroyed
 * @property {number} versions the number of older versions that are destroyed
 * @property {number} bytes the size of both
 * @property {number} restorable the number of live objects that remain as older versions
 * @property {boolean} more true if the selection has more targets than the page can hold
 */

const MAX_TARGETS = 1_000_000;

/** Reads the settings that decide whether data can come back. Only administrators can see the history. @param {string} bucket */
export async function protectionOf(bucket) {
  const [state, histories] = await Promise.all([
    ifAllowed(versioning(bucket)),
    me().administrator ? ifAllowed(listHistories(new AbortController().signal, bucket)) : undefined,
  ]);
  return { state, historySeconds: histories && (histories.find((each) => !each.deleted)?.keepSeconds ?? 0) };
}

/**
 * @param {Change} change
 * @param {AbortSignal} [signal]
 * @param {(found: number) => void} [onProgress]
 * @returns {Promise<Loss>}
 */
export async function assess(change, signal, onProgress) {
  const protection = await protectionOf(change.bucket);
  const empty = { protection, objects: 0, versions: 0, bytes: 0, restorable: 0, more: false };
  const attempt = (/** @type {boolean} */ all, /** @type {boolean} */ exact) =>
    tally(change, all, { ...empty, exact, targets: [] }, signal, onProgress);
  if (isById(change)) {
    return attempt(true, true);
  }
  const isKnown = protection.state !== undefined;
  return (await ifAllowed(attempt(!isKnown || protection.state === 'Suspended', isKnown))) ?? attempt(false, false);
}

/** @param {Change} change */
const isById = ({ kind }) => kind === 'deleteVersions' || kind === 'purge';

/**
 * @param {Change} change
 * @param {boolean} all see {@link versionsOf}
 * @param {Loss} loss
 * @param {AbortSignal} [signal]
 * @param {(found: number) => void} [onProgress]
 */
async function tally(change, all, loss, signal, onProgress) {
  const { state } = loss.protection;
  const byId = isById(change);
  for (const item of change.items) {
    let live = false;
    for await (const each of versionsOf(change, item, all, signal)) {
      if (each.latest && loss.targets.length >= MAX_TARGETS) {
        return { ...loss, more: true };
      }
      live = each.latest ? !each.marker : live;
      if ((change.kind === 'purge' && live) || (change.kind === 'delete' && !live) || change.selects?.(each) === false) {
        continue;
      }
      if (byId || (each.latest && live)) {
        loss.targets.push(byId ? each : { ...each, id: '', etag: item.etag ?? each.etag });
        onProgress?.(loss.targets.length);
      }
      const destroyed = byId || (each.id === 'null' && state !== 'Enabled');
      if (destroyed && !each.marker && !change.keeps?.(each)) {
        loss[each.latest ? 'objects' : 'versions']++;
        loss.bytes += each.size;
      }
      loss.restorable += Number(!destroyed && each.latest && live);
    }
  }
  return loss;
}

/**
 * Yields the versions of an item, newest first for each key. Listing only live objects needs fewer permissions.
 * @param {Change} change
 * @param {Change["items"][number] & { size?: number }} item
 * @param {boolean} all false to yield only live objects, as if each had the id "null"
 * @param {AbortSignal} [signal]
 * @returns {AsyncGenerator<Version>}
 */
async function* versionsOf({ bucket, version }, item, all, signal) {
  const live = { id: 'null', latest: true, marker: false, size: 0, modified: '', etag: '' };
  if (version) {
    const [newest] = (await listVersions({ bucket, prefix: version.key, signal })).versions;
    yield { ...version, latest: newest?.key === version.key && newest.id === version.id };
  } else if (all) {
    for await (const page of versionPages(bucket, item.key, signal, !item.folder)) {
      yield* page;
    }
  } else if (item.folder) {
    let next = '';
    do {
      const page = await listObjects({ bucket, prefix: item.key, deep: true, token: next, signal });
      yield* page.items.map((each) => ({ ...live, ...each, marker: false }));
      next = page.next;
    } while (next !== '');
  } else if (item.etag) {
    yield { ...live, ...item };
  }
}

/** Names the destroyed data, or returns an empty string if there is none. @param {Loss | Loss[]} lossOrList */
export function destroyed(lossOrList) {
  const losses = [lossOrList].flat();
  const sum = (/** @type {"objects" | "versions" | "bytes"} */ name) => losses.reduce((total, each) => total + each[name], 0);
  const parts = [sum('objects') && count(sum('objects'), 'live object'), sum('versions') && count(sum('versions'), 'older version')];
  return parts.some(Boolean) ? `${parts.filter(Boolean).join(' and ')} (${size(sum('bytes'))})` : '';
}

/** Says what is destroyed, and what can come back. @param {Loss} loss @param {string} [subject] */
export function describe(loss, subject = 'This') {
  const { historySeconds } = loss.protection;
  const history = historySeconds
    ? `An administrator can restore from the bucket’s history for ${duration(historySeconds)}${loss.versions ? ', but only versions that were live in that period' : ''}.`
    : `It can’t be undone${historySeconds === undefined ? ', unless an administrator has enabled the bucket’s history' : ''}.`;
  return [
    destroyed(loss) && `${subject} ${loss.exact ? 'destroys' : 'may destroy'} ${destroyed(loss)}. ${history}`,
    destroyed(loss) &&
      !loss.exact &&
      'You don’t have permission to check whether the bucket keeps versions. If it does, an older version may be lost instead.',
    loss.restorable > 0 && `${count(loss.restorable, 'object')} can be restored from the bucket’s versions.`,
    loss.more && 'The selection contains more. Repeat the action for the rest.',
  ]
    .filter(Boolean)
    .join(' ');
}
