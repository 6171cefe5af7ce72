/** Lists users, groups and named policies through the admin API. */
import { admin, adminList } from './api.js';

/**
 * @typedef {object} Key
 * @property {string} accessKey
 * @property {boolean} enabled
 * @property {string} created
 * @property {string | null} name
 * @property {string | null} expires
 * @property {boolean} expired
 * @property {boolean} limited
 */

/** @typedef {{ provider: string, claims: Record<string, string> }} TrustRule */

/**
 * @typedef {object} User
 * @property {string} name
 * @property {string} id
 * @property {string | null} displayName
 * @property {string | null} email
 * @property {boolean} enabled
 * @property {string} created
 * @property {Key[]} keys
 * @property {string[]} policies the inline policies
 * @property {string[]} attachedPolicies
 * @property {string[]} groups
 * @property {TrustRule[]} trust
 * @property {string | null} provider the identity provider through which the user logs in
 * @property {string} [ldapDn]
 * @property {string} [suspension] the reason why the directory's account gives no access
 */

/** A group. In a list, it has no members. @typedef {{ name: string, policies: string[], members: string[], ldapDn?: string }} Group */

/**
 * @typedef {object} NamedPolicy in a list, it has no document, users or groups
 * @property {string} name
 * @property {boolean} builtin
 * @property {string | null} updated
 * @property {string} document
 * @property {string[]} users
 * @property {string[]} groups
 * @property {string[]} [warnings]
 */

/** The built-in policies that give access to buckets: name, label and description. @type {[string, string, string][]} */
export const BUILTIN = [
  ['owner', 'Own buckets', 'Can create buckets and has full access to them.'],
  ['readonly', 'Read all buckets', 'Can list and download all objects.'],
  ['writeonly', 'Write to all buckets', 'Can upload but not list or download. Useful for backup clients.'],
  ['readwrite', 'Read and write all buckets', 'Has full access to all buckets.'],
  ['admin', 'Administrator', 'Has full access to all buckets, and can manage nodes, users and settings.'],
];

/** The built-in policy that every new user has. */
export const OWN_KEYS = 'own-keys';

/** Describes a built-in policy, or returns an empty string. @param {string} policy */
export const describePolicy = (policy) =>
  policy === OWN_KEYS ? 'Can create and delete their own access keys.' : (BUILTIN.find(([name]) => name === policy)?.[2] ?? '');

/** Joins names into a path of the admin API. @param {string[]} segments */
export const pathOf = (...segments) => segments.map(encodeURIComponent).join('/');

/** @param {AbortSignal} [signal] @returns {Promise<User[]>} */
export const allUsers = (signal) => adminList('users?', 'users', signal);

/** @param {AbortSignal} [signal] @returns {Promise<Group[]>} */
export const allGroups = async (signal) => (await admin('groups', { signal })).groups;

/** @param {AbortSignal} [signal] @returns {Promise<NamedPolicy[]>} */
export const allPolicies = async (signal) => (await admin('policies', { signal })).policies;
