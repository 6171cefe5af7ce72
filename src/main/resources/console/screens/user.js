import { html, nothing } from 'lit';
import { admin } from '../api.js';
import { date } from '../format.js';
import { badge, crumbs, empty, errorNote, heading, note, waiting } from '../parts/blocks.js';
import { confirm, Dialog } from '../parts/dialog.js';
import { icon } from '../parts/icon.js';
import { menuButton } from '../parts/menu.js';
import { Part } from '../parts/part.js';
import { toast } from '../parts/toast.js';
import { BUILTIN, SecretDialog } from '../parts/user-dialogs.js';
import { bucketPolicy, pretty } from '../policies.js';
import { go, link } from '../routes.js';
import { policyName } from './users.js';

/** @typedef {import('../users.js').User} User */

/** Shows one user: access keys, permissions, and actions to disable or delete the user. */
class UserScreen extends Part {
  static properties = { route: { attribute: false }, user: { state: true }, warnings: { state: true }, failure: { state: true } };

  /** @type {import('../routes.js').Route} */
  route = { screen: 'user', name: '', path: '', query: {} };
  /** @type {User | undefined} */
  user = undefined;
  /** Warnings about the policy that was saved last. @type {string[]} */
  warnings = [];
  /** @type {unknown} */
  failure = undefined;

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('route')) {
      document.title = `${this.route.name} – Flare`;
      void this.request('GET', '');
    }
  }

  /**
   * Sends an admin request for this user, and shows the updated user.
   * @param {string} method
   * @param {string} path
   * @param {string} [text]
   */
  async request(method, path, text) {
    this.warnings = [];
    try {
      const response = await admin(`users/${encodeURIComponent(this.route.name)}${path}`, { method, text });
      this.user = response;
      this.failure = undefined;
    } catch (failure) {
      this.failure = failure;
    }
  }

  /** @param {boolean} enabled */
  async enable(enabled) {
    await this.request('PUT', enabled ? '/enable' : '/disable');
    toast(enabled ? 'The user is enabled.' : 'The user is disabled.');
  }

  async delete() {
    const { name } = this.route;
    const done = await confirm({
      heading: `Delete the user ${name}?`,
      description: 'All access keys stop working immediately. The user’s buckets and objects are kept.',
      action: 'Delete user',
      dangerous: true,
      onAction: () => admin(`users/${encodeURIComponent(name)}`, { method: 'DELETE' }),
    });
    if (done) {
      toast(`${name} deleted.`);
      go(link('users'));
    }
  }

  async newKey() {
    try {
      const issued = await admin(`users/${encodeURIComponent(this.route.name)}/keys`, { method: 'POST', json: {} });
      await new SecretDialog().ask({ issued });
      await this.request('GET', '');
    } catch (failure) {
      this.failure = failure;
    }
  }

  /** @param {string} key */
  async removeKey(key) {
    await confirm({
      heading: `Delete the key ${key}?`,
      description: 'Clients that use this key lose access immediately. To test the effect first, disable the key instead.',
      action: 'Delete key',
      dangerous: true,
      onAction: () => admin(`users/${encodeURIComponent(this.route.name)}/keys/${encodeURIComponent(key)}`, { method: 'DELETE' }),
    });
    await this.request('GET', '');
  }

  /** @param {string} policy empty to add a policy */
  async edit(policy) {
    const warnings = await new PolicyDialog().ask({ user: this.route.name, policy });
    if (warnings) {
      await this.request('GET', '');
      this.warnings = warnings;
    }
  }

  render() {
    const { user } = this;
    const steps = [{ name: 'Users', href: link('users') }];
    const actions = user
      ? html`<button class="button" @click=${() => this.enable(!user.enabled)}>${user.enabled ? 'Disable' : 'Enable'}</button>
          <button class="button" @click=${this.delete}>${icon('trash')}Delete</button>`
      : nothing;
    return html`${heading(crumbs(steps, this.route.name), actions)}
      <div class="stack panels">
        ${errorNote(this.failure)} ${user && !user.enabled ? note('This user is disabled. None of the access keys work.', 'bad') : nothing}
        ${this.warnings.map((warning) => note(`The policy was saved with a warning: ${warning}.`, 'warn'))}
        ${user ? html`${this.keys(user)} ${this.permissions(user)} ${this.about(user)}` : this.failure ? nothing : html`<div class="card pad">${waiting(4)}</div>`}
      </div>`;
  }

  /** @param {User} user */
  keys(user) {
    /** @param {User["keys"][0]} key @returns {import('../parts/menu.js').Choice[]} */
    const choices = (key) => [
      {
        label: key.enabled ? 'Disable' : 'Enable',
        icon: key.enabled ? 'close' : 'check',
        onAction: () => void this.request('PUT', `/keys/${encodeURIComponent(key.accessKey)}/${key.enabled ? 'disable' : 'enable'}`),
      },
      { label: 'Delete', icon: 'trash', dangerous: true, onAction: () => void this.removeKey(key.accessKey) },
    ];
    return html`<section class="card" aria-label="Keys">
      <header><h2>Keys</h2><button class="button" @click=${this.newKey}>${icon('plus')}New key</button></header>
      ${
        user.keys.length === 0
          ? empty('key', 'No keys', 'Without a key this user can’t log in.')
          : html`<table>
              <thead><tr><th>Access key</th><th>State</th><th class="extra">Created</th><th><span class="sr-only">Actions</span></th></tr></thead>
              <tbody>${user.keys.map(
                (key) => html`<tr>
                  <th scope="row"><code>${key.accessKey}</code></th>
                  <td>${key.enabled ? badge('Enabled', 'good') : badge('Disabled', 'bad')}</td>
                  <td class="extra muted">${date(key.created)}</td>
                  <td class="number">${menuButton(`More for the key ${key.accessKey}`, () => choices(key))}</td>
                </tr>`,
              )}</tbody>
            </table>`
      }
    </section>`;
  }

  /** @param {User} user */
  permissions(user) {
    const description = (/** @type {string} */ policy) => BUILTIN.find(([name]) => name === policy)?.[2] ?? 'Custom policy.';
    return html`<section class="card" aria-label="Permissions">
      <header><h2>Permissions</h2><button class="button" @click=${() => this.edit('')}>${icon('plus')}Add</button></header>
      ${
        user.policies.length === 0
          ? empty('key', 'No permissions', 'This user has only the access that bucket policies and ACLs grant.')
          : html`<table><thead class="sr-only"><tr><th>Policy</th><th>Actions</th></tr></thead><tbody>${user.policies.map(
              (policy) => html`<tr>
                <th scope="row">${policyName(policy)}<br /><span class="small muted">${description(policy)}</span></th>
                <td class="number">
                  <button class="button quiet" aria-label="Edit ${policyName(policy)}" @click=${() => this.edit(policy)}>Edit</button>
                  <button class="button quiet" aria-label="Remove ${policyName(policy)}" @click=${() => this.request('DELETE', `/policies/${encodeURIComponent(policy)}`)}>Remove</button>
                </td>
              </tr>`,
            )}</tbody></table>`
      }
    </section>`;
  }

  /** @param {User} user */
  about(user) {
    const row = (/** @type {string} */ name, /** @type {unknown} */ value) => (value ? html`<dt>${name}</dt><dd>${value}</dd>` : nothing);
    return html`<section class="card" aria-label="About">
      <header><h2>About</h2></header>
      <div class="card-body"><dl class="facts">
        ${row('Full name', user.displayName)} ${row('E-mail', user.email)} ${row('Created', date(user.created))}
        ${row('Canonical ID', html`<code>${user.id}</code>`)}
      </dl></div>
    </section>`;
  }
}
customElements.define('flare-user', UserScreen);

