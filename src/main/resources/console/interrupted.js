/**
 * Remembers multipart uploads across a reload. A browser cannot reopen a file, so the page asks the user to select it again.
 * Only keys, sizes and upload ids are stored here; the uploaded parts are on the server.
 */
import { me } from './api.js';
import { s3 } from './s3.js';

/** @typedef {{ bucket: string, key: string, size: number, id?: string }} Known */

const name = () => `uploads-${me().cluster}-${me().accessKey}`;

/** @param {{ bucket: string, key: string }} upload */
const lock = ({ bucket, key }) => `flare-upload ${bucket}/${key}`;

/** @returns {Known[]} */
function stored() {
  return JSON.parse(localStorage.getItem(name()) ?? '[]');
}

/** @param {{ bucket: string, key: string }} upload @param {Known[]} more */
function put({ bucket, key }, more) {
  const others = stored().filter((each) => each.bucket !== bucket || each.key !== key);
  localStorage.setItem(name(), JSON.stringify([...others, ...more]));
}

export const interrupted = {
  /**
   * @param {import('./uploads.js').Upload} upload
   * @returns {() => void} a function to call when the upload has stopped
   */
  remember({ bucket, key, file, id }) {
    put({ bucket, key }, [{ bucket, key, size: file.size, id }]);
    let release = () => {};
    // Hold a Web Lock, so that other tabs can tell that this upload is still running.
    void navigator.locks?.request(lock({ bucket, key }), { ifAvailable: true }, () => {
      return new Promise((resolve) => {
        release = () => resolve(undefined);
      });
    });
    return () => release();
  },

  /** @param {{ bucket: string, key: string }} upload */
  forget(upload) {
    put(upload, []);
  },

  /** Aborts and forgets an upload, if it has started. @param {{ bucket: string, key: string, id?: string }} upload */
  async abandon({ bucket, key, id }) {
    put(
      { bucket, key },
      stored().filter((each) => each.bucket === bucket && each.key === key && each.id !== id),
    );
    // On failure, the server aborts the upload after a few days.
    await (id && s3('DELETE', bucket, key, { query: { uploadId: id } }).catch(() => {}));
  },

  /** Returns the remembered uploads that no tab is running. */
  async list() {
    const locks = await navigator.locks?.query();
    const held = new Set(locks?.held?.map((each) => each.name));
    return stored().filter((each) => !held.has(lock(each)));
  },
};
