/** Lists users through the admin API. */
import { admin } from './api.js';

/**
 * @typedef {object} User
 * @property {string} name
 * @property {string} id
 * @property {string | null} displayName
 * @property {string | null} email
 * @property {boolean} enabled
 * @property {string} created
 * @property {{ accessKey: string, enabled: boolean, created: string }[]} keys
 * @property {string[]} policies
 */

/** @param {AbortSignal} signal @returns {Promise<User[]>} */
export async function allUsers(signal) {
  const all = [];
  for (let after = ''; ; ) {
    const page = await admin(`users?after=${encodeURIComponent(after)}`, { signal });
    all.push(...page.users);
    if (page.next === null) {
      return all;
    }
    after = page.next;
  }
}
