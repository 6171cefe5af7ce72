import { html, nothing } from 'lit';
import { admin, me, send } from '../api.js';
import { note } from '../parts/blocks.js';
import { confirm } from '../parts/dialog.js';
import { icon } from '../parts/icon.js';
import { oneOf, Panel } from '../parts/panel.js';
import { grantOf, isSame, publicStatement, userStatement } from '../policies.js';

/**
 * @typedef {object} Permissions
 * @property {string} everybody the selected level of public access
 * @property {import('../policies.js').Grant[]} users
 * @property {any} policy the stored policy, with its statements in a list
 * @property {{ level: string, reasons: string[], notes: string[], statements: number[] }} verdict the server's verdict on public access
 */

/** @type {[string, string, string][]} */
const LEVELS = [
  ['PRIVATE', 'Private: credentials are required', ''],
  ['READ', 'Public: anyone can read objects', 'Anyone who knows an object’s URL can download it without credentials.'],
  ['LIST', 'Public: anyone can read and list objects', 'Anyone can also see which objects exist.'],
  ['OTHER', 'Public in another way', ''],
];

/** Returns the statements that the selected level replaces. @param {Permissions} value @returns {any[]} */
const replaced = ({ everybody, policy, verdict }) =>
  everybody === verdict.level ? [] : verdict.statements.map((position) => policy.Statement[position - 1]);

/** Edits common bucket permissions. Other statements in the policy are preserved. @extends {Panel<Permissions>} */
export class PermissionsPanel extends Panel {
  subresource = 'policy';
  heading = 'Permissions';
  description = 'Users have access if their own policies allow it. You can grant further access here.';
  /** @type {string[]} */
  users = [];

  /** @param {unknown} _root @param {string} text */
  async parse(_root, text) {
    const verdict = await (await send(`public-access?${new URLSearchParams({ bucket: this.bucket })}`)).json();
    const listed = me().administrator ? await admin('users').catch(() => null) : null;
    this.users = listed?.users.map((/** @type {{ name: string }} */ user) => user.name) ?? [];
    const policy = text ? JSON.parse(text) : { Version: '2012-10-17', Statement: [] };
    const Statement = [policy.Statement].flat();
    const users = Statement.flatMap((statement) => grantOf(this.bucket, statement) ?? []);
    return { everybody: verdict.level, users, policy: { ...policy, Statement }, verdict };
  }

  /** @param {Permissions} value */
  async confirmSave(value) {
    const custom = replaced(value).filter((each) => ![true, false].some((lists) => isSame(each, publicStatement(this.bucket, lists))));
    const description = html`These public statements are removed from the bucket policy: <code>${JSON.stringify(custom, null, 1)}</code>`;
    const question = { heading: 'Remove the public statements?', description, action: 'Remove', dangerous: true };
    return custom.length === 0 || (await confirm(question)) === true;
  }

  /** @param {Permissions} value */
  serialize(value) {
    const { bucket } = this;
    const { everybody, users, policy, verdict } = value;
    const Statement = [
      ...policy.Statement.filter((/** @type {any} */ each) => !replaced(value).includes(each) && !grantOf(bucket, each)),
      ...([verdict.level, 'PRIVATE'].includes(everybody) ? [] : [publicStatement(bucket, everybody === 'LIST')]),
      ...users.filter(({ user }) => user !== '').map((grant) => userStatement(bucket, grant)),
    ];
    return Statement.length === 0 ? '' : JSON.stringify({ ...policy, Statement }, null, 2);
  }

  /** @param {Permissions} saved */
  outcome({ everybody }) {
    const isPrivate = this.stored?.everybody === 'PRIVATE';
    return isPrivate === (everybody === 'PRIVATE') ? 'saved' : `saved, but the bucket is still ${isPrivate ? 'private' : 'public'}`;
  }

  /** @param {Permissions} value */
  form(value) {
    const { level, reasons, notes } = value.verdict;
    return html`${me().login === 'open' ? note('This server requires no credentials, so anyone who can reach it has full access.', 'warn') : nothing}
      <div role="radiogroup" aria-label="Anonymous access">
        ${oneOf('everybody', value.everybody, level === 'OTHER' ? LEVELS : LEVELS.slice(0, -1), (everybody) => this.edit({ everybody }))}
      </div>
      ${reasons.length > 0 ? note(`This bucket is public. ${reasons.join(' ')}`, 'warn') : nothing}
      ${notes.map((each) => html`<p class="hint">${each}</p>`)}
      ${value.users.map((_, at) => this.user(value, at))}
      <div><button type="button" class="button" @click=${() => this.edit({ users: [...value.users, { user: '', level: 'read' }] })}>${icon('plus')}Add user</button></div>`;
  }

  /** @param {Permissions} value @param {number} at */
  user(value, at) {
    const { user, level } = value.users[at];
    /** @param {{ user?: string, level?: import('../policies.js').Level }} more */
    const change = (more) => this.edit({ users: value.users.map((each, index) => (index === at ? { ...each, ...more } : each)) });
    return html`<div class="pair">
      <input aria-label="User ${at + 1}" placeholder="User name" list="users-${this.bucket}" .value=${user} @input=${(
        /** @type {any} */ event,
      ) => change({ user: event.target.value.trim() })} />
      <select aria-label="Permissions of user ${at + 1}" @change=${(/** @type {any} */ event) => change({ level: event.target.value })}>
        <option value="read" ?selected=${level === 'read'}>Read</option>
        <option value="write" ?selected=${level === 'write'}>Read and write</option>
      </select>
      <button type="button" class="button quiet only" aria-label="Remove user ${at + 1}" @click=${() => this.edit({ users: value.users.filter((__, index) => index !== at) })}>${icon('close')}</button>
      <datalist id="users-${this.bucket}">${this.users.map((name) => html`<option value=${name}></option>`)}</datalist>
    </div>`;
  }
}
customElements.define('flare-panel-permissions', PermissionsPanel);
