/** Reads and writes the tags and metadata of objects. */
import { checksumOf } from './crc32c.js';
import { children, escaped, s3, text } from './s3.js';
import { copyObject } from './writes.js';

/** @typedef {{ name: string, value: string }} Pair */

const USER = 'x-amz-meta-';

/** Standard headers that S3 stores with an object, in addition to Content-Type. */
export const KEPT = [
  'cache-control',
  'content-disposition',
  'content-encoding',
  'content-language',
  'expires',
  'x-amz-storage-class',
  'x-amz-website-redirect-location',
];

const RENAMED = ['cache-control', 'content-disposition'];

/**
 * @typedef {object} ObjectInfo
 * @property {number} size
 * @property {string} type
 * @property {string} modified
 * @property {string} etag
 * @property {string} version empty or "null" in a bucket without versioning
 * @property {string} checksum the algorithm and the value; empty if the object has no checksum
 * @property {string} replication the replication status; empty if the version is not replicated
 * @property {Pair[]} metadata excluding Content-Type
 * @property {Pair[]} headers the same metadata, as the server has sent it
 */

/**
 * @param {string} bucket
 * @param {string} key
 * @param {string | undefined} version
 * @param {AbortSignal} [signal]
 * @returns {Promise<ObjectInfo>}
 */
export async function facts(bucket, key, version, signal) {
  const headers = { 'x-amz-checksum-mode': 'ENABLED' };
  const response = await s3('HEAD', bucket, key, { query: { versionId: version }, headers, signal });
  // The server adds the prefix "x-flare-" to some of the object's headers, so that the browser does not act on them.
  // The same headers without the prefix describe the console's response, not the object, so they are skipped.
  const all = response
    .headers()
    .filter(([name]) => !RENAMED.includes(name))
    .map(([name, value]) => ({ name: name.replace(/^x-flare-/, ''), value }));
  const stored = all.filter(({ name }) => isMetadata(name));
  const sum = all.find((each) => /^x-amz-checksum-(?!type|mode)/.test(each.name));
  return {
    size: Number(response.header('Content-Length')),
    type: response.header('X-Flare-Content-Type') || response.header('Content-Type'),
    modified: new Date(response.header('Last-Modified')).toISOString(),
    etag: response.etag,
    version: response.header('x-amz-version-id'),
    replication: response.header('x-amz-replication-status'),
    checksum: sum ? `${sum.name.slice('x-amz-checksum-'.length).toUpperCase()} ${sum.value}` : '',
    metadata: stored.map(displayed),
    headers: stored,
  };
}

/** @param {string} header */
const isMetadata = (header) => header.startsWith(USER) || KEPT.includes(header);

/** Decodes a header, which the browser has read as Latin-1. A name keeps its prefix if it would be ambiguous. @param {Pair} header */
function displayed({ name, value }) {
  const short = name.replace(USER, '');
  return { name: isMetadata(short) ? name : short, value: name.startsWith(USER) ? decodeWords(fromUtf8(value)) : fromUtf8(value) };
}

/** @param {string} bytes one character for each byte */
const fromUtf8 = (bytes) => new TextDecoder().decode(Uint8Array.from(bytes, (character) => character.charCodeAt(0)));

/** @param {string} value */
const toUtf8 = (value) => String.fromCharCode(...new TextEncoder().encode(value));

/**
 * Replaces the metadata by copying the object onto itself. In a versioned bucket this creates a new version.
 * @param {string} bucket
 * @param {{ key: string, etag: string }} object with its expected ETag
 * @param {ObjectInfo & { tags?: Pair[] }} wanted without tags, the object keeps its own
 */
export async function changeMetadata(bucket, object, { type, metadata, headers: stored, tags }) {
  /** @type {Record<string, string>} */
  const headers = { 'Content-Type': type, 'x-amz-metadata-directive': 'REPLACE' };
  for (const { name, value } of metadata) {
    if (!/^[\w!#$%&'*+.^`|~-]+$/.test(name)) {
      throw new Error(`The metadata name “${name}” cannot be sent in an HTTP header. Use letters, digits and hyphens, without spaces`);
    }
    const header = (isMetadata(name.toLowerCase()) ? name : USER + name).toLowerCase();
    const unchanged = stored.find((each) => each.name === header && displayed(each).value === value);
    const encoded = unchanged?.value ?? (header.startsWith(USER) ? encodeWords(value) : toUtf8(value));
    // The browser sets Cache-Control itself, so the server takes the object's value from another header.
    headers[header === 'cache-control' ? `x-flare-${header}` : header] = encoded;
  }
  if (tags) {
    headers['x-amz-tagging-directive'] = 'REPLACE';
    headers['x-amz-tagging'] = tags.map(({ name, value }) => [name, value].map(encodeURIComponent).join('=')).join('&');
  }
  await copyObject(bucket, object, object, { headers });
}

/** Decodes RFC 2047 encoded words, which S3 uses for non-ASCII values. @param {string} value */
export function decodeWords(value) {
  return value.replace(/=\?utf-8\?([bq])\?([^?]*)\?=(\s+(?==\?))?/gi, (_, kind, coded) => {
    const plain =
      kind.toLowerCase() === 'b'
        ? atob(coded)
        : coded
            .replaceAll('_', ' ')
            .replace(/=([0-9A-F]{2})/gi, (/** @type {string} */ _all, /** @type {string} */ hex) => String.fromCharCode(parseInt(hex, 16)));
    return fromUtf8(plain);
  });
}

/** @param {string} value */
export function encodeWords(value) {
  if (/^[\x20-\x7e]*$/.test(value)) {
    return value;
  }
  return `=?UTF-8?B?${btoa(toUtf8(value))}?=`;
}

/**
 * Returns the tags of an object, or of the bucket if the key is empty.
 * @param {string} bucket
 * @param {string} key
 * @param {string} [version]
 * @returns {Promise<Pair[]>}
 */
export async function tags(bucket, key, version) {
  const { xml } = await s3('GET', bucket, key, { query: { tagging: '', versionId: version } });
  return tagsIn(xml?.documentElement);
}

/** @param {Element | undefined} root @returns {Pair[]} */
export const tagsIn = (root) =>
  children(children(root, 'TagSet')[0], 'Tag').map((tag) => ({ name: text(tag, 'Key'), value: text(tag, 'Value') }));

/** Returns an empty string if there are no tags. @param {Pair[]} pairs */
export function tagsXml(pairs) {
  const list = pairs.map(({ name, value }) => `<Tag><Key>${escaped(name)}</Key><Value>${escaped(value)}</Value></Tag>`).join('');
  return list && `<Tagging><TagSet>${list}</TagSet></Tagging>`;
}

/** @param {string} bucket @param {string} key @param {Pair[]} pairs @param {string} [version] */
export async function setTags(bucket, key, pairs, version) {
  if (pairs.length === 0) {
    await s3('DELETE', bucket, key, { query: { tagging: '', versionId: version } });
  } else {
    await putXml(bucket, key, 'tagging', tagsXml(pairs), { version });
  }
}

/**
 * Uploads an XML document. S3 requires a checksum for some documents and accepts it for all.
 * @param {string} bucket
 * @param {string} key
 * @param {string} what the subresource, such as "tagging"
 * @param {string} body
 * @param {{ version?: string, headers?: Record<string, string> }} [more]
 */
export async function putXml(bucket, key, what, body, { version, headers } = {}) {
  const query = { [what]: '', versionId: version };
  await s3('PUT', bucket, key, { query, headers: { ...headers, 'x-amz-checksum-crc32c': checksumOf(body) }, body });
}
