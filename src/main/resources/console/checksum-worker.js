/** Web worker that computes checksums of file slices, so that the page stays responsive. */
import { crc32c, encoded } from './crc32c.js';

const STEP_BYTES = 4 * 1024 * 1024;

/** @param {Blob} piece */
async function sum(piece) {
  let sofar = 0;
  for (let at = 0; at < piece.size; at += STEP_BYTES) {
    const bytes = await piece.slice(at, at + STEP_BYTES).arrayBuffer();
    sofar = crc32c(new Uint8Array(bytes), sofar);
  }
  return encoded(sofar);
}

self.onmessage = async ({ data: { id, piece } }) => {
  try {
    self.postMessage({ id, checksum: await sum(piece) });
  } catch {
    self.postMessage({ id, error: 'This file can no longer be read. Was it changed or moved?' });
  }
};
