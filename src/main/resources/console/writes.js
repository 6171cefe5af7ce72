/** Copies, moves and deletes objects. Each request is conditional on the state that the page showed. */
import { ServerError } from './api.js';
import { checksumOf } from './crc32c.js';
import { children, escaped, ifAllowed, s3, sourceHeader, text } from './s3.js';

/** @typedef {{ key: string, id: string, etag: string }} Target the id is empty for the live object, and the ETag for a delete marker */
/** @typedef {{ key: string, reason: string }} Problem */

export const CHANGED = 'Someone else has changed this object since the page showed it. Check its new state, and try again';

const MAX_BATCH = 1000;
const NOT_XML = /[^\t\n\r -\ufffd]/;
/** A copy does not inherit these headers from its source. */
const NOT_COPIED = ['x-amz-storage-class', 'x-amz-website-redirect-location'];
const ENCRYPTION = 'x-amz-server-side-encryption';

/** Returns the condition that a key has this ETag, or has no object if the ETag is empty. @param {string} [etag] @returns {Record<string, string>} */
export const ifStill = (etag) => (etag ? { 'If-Match': etag } : { 'If-None-Match': '*' });

/** Returns true if a condition has failed. A condition on an ETag fails with NoSuchKey if the object is gone. @param {any} failure */
export const isConflict = (failure) => failure?.status === 412 || ['PreconditionFailed', 'NoSuchKey'].includes(failure?.code);

/**
 * Writes an object if its key is still as expected.
 * @param {string} bucket
 * @param {{ key: string, etag?: string }} target without an ETag, the key must be free
 * @param {import('./s3.js').S3Request} request
 */
export async function putObject(bucket, { key, etag }, request) {
  try {
    await s3('PUT', bucket, key, { ...request, headers: { ...request.headers, ...ifStill(etag) } });
  } catch (failure) {
    if (!isConflict(failure)) {
      throw failure;
    }
    const taken = !etag && (await s3('HEAD', bucket, key).catch((unread) => unread.status !== 404));
    throw new Error(taken ? `“${key}” already exists, and was not overwritten` : CHANGED);
  }
}

/**
 * Copies an object within its bucket, with its encryption key.
 * @param {string} bucket
 * @param {{ key: string, etag: string, version?: string }} from
 * @param {{ key: string, etag?: string }} to as for {@link putObject}
 * @param {{ headers?: Record<string, string>, keepsAcl?: boolean }} [how] headers: directives that replace the metadata or the tags
 */
export async function copyObject(bucket, from, to, { headers = {}, keepsAcl = true } = {}) {
  const query = { versionId: from.version };
  const stored = await s3('HEAD', bucket, from.key, { query });
  const isKept = (/** @type {string} */ name) =>
    name.startsWith(ENCRYPTION)
      ? stored.header(ENCRYPTION) === 'aws:kms'
      : NOT_COPIED.includes(name) && !headers['x-amz-metadata-directive'];
  const acl = keepsAcl ? await ifAllowed(s3('GET', bucket, from.key, { query: { acl: '', ...query } })) : undefined;
  const source = { 'x-amz-copy-source': sourceHeader({ bucket, ...from }), 'x-amz-copy-source-if-match': from.etag };
  const kept = Object.fromEntries(stored.headers().filter(([name]) => isKept(name)));
  await putObject(bucket, to, { headers: { ...kept, ...grantHeaders(acl?.xml?.documentElement), ...headers, ...source } });
}

/** Converts an ACL to headers. An ACL that names only the owner is the default, and needs none. @param {Element} [acl] */
function grantHeaders(acl) {
  const grants = children(children(acl, 'AccessControlList')[0], 'Grant').map((grant) => {
    const [grantee] = children(grant, 'Grantee');
    const name = `x-amz-grant-${text(grant, 'Permission').toLowerCase().replace('_', '-')}`;
    return [name, text(grantee, 'URI') ? `uri="${text(grantee, 'URI')}"` : `id="${text(grantee, 'ID')}"`];
  });
  const isPrivate = grants.every(([, grantee]) => grantee === `id="${text(children(acl, 'Owner')[0], 'ID')}"`);
  return Object.fromEntries(new Headers(isPrivate ? [] : /** @type {[string, string][]} */ (grants)));
}

