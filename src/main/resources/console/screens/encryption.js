import { html, nothing } from 'lit';
import { admin } from '../api.js';
import { badge, empty, errorNote, heading, ifMayChange, waitingRows } from '../parts/blocks.js';
import { confirm } from '../parts/dialog.js';
import { FormDialog } from '../parts/form-dialog.js';
import { icon } from '../parts/icon.js';
import { rowButton, tabs } from '../parts/identity.js';
import { keyedList } from '../parts/keyed-list.js';
import { Part, Poll } from '../parts/part.js';

/** @typedef {{ name: string, enabled: boolean, defaultKey: boolean, available: boolean, versions: number }} NamedKey */

const ACTIONS = {
  Rotate: 'New objects use a new version of the key. Existing objects stay readable.',
  Disable: 'Nobody can download, upload or copy objects with this key until you enable it again.',
  Enable: 'Objects with this key can be downloaded, uploaded and copied again.',
};

/** @returns {Promise<NamedKey[]>} */
const allKeys = async () => (await admin('encryption/keys')).keys;

/** @param {string} action @param {string} name */
const change = (action, name) => admin(`encryption/keys/${action}?${new URLSearchParams({ name })}`, { method: 'POST' });

/** Lists and changes the named keys for SSE-KMS. */
class EncryptionKeys extends Part {
  keys = new Poll(this, allKeys, 30);

  async create() {
    await new NewKeyDialog().ask({});
    this.keys.now();
  }

  render() {
    const all = this.keys.value;
    const create = html`<button class="button primary" @click=${this.create}>${icon('plus')}New key</button>`;
    const description = 'A bucket or a client can choose a named key (SSE-KMS). Disabling the key blocks access to its objects.';
    return html`${heading('Encryption keys', ifMayChange(create))} ${tabs('encryption')} ${errorNote(this.keys.failure)}
      <section class="card" aria-label="Encryption keys">
        ${all?.length === 0 ? empty('key', 'No named keys yet', description) : this.table(all)}
      </section>`;
  }

  /** @param {NamedKey[] | undefined} keys */
  table(keys) {
    return html`<table aria-busy=${keys === undefined}>
      <thead><tr><th>Name</th><th>State</th><th class="extra">Versions</th><th>Actions</th></tr></thead>
      <tbody>${keys ? keyedList(keys, ['name'], (key) => this.row(key)) : waitingRows(4, this.keys.failure)}</tbody>
    </table>`;
  }

  /** @param {NamedKey} key */
  row(key) {
    return html`<tr>
      <th scope="row">${key.name} ${key.defaultKey ? badge('Default') : nothing}</th>
      <td>${badge(key.enabled ? 'Enabled' : 'Disabled')} ${key.available ? nothing : badge('Unavailable', 'bad')}</td>
      <td class="extra">${key.versions}</td>
      <td>${this.button('Rotate', key.name)} ${this.button(key.enabled ? 'Disable' : 'Enable', key.name)}</td>
    </tr>`;
  }

  /** @param {keyof typeof ACTIONS} action @param {string} name */
  button(action, name) {
    return rowButton(action, name, async () => {
      await confirm({
        heading: `${action} ${name}?`,
        description: ACTIONS[action],
        action,
        dangerous: action === 'Disable',
        onAction: () => change(action.toLowerCase(), name),
      });
      this.keys.now();
    });
  }
}
customElements.define('flare-encryption', EncryptionKeys);

class NewKeyDialog extends FormDialog {
  heading = 'New encryption key';
  action = 'Create key';

  get ready() {
    return Boolean(this.values.name?.trim());
  }

  content() {
    return this.input('name', 'Name', 'A key cannot be renamed or deleted.');
  }

  async act() {
    await change('create', this.values.name.trim());
    return true;
  }
}
customElements.define('flare-new-encryption-key', NewKeyDialog);