/** Adds or edits a policy. Resolves with the server's warnings. @extends {Dialog<string[]>} */
class PolicyDialog extends Dialog {
  /** @type {import('lit').PropertyDeclarations} */
  static properties = { name: { state: true }, text: { state: true } };

  wide = true;
  user = '';
  policy = '';
  name = '';
  text = '';

  connectedCallback() {
    super.connectedCallback();
    this.heading = this.policy ? `Policy: ${policyName(this.policy)}` : `Permissions for ${this.user}`;
    this.name = this.policy || 'readonly';
    if (this.policy) {
      void admin(this.path).then((document) => {
        this.text = pretty(JSON.stringify(document));
      });
    }
  }

  get path() {
    return `users/${encodeURIComponent(this.user)}/policies/${encodeURIComponent(this.name)}`;
  }

  get builtin() {
    return !this.policy && BUILTIN.some(([name]) => name === this.name);
  }

  get ready() {
    return this.name !== '' && (this.builtin || this.text !== '');
  }

  content() {
    return html`${this.policy ? nothing : this.choice()}
      ${
        this.builtin
          ? nothing
          : html`<label class="field"><span>Policy, as JSON</span>
              <textarea rows="16" spellcheck="false" .value=${this.text} @input=${(/** @type {any} */ event) => {
                this.text = event.target.value;
              }}></textarea></label>`
      }`;
  }

  choice() {
    const own = !this.builtin;
    return html`<label class="field"><span>Permissions</span>
        <select @change=${(/** @type {any} */ event) => {
          this.name = event.target.value;
          this.text = this.name === '' ? bucketPolicy('BUCKET', 'write') : '';
        }}>
          ${BUILTIN.map(([name, label, description]) => html`<option value=${name} ?selected=${name === this.name}>${label}: ${description}</option>`)}
          <option value="">Custom policy (JSON)</option>
        </select></label>
      ${
        own
          ? html`<label class="field"><span>Policy name</span><input spellcheck="false" @change=${(/** @type {any} */ event) => {
              this.name = event.target.value.trim();
            }} /></label>`
          : nothing
      }`;
  }

  async act() {
    const saved = await admin(this.path, { method: 'PUT', text: this.builtin ? '' : this.text });
    return saved.warnings ?? [];
  }
}
customElements.define('flare-user-policy', PolicyDialog);
