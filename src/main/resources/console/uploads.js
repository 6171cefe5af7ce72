/** The upload queue. Uploads continue while the user navigates within the console. */
import { ServerError } from './api.js';
import { checksum } from './checksums.js';
import { sentence } from './format.js';
import { interrupted } from './interrupted.js';
import { assess, describe, destroyed } from './loss.js';
import { begin, complete, PART_BYTES, partBytes } from './multipart.js';
import { versioning } from './objects.js';
import { isRetryable, Semaphore, withRetry } from './retry.js';
import { ifAllowed, or, s3 } from './s3.js';
import { CHANGED, ifStill, isConflict } from './writes.js';

/**
 * @typedef {object} Upload
 * @property {File} file
 * @property {string} bucket
 * @property {string} key
 * @property {"waiting" | "sending" | "done" | "exists" | "failed"} state "exists" means that the upload would replace other data
 * @property {number} sent the number of bytes sent so far
 * @property {string} problem
 * @property {Promise<boolean>} suspended true if even an upload to a free key can replace an older version
 * @property {{ etag: string, description: string, loss: import('./loss.js').Loss }} [conflict] the data that the user was asked to replace
 * @property {string} [id] the id of the multipart upload
 * @property {AbortController} stop
 */

const FILES_AT_ONCE = 4;
const REQUESTS_AT_ONCE = 4;
/** Smaller files are uploaded without first checking whether the key exists. */
const CHECK_FIRST_BYTES = 256 * 1024;
const NOTIFY_MILLIS = 150;

class Uploads extends EventTarget {
  /** @type {Set<Upload>} all uploads, in the order in which they were added */
  all = new Set();
  /** Uploads that have not started. @type {Upload[]} */
  #queue = [];
  #running = 0;
  #requests = new Semaphore(REQUESTS_AT_ONCE);
  #notifyPending = false;

  /** The number of unfinished uploads. */
  get open() {
    return this.#queue.length + this.#running;
  }

  /** @param {string} bucket @param {{ file: File, key: string }[]} files */
  add(bucket, files) {
    const suspended = ifAllowed(versioning(bucket)).then(
      (state) => state === 'Suspended',
      () => true,
    );
    for (const { file, key } of files) {
      this.#begin({ file, bucket, key, state: 'waiting', sent: 0, problem: '', suspended, stop: new AbortController() });
    }
  }

