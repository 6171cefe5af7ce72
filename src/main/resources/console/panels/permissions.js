import { html, nothing } from 'lit';
import { admin, me } from '../api.js';
import { note } from '../parts/blocks.js';
import { icon } from '../parts/icon.js';
import { oneOf, Panel } from '../parts/panel.js';
import { permissionsOf, readPolicy, withPermissions, writePolicy } from '../policies.js';

/** @typedef {import('../policies.js').Permissions} Permissions */

/** Edits common bucket permissions. Other statements in the policy are preserved. @extends {Panel<Permissions>} */
class PermissionsPanel extends Panel {
  heading = 'Permissions';
  description = 'The owner always has access, as do users whose own policies allow it. You can grant further access here.';
  /** @type {string[]} */
  users = [];

  async read() {
    const [policy, users] = await Promise.all([readPolicy(this.bucket), me().administrator ? admin('users').catch(() => null) : null]);
    this.users = users?.users.map((/** @type {{ name: string }} */ user) => user.name) ?? [];
    return permissionsOf(policy);
  }

  /** @param {Permissions} value */
  async write(value) {
    const named = { ...value, users: value.users.filter(({ user }) => user !== '') };
    // Read the policy again, because someone may have changed it since it was loaded.
    await writePolicy(this.bucket, withPermissions(await readPolicy(this.bucket), this.bucket, named));
  }

  /** @param {Permissions} value */
  form(value) {
    return html`<div role="radiogroup" aria-label="Anonymous access">
        ${oneOf(
          'everybody',
          value.everybody,
          [
            ['no', 'Private: credentials are required', ''],
            ['read', 'Public: anyone can read objects', 'Anyone who knows an object’s URL can download it without credentials.'],
            ['list', 'Public: anyone can read and list objects', 'Anyone can also see which objects exist.'],
          ],
          (chosen) => {
            this.value = { ...value, everybody: /** @type {Permissions["everybody"]} */ (chosen) };
          },
        )}
      </div>
      ${value.everybody === 'no' ? nothing : note('Anyone who can reach this server can download from this bucket.', 'warn')}
      ${value.users.map((_, at) => this.user(value, at))}
      <div><button type="button" class="button" @click=${() => {
        this.value = { ...value, users: [...value.users, { user: '', level: /** @type {const} */ ('read') }] };
      }}>${icon('plus')}Add user</button></div>`;
  }

  /** @param {Permissions} value @param {number} at */
  user(value, at) {
    const { user, level } = value.users[at];
    /** @param {{ user?: string, level?: import('../policies.js').Level }} more */
    const change = (more) => {
      this.value = { ...value, users: value.users.map((each, index) => (index === at ? { ...each, ...more } : each)) };
    };
    return html`<div class="pair">
      <input aria-label="User ${at + 1}" placeholder="User name" list="users-${this.bucket}" .value=${user} @input=${(
        /** @type {any} */ event,
      ) => change({ user: event.target.value.trim() })} />
      <select aria-label="Permissions of user ${at + 1}" @change=${(/** @type {any} */ event) => change({ level: event.target.value })}>
        <option value="read" ?selected=${level === 'read'}>Read</option>
        <option value="write" ?selected=${level === 'write'}>Read and write</option>
      </select>
      <button type="button" class="button quiet only" aria-label="Remove user ${at + 1}" @click=${() => {
        this.value = { ...value, users: value.users.filter((__, index) => index !== at) };
      }}>${icon('close')}</button>
      <datalist id="users-${this.bucket}">${this.users.map((name) => html`<option value=${name}></option>`)}</datalist>
    </div>`;
  }
}
customElements.define('flare-panel-permissions', PermissionsPanel);

export const feature = 'policies';

/** @param {string} bucket @param {number} turn */
export const show = (bucket, turn) => html`<flare-panel-permissions .bucket=${bucket} .turn=${turn}></flare-panel-permissions>`;
