/** Substring search over the keys of a bucket. */
import { send } from './api.js';

/**
 * Returns one page of matches. The server scans a limited number of keys per request, so an empty page may not be the last.
 * @param {{ bucket: string, prefix: string, contains: string, after: string, signal: AbortSignal }} wanted
 * @returns {Promise<import('./objects.js').Page>}
 */
export async function searchNames({ signal, ...wanted }) {
  const response = await send(`search?${new URLSearchParams(wanted)}`, { signal });
  const { objects, next } = await response.json();
  return {
    items: objects.map((/** @type {any} */ each) => ({
      key: each.key,
      folder: false,
      size: each.size,
      modified: each.lastModified,
      etag: each.etag,
    })),
    next: next ?? '',
  };
}