/**
 * Renames an object atomically. Where the server cannot do that, as in a versioned bucket, copies and deletes the object.
 * @param {string} bucket
 * @param {{ key: string, etag: string }} from
 * @param {string} key the new key, which must be free
 */
export async function moveObject(bucket, from, key) {
  const headers = { 'x-amz-rename-source': sourceHeader({ bucket, ...from }), 'x-amz-rename-source-if-match': from.etag };
  try {
    return await putObject(bucket, { key }, { query: { renameObject: '' }, headers });
  } catch (failure) {
    if (!(failure instanceof ServerError && failure.code === 'NotImplemented')) {
      throw failure;
    }
  }
  await copyObject(bucket, from, { key });
  const [problem] = await deleteObjects(bucket, [{ ...from, id: '' }]);
  if (problem) {
    throw new Error(`The object was copied to “${key}”, but “${from.key}” was not deleted. ${problem.reason}`);
  }
}

/**
 * Deletes objects and versions, unless they have changed. A target that is already gone is not a problem.
 * @param {string} bucket
 * @param {Target[]} targets
 * @param {AbortSignal} [signal]
 * @param {(tried: number) => void} [onBatch]
 * @returns {Promise<Problem[]>} the targets that were not deleted
 */
export async function deleteObjects(bucket, targets, signal, onBatch) {
  // An upload can take over the id "null" from a delete marker, and a batch has no condition against that.
  const isSingle = (/** @type {Target} */ { key, id, etag }) => NOT_XML.test(key) || (id === 'null' && !etag);
  const errors = [];
  for (let at = 0; at < targets.length; at += MAX_BATCH) {
    const some = targets.slice(at, at + MAX_BATCH);
    const batch = some.filter((each) => !isSingle(each));
    const singles = some.filter(isSingle).map((each) => deleteSingle(bucket, each, signal));
    errors.push(...(await Promise.all([...singles, batch.length > 0 ? deleteBatch(bucket, batch, signal) : []])).flat());
    onBatch?.(some.length);
  }
  return errors
    .filter(({ code }) => code !== 'NoSuchKey')
    .map((each) => ({ key: each.key, reason: isConflict(each) ? CHANGED : each.message }));
}

/** @param {string} bucket @param {Target} target @param {AbortSignal} [signal] */
const deleteSingle = (bucket, { key, id, etag }, signal) =>
  s3('DELETE', bucket, key, { query: { versionId: id || undefined }, headers: ifStill(etag), signal }).then(
    () => [],
    (failure) => (failure instanceof ServerError ? [{ key, code: failure.code, message: failure.message }] : Promise.reject(failure)),
  );

/** @param {string} bucket @param {Target[]} targets @param {AbortSignal} [signal] */
async function deleteBatch(bucket, targets, signal) {
  const element = (/** @type {string} */ name, /** @type {string} */ value) => (value ? `<${name}>${escaped(value)}</${name}>` : '');
  const list = targets.map(
    ({ key, id, etag }) => `<Object>${element('Key', key)}${element('VersionId', id)}${element('ETag', etag)}</Object>`,
  );
  const body = `<Delete><Quiet>true</Quiet>${list.join('')}</Delete>`;
  const headers = { 'x-amz-checksum-crc32c': checksumOf(body) };
  const { xml } = await s3('POST', bucket, '', { query: { delete: '' }, headers, body, signal });
  return children(xml?.documentElement, 'Error').map((each) => ({
    key: text(each, 'Key'),
    code: text(each, 'Code'),
    message: text(each, 'Message'),
  }));
}
