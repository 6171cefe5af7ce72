/** Resumable multipart uploads. After a reload, only the missing parts are sent. */
import { children, escaped, or, s3, text } from './s3.js';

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

/** @param {Target} target @param {string} upload */
async function storedParts({ bucket, key, signal }, upload) {
  /** @type {Map<number, StoredPart>} */
  const parts = new Map();
  let after = '0';
  for (let more = true; more;) {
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
 * Resumes an upload that this browser has started, or creates one. The uploads of other clients are never used.
 * @param {Target} target
 * @param {string | undefined} id the upload to resume, if it still exists
 * @param {Record<string, string>} headers the headers to send if a new upload is created
 */
export async function begin(target, id, headers) {
  const parts = id && (await or(storedParts(target, id), undefined));
  if (id && parts) {
    return { id, parts };
  }
  // This request cannot be canceled, because only its response tells which upload to abort.
  const { xml } = await s3('POST', target.bucket, target.key, {
    query: { uploads: '' },
    headers: { ...headers, 'x-amz-checksum-algorithm': 'CRC32C' },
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