  /** @param {Upload} upload */
  #begin(upload) {
    this.all.add(upload);
    this.#queue.push(upload);
    this.#next();
    this.#notify();
  }

  /** Retries an upload after a failure, or after the user has accepted its conflict. @param {Upload} upload */
  again(upload) {
    this.#begin(Object.assign(upload, { state: 'waiting', sent: 0, problem: '', stop: new AbortController() }));
  }

  /** Cancels the upload if it is running, and removes it from the list. @param {Upload} upload */
  drop(upload) {
    upload.stop.abort();
    this.all.delete(upload);
    this.#queue = this.#queue.filter((each) => each !== upload);
    if (upload.state !== 'done' && upload.id) {
      void interrupted.abandon(upload);
    }
    this.#notify();
  }

  /** Removes the finished uploads from the list. */
  clear() {
    for (const upload of this.all) {
      if (upload.state === 'done') {
        this.all.delete(upload);
      }
    }
    this.#notify();
  }

  #next() {
    while (this.#running < FILES_AT_ONCE && this.#queue.length > 0) {
      this.#running++;
      void this.#run(/** @type {Upload} */ (this.#queue.shift()));
    }
  }

  /** @param {Upload} upload */
  async #run(upload) {
    upload.state = 'sending';
    try {
      await this.#send(upload);
      upload.state = 'done';
      upload.sent = upload.file.size;
      this.dispatchEvent(new CustomEvent('stored', { detail: upload }));
    } catch (failure) {
      // The parts count against the quota, so they are kept only if the upload can continue.
      if (upload.id && (!this.all.has(upload) || (failure instanceof ServerError && !isRetryable(failure)))) {
        await interrupted.abandon(upload);
      }
      upload.state = failure instanceof Conflict ? 'exists' : 'failed';
      upload.problem = sentence(failure);
    }
    this.#running--;
    this.#next();
    this.#notify();
  }

  /** @param {Upload} upload */
  async #send(upload) {
    const { file, bucket, key, stop } = upload;
    const inParts = file.size > PART_BYTES;
    upload.id ??= inParts ? (await interrupted.list()).find((each) => each.bucket === bucket && each.key === key)?.id : undefined;
    const check = () => withRetry(() => isAlreadyStored(upload), stop.signal);
    if ((upload.conflict || file.size >= CHECK_FIRST_BYTES || (await upload.suspended)) && (await check())) {
      return;
    }
    try {
      await (inParts ? this.#inParts(upload) : this.#whole(upload));
    } catch (failure) {
      if (!(isConflict(failure) && (await check()))) {
        throw failure;
      }
    }
  }

  /** @param {Upload} upload */
  async #whole(upload) {
    const { file, bucket, key, stop } = upload;
    const headers = { ...typeOf(file), ...ifStill(upload.conflict?.etag), 'x-amz-checksum-crc32c': await checksum(file) };
    const send = () => s3('PUT', bucket, key, { headers, body: file, signal: stop.signal, onSent: this.#counter(upload) });
    await this.#requests.run(() => withRetry(send, stop.signal));
  }

  /** @param {Upload} upload */
  async #inParts(upload) {
    const { file, bucket, key, stop } = upload;
    const { signal } = stop;
    const target = { bucket, key, signal };
    const length = partBytes(file.size);
    const piece = (/** @type {number} */ number) => file.slice((number - 1) * length, number * length);
    const { id, parts } = await withRetry(() => begin(target, upload.id, typeOf(file)), signal);
    upload.id = id;
    const release = interrupted.remember(upload);
    try {
      const numbers = Array.from({ length: Math.ceil(file.size / length) }, (_, index) => index + 1);
      const done = numbers.map((number) =>
        this.#requests.run(async () => {
          signal.throwIfAborted();
          const body = piece(number);
          const sum = await checksum(body);
          const stored = parts.get(number);
          if (stored?.size === body.size && stored.checksum === sum) {
            this.#counter(upload)(body.size);
            return stored;
          }
          const query = { partNumber: number, uploadId: id };
          const headers = { 'x-amz-checksum-crc32c': sum };
          const send = () => s3('PUT', bucket, key, { query, headers, body, signal, onSent: this.#counter(upload) });
          const response = await withRetry(send, signal);
          return { number, size: body.size, etag: response.etag, checksum: sum };
        }),
      );
      const all = await Promise.all(done).catch((failure) => {
        stop.abort();
        throw failure;
      });
      await withRetry(() => complete(target, id, all, ifStill(upload.conflict?.etag)), signal);
      interrupted.forget(upload);
    } finally {
      release();
    }
  }

  /** Returns a progress callback for one request. A retried request counts from zero again. @param {Upload} upload */
  #counter(upload) {
    let before = 0;
    return (/** @type {number} */ sent) => {
      upload.sent += sent - before;
      before = sent;
      this.#notify();
    };
  }

  /** Fires a throttled "change" event. Rendering after every file would slow the page when thousands are uploaded. */
  #notify() {
    if (!this.#notifyPending) {
      this.#notifyPending = true;
      setTimeout(() => {
        this.#notifyPending = false;
        this.dispatchEvent(new Event('change'));
      }, NOTIFY_MILLIS);
    }
  }
}

/** The upload would replace data, and needs the user's decision. */
class Conflict extends Error {}

/**
 * Returns true if an identical object already exists under this key. Throws a {@link Conflict} if the upload would replace
 * other data than the user has accepted.
 * @param {Upload} upload
 */
async function isAlreadyStored(upload) {
  const { file, bucket, key, conflict: accepted } = upload;
  const { signal } = upload.stop;
  const known = await or(s3('HEAD', bucket, key, { headers: { 'x-amz-checksum-mode': 'ENABLED' }, signal }), undefined);
  const item = { key, etag: known?.etag ?? '', size: Number(known?.header('Content-Length')) };
  if (item.size === file.size && file.size <= PART_BYTES && known?.header('x-amz-checksum-crc32c') === (await checksum(file))) {
    return true;
  }
  const loss = await assess({ bucket, items: [item], kind: 'write' }, signal);
  const description = `${known ? 'An' : 'A deleted'} object with this name already exists. ${describe(loss, 'Replacing it')}`.trim();
  upload.conflict = known || destroyed(loss) ? { etag: item.etag, description, loss } : undefined;
  if (upload.conflict && (item.etag !== accepted?.etag || description !== accepted.description)) {
    throw new Conflict(accepted ? `${CHANGED}. ${description}` : description);
  }
  return false;
}

/** @param {File} file @returns {Record<string, string>} */
const typeOf = (file) => ({ 'Content-Type': file.type || 'application/octet-stream' });

export const uploads = new Uploads();
