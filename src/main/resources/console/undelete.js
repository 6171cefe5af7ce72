/** Restores deleted objects in a versioned bucket, by removing the delete markers above their newest data version. */
import { versionPages } from './objects.js';
import { deleteObjects } from './writes.js';

/** @typedef {{ key: string, markers: string[], hasData: boolean }} Deleted */
/** @import { Problem } from './writes.js' */

const NO_DATA = 'It has no older version to restore';

/**
 * Yields the result of each batch.
 * @param {string} bucket
 * @param {string[]} keys a key that ends with "/" selects a folder, and an empty key selects the whole bucket
 * @param {AbortSignal} [signal]
 * @returns {AsyncGenerator<{ restored: number, problems: Problem[] }>}
 */
export async function* undelete(bucket, keys, signal) {
  for (const key of keys) {
    for await (const objects of findDeleted(versionPages(bucket, key, signal))) {
      const problems = await removeMarkers(bucket, objects, signal);
      yield { restored: objects.length - problems.length, problems };
    }
  }
}

/**
 * Yields the deleted objects of each page. An object whose markers reach the end of a page is held back until the next one.
 * @param {AsyncIterable<import('./objects.js').Version[]>} pages
 * @returns {AsyncGenerator<Deleted[]>}
 */
async function* findDeleted(pages) {
  /** @type {Deleted | undefined} */
  let pending;
  for await (const versions of pages) {
    /** @type {Deleted[]} */
    const found = [];
    for (const { key, id, latest, marker } of versions) {
      if (pending && (pending.key !== key || !marker)) {
        found.push({ ...pending, hasData: pending.key === key });
        pending = undefined;
      }
      if (marker && (latest || pending)) {
        pending ??= { key, markers: [], hasData: false };
        pending.markers.push(id);
      }
    }
    yield found;
  }
  if (pending) {
    yield [pending];
  }
}

/**
 * @param {string} bucket
 * @param {Deleted[]} objects
 * @param {AbortSignal} [signal]
 * @returns {Promise<Problem[]>} one entry for each object that was not restored
 */
async function removeMarkers(bucket, objects, signal) {
  const reasons = new Map(objects.filter((each) => !each.hasData).map((each) => [each.key, NO_DATA]));
  const markers = objects.filter((each) => each.hasData).flatMap(({ key, markers }) => markers.map((id) => ({ key, id, etag: '' })));
  for (const { key, reason } of await deleteObjects(bucket, markers, signal)) {
    reasons.set(key, reason);
  }
  return Array.from(reasons, ([key, reason]) => ({ key, reason }));
}
