/** Resumable multipart uploads. After a reload, the upload is found by its key and only the missing parts are sent. */
import { checksum } from './checksums.js';
import { children, escaped, s3, text } from './s3.js';

/** @typedef {{ number: number, size: number, etag: string, checksum: string }} StoredPart */

/** @typedef {{ bucket: string, key: string, signal: AbortSignal }} Target */

/** Files up to this size are uploaded in a single request. */
export const PART_BYTES = 16 * 1024 * 1024;

const MAX_PARTS = 10_000;

/** Returns the part size. It depends only on the file size, so that a resumed upload can reuse its parts. @param {number} size */
export function partBytes(size) {
  const mebibyte = 1024 * 1024;
  return Math.max(PART_BYTES, Math.ceil(size / MAX_PARTS / mebibyte) * mebibyte);
}

/**
 * Returns the ids of incomplete uploads for exactly this key, newest first.
 * @param {Target} target
 */
async function openUploads({ bucket, key, signal }) {
  const query = { uploads: '', 'encoding-type': 'url', prefix: key };
  const { xml } = await s3('GET', bucket, '', { query, signal });
  return children(xml?.documentElement, 'Upload')
    .filter((each) => decodeURIComponent(text(each, 'Key')) === key)
    .sort((one, other) => text(other, 'Initiated').localeCompare(text(one, 'Initiated')))
    .map((each) => text(each, 'UploadId'));
}

/** @param {Target} target @param {string} upload */
async function storedParts({ bucket, key, signal }, upload) {
  /** @type {Map<number, StoredPart>} */
  const parts = new Map();
  let after = '0';
  for (let more = true; more; ) {
    const query = { uploadId: upload, 'part-number-marker': after };
    const root = (await s3('GET', bucket, key, { query, signal })).xml?.documentElement;
    for (const each of children(root, 'Part')) {
      const number = Number(text(each, 'PartNumber'));
      const part = { number, size: Number(text(each, 'Size')), etag: text(each, 'ETag'), checksum: text(each, 'ChecksumCRC32C') };
      parts.set(number, part);
    }
    after = text(root, 'NextPartNumberMarker');
    more = text(root, 'IsTruncated') === 'true';
  }
  return parts;
}

/**
 * Resumes or creates an upload. An existing upload is resumed only if its first stored part matches this file.
 * @param {Target} target
 * @param {(number: number) => Blob} piece
 * @param {Record<string, string>} headers the headers to send if a new upload is created
 */
export async function begin(target, piece, headers) {
  for (const id of await openUploads(target)) {
    const parts = await storedParts(target, id);
    const [first] = parts.values();
    if (first && first.size === piece(first.number).size && first.checksum === (await checksum(piece(first.number)))) {
      return { id, parts };
    }
  }
  const { xml } = await s3('POST', target.bucket, target.key, {
    query: { uploads: '' },
    headers: { ...headers, 'x-amz-checksum-algorithm': 'CRC32C' },
    signal: target.signal,
  });
  return { id: text(xml?.documentElement, 'UploadId'), parts: /** @type {Map<number, StoredPart>} */ (new Map()) };
}

/**
 * @param {Target} target
 * @param {string} upload
 * @param {StoredPart[]} parts
 * @param {Record<string, string>} conditions
 */
export async function complete({ bucket, key, signal }, upload, parts, conditions) {
  const list = parts
    .map((each) => {
      const sum = `<ChecksumCRC32C>${each.checksum}</ChecksumCRC32C>`;
      return `<Part><PartNumber>${each.number}</PartNumber><ETag>${escaped(each.etag)}</ETag>${sum}</Part>`;
    })
    .join('');
  await s3('POST', bucket, key, {
    query: { uploadId: upload },
    headers: conditions,
    body: `<CompleteMultipartUpload>${list}</CompleteMultipartUpload>`,
    signal,
  });
}

/** Aborts all incomplete uploads for this key. @param {string} bucket @param {string} key */
export async function abandon(bucket, key) {
  const { signal } = new AbortController();
  for (const upload of await openUploads({ bucket, key, signal })) {
    await s3('DELETE', bucket, key, { query: { uploadId: upload }, signal });
  }
}
