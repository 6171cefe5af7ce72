/** Reads and writes settings with their ETags, so that a write never replaces a value that the page has not shown. */

import { admin, originalEtag, send } from './api.js';
import { putXml } from './metadata.js';
import { listBuckets } from './objects.js';
import { ifAllowed, or, s3 } from './s3.js';
import { ifStill } from './writes.js';

const CHANGED = 'This was changed by someone else in the meantime, so nothing was saved. Discard or cancel to see the current state';

/**
 * @param {string} etag empty if the setting must not exist
 * @param {(headers: Record<string, string>) => Promise<any>} write
 * @param {string} conflict the error if the condition fails
 */
export async function conditionally(etag, write, conflict = CHANGED) {
  try {
    return await write(ifStill(etag));
  } catch (/** @type {any} */ failure) {
    throw failure.status === 412 ? new Error(conflict) : failure;
  }
}

/** Returns a bucket's setting, with empty fields if it is not configured. @param {string} bucket @param {string} subresource */
export async function readSetting(bucket, subresource) {
  const response = await or(s3('GET', bucket, '', { query: { [subresource]: '' } }), null);
  return { text: response?.text ?? '', root: response?.xml?.documentElement, etag: response?.etag ?? '' };
}

/** @param {string} bucket @param {string} subresource @param {string} body empty to remove the setting @param {string} etag */
export const writeSetting = (bucket, subresource, body, etag) =>
  conditionally(etag, (headers) =>
    body.trim() ? putXml(bucket, '', subresource, body, { headers }) : s3('DELETE', bucket, '', { query: { [subresource]: '' }, headers }),
  );

/** @param {string} path relative to /admin/ @returns {Promise<{ value: any, text: string, etag: string }>} */
export async function readAdmin(path) {
  const response = await send(`admin/${path}`);
  const text = await response.text();
  return { value: JSON.parse(text), text, etag: originalEtag(response.headers.get('ETag')) };
}

/** @param {string} path @param {Parameters<typeof admin>[1]} request @param {string} etag @param {string} [conflict] */
export const writeAdmin = (path, request, etag, conflict) =>
  conditionally(etag, (headers) => admin(path, { ...request, headers }), conflict);

/** Throws if the server reports that the bucket does not exist. Other errors do not prove that. @param {string} name */
export async function requireBucket(name) {
  const { status } = await s3('HEAD', name, '').catch((failure) => failure);
  if (status === 400 || status === 404) {
    throw new Error(`The bucket “${name}” does not exist`);
  }
}

/** Returns a check that throws if the name no longer refers to the same bucket. S3 has no condition for that. @param {string} name */
export function pinBucket(name) {
  const created = async () => (await ifAllowed(listBuckets(undefined, name)))?.find((each) => each.name === name)?.created;
  // The bucket is not listed for every user who may change it.
  const shown = created().catch(() => undefined);
  return async () => {
    if ((await shown) && (await shown) !== (await created())) {
      throw new Error('This bucket was deleted or replaced in the meantime, so nothing was changed. Reload the page');
    }
  };
}
