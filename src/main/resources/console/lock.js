/** The retention and the legal hold of an object version. */
import { ServerError } from './api.js';
import { putXml } from './metadata.js';
import { s3, text } from './s3.js';

/** @typedef {{ bucket: string, key: string, version: string | undefined }} Target */

/**
 * @typedef {object} Retention
 * @property {"" | "GOVERNANCE" | "COMPLIANCE"} mode empty: no retention
 * @property {string} until an ISO 8601 time; empty without a mode
 */

/**
 * A part is undefined if the user lacks the permission to read it.
 * @typedef {{ retention: Retention | undefined, hold: boolean | undefined }} Lock
 */

/**
 * Returns null if the bucket has no object lock, or if the user may read neither part.
 * @param {Target} target
 * @returns {Promise<Lock | null>}
 */
export async function readLock(target) {
  const [retention, hold] = await Promise.all([readPart(target, 'retention'), readPart(target, 'legal-hold')]);
  if (retention === undefined && hold === undefined) {
    return null;
  }
  const mode = /** @type {Retention["mode"]} */ (text(retention, 'Mode'));
  return {
    retention: retention === undefined ? undefined : { mode, until: text(retention, 'RetainUntilDate') },
    hold: hold === undefined ? undefined : text(hold, 'Status') === 'ON',
  };
}

/**
 * Returns the document, null if nothing is set, or undefined if it is not available.
 * @param {Target} target
 * @param {string} part
 */
async function readPart({ bucket, key, version }, part) {
  try {
    return (await s3('GET', bucket, key, { query: { [part]: '', versionId: version } })).xml?.documentElement ?? null;
  } catch (failure) {
    const code = failure instanceof ServerError ? failure.code : '';
    if (code === 'NoSuchObjectLockConfiguration') {
      return null;
    }
    if (code === 'InvalidRequest' || code === 'AccessDenied') {
      return undefined;
    }
    throw failure;
  }
}

/** @param {Retention} retention */
export const isActive = ({ mode, until }) => mode !== '' && Date.parse(until) > Date.now();

/**
 * Returns true if the change ends, shortens or changes the mode of an active retention. S3 allows that only with a governance bypass.
 * @param {Retention} stored
 * @param {Retention} wanted
 */
export const needsBypass = (stored, wanted) =>
  isActive(stored) && (wanted.mode !== stored.mode || Date.parse(wanted.until) < Date.parse(stored.until));

/** @param {Target} target @param {Retention} retention @param {boolean} bypass */
export async function setRetention({ bucket, key, version }, { mode, until }, bypass) {
  const body = `<Retention>${mode ? `<Mode>${mode}</Mode><RetainUntilDate>${until}</RetainUntilDate>` : ''}</Retention>`;
  await putXml(bucket, key, 'retention', body, { version, headers: bypass ? { 'x-amz-bypass-governance-retention': 'true' } : {} });
}

/** @param {Target} target @param {boolean} on */
export async function setLegalHold({ bucket, key, version }, on) {
  await putXml(bucket, key, 'legal-hold', `<LegalHold><Status>${on ? 'ON' : 'OFF'}</Status></LegalHold>`, { version });
}
