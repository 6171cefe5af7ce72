// Test data that is the same in every run. STORM_SEED selects other data.
import { createHash } from 'node:crypto';

const SEED = process.env.STORM_SEED ?? '1';
let calls = 0;

/** Returns pseudorandom bytes that differ from those of earlier calls. @param {number} length */
export function seededBytes(length) {
  return createHash('shake256', { outputLength: length }).update(`${SEED}/${calls++}`).digest();
}
