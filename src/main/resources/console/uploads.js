/** The upload queue. Uploads continue while the user navigates within the console. */
import { ServerError } from './api.js';
import { checksum } from './checksums.js';
import { sentence } from './format.js';
import { interrupted } from './interrupted.js';
import { abandon, begin, complete, PART_BYTES, partBytes } from './multipart.js';
import { Semaphore, withRetry } from './retry.js';
import { s3 } from './s3.js';

/**
 * @typedef {object} Upload
 * @property {File} file
 * @property {string} bucket
 * @property {string} key
 * @property {"waiting" | "sending" | "done" | "exists" | "failed"} state "exists" means that a different object has this key
 * @property {number} sent the number of bytes sent so far
 * @property {string} problem
 * @property {boolean} replace true to overwrite an existing object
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

  /**
   * @param {string} bucket
   * @param {{ file: File, key: string }[]} files
   * @param {boolean} [replace]
   */
  add(bucket, files, replace = false) {
    for (const { file, key } of files) {
      this.#begin({ file, bucket, key, state: 'waiting', sent: 0, problem: '', replace, stop: new AbortController() });
    }
  }

  /** @param {Upload} upload */
  #begin(upload) {
    this.all.add(upload);
    this.#queue.push(upload);
    this.#next();
    this.#notify();
  }

  /** Retries an upload after a failure, or after the user has allowed overwriting. @param {Upload} upload @param {boolean} replace */
  again(upload, replace) {
    this.#begin(Object.assign(upload, { state: 'waiting', sent: 0, problem: '', replace, stop: new AbortController() }));
  }

  /** Cancels the upload if it is running, and removes it from the list. @param {Upload} upload */
  drop(upload) {
    upload.stop.abort();
    this.all.delete(upload);
    this.#queue = this.#queue.filter((each) => each !== upload);
    if (upload.state !== 'done' && upload.file.size > PART_BYTES) {
      void abandon(upload.bucket, upload.key).catch(() => {}); // on failure, the server aborts the upload after a few days
      interrupted.forget(upload);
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
      const checksFirst = !upload.replace && upload.file.size >= CHECK_FIRST_BYTES;
      if (!(checksFirst && (await isAlreadyStored(upload)))) {
        await (upload.file.size > PART_BYTES ? this.#inParts(upload) : this.#whole(upload));
      }
      upload.state = 'done';
      upload.sent = upload.file.size;
      this.dispatchEvent(new CustomEvent('stored', { detail: upload }));
    } catch (failure) {
      const exists = failure instanceof ServerError && failure.status === 412;
      upload.state = exists ? 'exists' : 'failed';
      upload.problem = exists ? 'An object with this name already exists.' : sentence(failure);
    }
    this.#running--;
    this.#next();
    this.#notify();
  }

  /** @param {Upload} upload */
  async #whole(upload) {
    const { file, bucket, key, stop } = upload;
    const headers = { ...typeOf(file), ...conditions(upload), 'x-amz-checksum-crc32c': await checksum(file) };
    const send = () => s3('PUT', bucket, key, { headers, body: file, signal: stop.signal, onSent: this.#counter(upload) });
    try {
      await this.#requests.run(() => withRetry(send, stop.signal));
    } catch (failure) {
      const taken = failure instanceof ServerError && failure.status === 412;
      if (!(taken && (await isAlreadyStored(upload)))) {
        throw failure;
      }
    }
  }

  /** @param {Upload} upload */
  async #inParts(upload) {
    const { file, bucket, key, stop } = upload;
    const { signal } = stop;
    const target = { bucket, key, signal };
    const length = partBytes(file.size);
    const piece = (/** @type {number} */ number) => file.slice((number - 1) * length, number * length);
    const release = interrupted.remember(upload);
    try {
      const { id, parts } = await withRetry(() => begin(target, piece, typeOf(file)), signal);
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
          return { number, size: body.size, etag: response.header('ETag'), checksum: sum };
        }),
      );
      const all = await Promise.all(done).catch((failure) => {
        stop.abort();
        throw failure;
      });
      await withRetry(() => complete(target, id, all, conditions(upload)), signal);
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

/**
 * Returns true if an identical object already exists under this key. Throws a 412 error if a different object exists.
 * @param {Upload} upload
 */
async function isAlreadyStored({ file, bucket, key, stop: { signal } }) {
  const headers = { 'x-amz-checksum-mode': 'ENABLED' };
  const known = await withRetry(() => s3('HEAD', bucket, key, { headers, signal }), signal).catch((failure) => {
    if (failure instanceof ServerError && failure.status === 404) {
      return null;
    }
    throw failure;
  });
  if (known === null) {
    return false;
  }
  const same = Number(known.header('Content-Length')) === file.size && file.size <= PART_BYTES;
  if (same && known.header('x-amz-checksum-crc32c') === (await checksum(file))) {
    return true;
  }
  throw new ServerError(412, 'exists');
}

/** @param {File} file @returns {Record<string, string>} */
const typeOf = (file) => ({ 'Content-Type': file.type || 'application/octet-stream' });

/** @param {Upload} upload @returns {Record<string, string>} */
const conditions = (upload) => (upload.replace ? {} : { 'If-None-Match': '*' });

export const uploads = new Uploads();
