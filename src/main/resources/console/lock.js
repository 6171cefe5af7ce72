/** The retention and the legal hold of an object version. */
import { ServerError } from './api.js';
import { putXml } from './metadata.js';
import { s3, text } from './s3.js';

/** @typedef {{ bucket: string, key: string, version: string | undefined }} Target */

/**
 * @typedef {object} Retention
 * @property {"" | "GOVERNANCE" | "COMPLIANCE"} mode empty if there is no retention
 * @property {string} until an ISO 8601 time; empty if there is no retention
 */

/**
 * The lock settings of a version. A field is undefined if the user lacks permission to read it.
 * @typedef {{ retention: Retention | undefined, hold: boolean | undefined }} Lock
 */

/**
 * Reads the retention and the legal hold. Returns null if Object Lock is disabled or the user is not allowed to read either.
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
 * Reads the retention or the legal hold as XML. Returns null if it is not set, and undefined if Object Lock is disabled or
 * access is denied.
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
 * Returns true if an active retention would be removed, shortened or switched to another mode. This requires a governance bypass.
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
