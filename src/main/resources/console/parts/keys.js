/** The table of a user's access keys, for administrators and for the user's own keys. */
import { html, nothing } from 'lit';
import { me, send } from '../api.js';
import { date, sentence } from '../format.js';
import { pretty } from '../policies.js';
import { badge, empty } from './blocks.js';
import { copied } from './copy.js';
import { confirm, Dialog } from './dialog.js';
import { addButton } from './identity.js';
import { NewKeyDialog } from './key-dialog.js';
import { keyedList } from './keyed-list.js';
import { menuButton } from './menu.js';
import { Part } from './part.js';
import { toast } from './toast.js';
import { SecretDialog } from './user-dialogs.js';

/** @import { Key } from '../users.js' */

/** Fires "changed" after a key was created, changed or deleted. */
class Keys extends Part {
  static properties = Part.reactive('keys', 'path', 'mayDisable', 'mustExpire');

  /** @type {Key[]} */
  keys = [];
  /** The path of the keys, relative to the page. */
  path = '';
  mayDisable = false;
  /** True for a user from OpenID Connect. */
  mustExpire = false;
  /** The key with which the current user has logged in. */
  inUse = '';

  changed() {
    this.dispatchEvent(new Event('changed', { bubbles: true }));
  }

  /** @param {Key} key */
  pathTo(key) {
    return `${this.path}/${encodeURIComponent(key.accessKey)}`;
  }

  async create() {
    const issued = await new NewKeyDialog().ask({ path: this.path, mustExpire: this.mustExpire });
    if (issued) {
      this.changed();
      await new SecretDialog().ask({ issued });
    }
  }

  /** @param {Key} key */
  async toggle(key) {
    await send(`${this.pathTo(key)}/${key.enabled ? 'disable' : 'enable'}`, { method: 'PUT' });
    this.changed();
  }

  /** @param {Key} key */
  async showLimit(key) {
    const { limit } = await (await send(this.pathTo(key))).json();
    await new LimitDialog().ask({ heading: `Limit of ${key.name ?? key.accessKey}`, limit: limit ?? '' });
  }

  /** @param {Key} key */
  async delete(key) {
    const advice = this.mayDisable ? ' To test the effect first, disable the key instead.' : '';
    const warning = key.accessKey === this.inUse ? ' You logged in with this key, so you will be logged out.' : advice;
    const done = await confirm({
      heading: `Delete the key ${key.accessKey}?`,
      description: `Clients that use this key lose access immediately.${warning}`,
      action: 'Delete key',
      dangerous: true,
      onAction: () => send(this.pathTo(key), { method: 'DELETE' }),
    });
    if (done) {
      this.changed();
    }
  }

  /** @param {Key} key @returns {import('./menu.js').Choice[]} */
  choices(key) {
    const report = (/** @type {unknown} */ failure) => toast(sentence(failure));
    /** @type {import('./menu.js').Choice[]} */
    const choices = [];
    if (key.limited) {
      choices.push({ label: 'Show limit', icon: 'policy', onAction: () => void this.showLimit(key).catch(report) });
    }
    if (me().viewOnly) {
      return choices;
    }
    if (this.mayDisable) {
      const label = key.enabled ? 'Disable' : 'Enable';
      choices.push({ label, icon: key.enabled ? 'close' : 'check', onAction: () => void this.toggle(key).catch(report) });
    }
    return [...choices, { label: 'Delete', icon: 'trash', dangerous: true, onAction: () => void this.delete(key) }];
  }

  render() {
    return html`<section class="card" aria-label="Keys">
      <header><h2>Keys</h2>${addButton('New key', () => this.create())}</header>
      ${
        this.keys.length === 0
          ? empty('key', 'No keys', 'S3 clients need an access key.')
          : html`<table>
              <thead><tr>
                <th>Access key</th><th>State</th><th class="extra">Expires</th><th class="extra">Created</th>
                <th><span class="sr-only">Actions</span></th>
              </tr></thead>
              <tbody>${keyedList(this.keys, ['accessKey'], (key) => this.row(key))}</tbody>
            </table>`
      }
    </section>`;
  }

  /** @param {Key} key */
  row(key) {
    const state = !key.enabled ? badge('Disabled', 'bad') : key.expired ? badge('Expired', 'bad') : badge('Enabled', 'good');
    return html`<tr>
      <th scope="row"><code>${key.accessKey}</code>${key.name ? html`<br /><span class="small muted">${key.name}</span>` : nothing}</th>
      <td>${state} ${key.limited ? badge('Limited') : nothing} ${key.accessKey === this.inUse ? badge('This login') : nothing}</td>
      <td class="extra muted">${key.expires ? date(key.expires) : 'Never'}</td>
      <td class="extra muted">${date(key.created)}</td>
      <td class="number">${this.choices(key).length > 0 ? menuButton(`More for the key ${key.accessKey}`, () => this.choices(key)) : nothing}</td>
    </tr>`;
  }
}
customElements.define('flare-key-list', Keys);

class LimitDialog extends Dialog {
  action = '';
  wide = true;
  limit = '';

  content() {
    return html`<p>A request with this key must be allowed both by this policy and by the user’s permissions.</p>
      ${copied(pretty(this.limit), 'Limit')}`;
  }
}
customElements.define('flare-key-limit', LimitDialog);
