/** Client for the admin API of bucket history. */
import { admin } from './api.js';

/** @typedef {number | string} Point a string if it is too large for a number, so never convert it */

/**
 * @typedef {object} History
 * @property {string} bucket
 * @property {number} id distinguishes buckets that had the same name
 * @property {number} keepSeconds 0 if history is off, and is listed only for its jobs or its cleanup
 * @property {number} [maxBytes]
 * @property {number} bytes
 * @property {number} records
 * @property {string} oldest the earliest time that can be restored
 * @property {string} [deleted] the time when the bucket was deleted
 * @property {string} [warning]
 */

/**
 * @typedef {object} Change a group of changes of the same kind, source and author
 * @property {string} change
 * @property {string} source
 * @property {string} [user]
 * @property {string} [accessKey]
 * @property {number} count
 * @property {number} bytes
 * @property {string} key the common prefix if the group has several changes
 * @property {string} first
 * @property {string} last
 * @property {Point} pointBefore
 * @property {boolean} incomplete true if the group may continue on the next page
 */

/** @typedef {Record<'recovered' | 'reverted' | 'deleted' | 'kept' | 'skipped' | 'rejected' | 'unencrypted' | 'restricted' | 'bytes', number>} Totals */

/**
 * @typedef {object} Preview
 * @property {Point} point
 * @property {boolean} recreatesBucket
 * @property {Totals} totals
 * @property {{ key: string, action: 'recover' | 'revert' | 'delete' | 'keep' | 'skip' | 'reject', size: number }[]} keys
 * @property {string[]} warnings
 */

/**
 * @typedef {object} Job
 * @property {Point} id also the point just before the job began
 * @property {'restore' | 'fork' | 'purge'} kind
 * @property {'running' | 'canceling' | 'done' | 'canceled'} state
 * @property {string} [prefix]
 * @property {string} [key]
 * @property {string} [user]
 * @property {string} [accessKey]
 * @property {string} [destination]
 * @property {string} started
 * @property {number} examined
 * @property {number} expected 0 if unknown
 * @property {Totals} totals
 * @property {{ key: string, reason: string }[]} problems
 */

/** @typedef {{ bucket: string, id?: number, prefix?: string, key?: string }} Scope a bucket, a prefix or a key */
/** @typedef {{ user?: string, 'access-key'?: string }} Author empty for the changes of all users */
/** @typedef {{ at?: string, point?: Point }} Moment empty for the present */
/** @typedef {Record<string, string | number | boolean | undefined>} Query absent and empty values are omitted */

/** @param {Query} query */
const encode = (query) =>
  new URLSearchParams(Object.entries(query).flatMap(([name, value]) => ((value ?? '') === '' ? [] : [[name, String(value)]])));

/** Lists histories, including those of deleted buckets. @param {AbortSignal} signal @param {string} [bucket] @returns {Promise<History[]>} */
export const listHistories = async (signal, bucket) => (await admin(`history?${encode({ bucket })}`, { signal })).histories;

/** @param {'changes' | 'preview' | 'jobs'} path @param {Query} query @param {AbortSignal} signal */
export const getHistory = (path, query, signal) => admin(`history/${path}?${encode(query)}`, { signal });

/** @param {'enable' | 'restore' | 'fork' | 'cancel'} path @param {Query} query */
export const postHistory = (path, query) => admin(`history/${path}?${encode(query)}`, { method: 'POST' });

/** Returns a phrase such as "by ann with the access key K", or an empty string. @param {string} [user] @param {string} [accessKey] */
export const describeAuthor = (user, accessKey) =>
  [user && `by ${user}`, accessKey && `with the access key ${accessKey}`].filter(Boolean).join(' ');

/** @param {Job} job */
export const isActive = (job) => job.state === 'running' || job.state === 'canceling';
