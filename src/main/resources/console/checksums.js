/** Computes checksums of file slices in a web worker. */

/** Trusted Types policy that allows only the checksum worker's URL. */
const trustedTypes = /** @type {any} */ (globalThis).trustedTypes;
const policy = trustedTypes?.createPolicy('flare-worker', {
  createScriptURL: (/** @type {string} */ url) => {
    if (url !== WORKER) {
      throw new TypeError(`${url} is not a console worker`);
    }
    return url;
  },
});
const WORKER = new URL('checksum-worker.js', import.meta.url).href;

/** @type {Worker | undefined} */
let worker;
let last = 0;
/** @type {Map<number, { resolve: (checksum: string) => void, reject: (failure: Error) => void }>} */
const waiting = new Map();

function startWorker() {
  const created = new Worker(policy ? policy.createScriptURL(WORKER) : WORKER, { type: 'module' });
  created.onmessage = ({ data: { id, checksum, error } }) => {
    const pending = waiting.get(id);
    waiting.delete(id);
    if (error) {
      pending?.reject(new Error(error));
    } else {
      pending?.resolve(checksum);
    }
  };
  return created;
}

/**
 * Returns the CRC-32C of the bytes, encoded for the S3 checksum header.
 * @param {Blob} piece
 * @returns {Promise<string>}
 */
export function checksum(piece) {
  worker ??= startWorker();
  const id = ++last;
  worker.postMessage({ id, piece });
  return new Promise((resolve, reject) => waiting.set(id, { resolve, reject }));
}
