/** Dialogs for single objects and folders. */
import { html, nothing } from 'lit';
import { me, share } from '../api.js';
import { date, lastPart } from '../format.js';
import { copyObject, moveObject, putObject } from '../writes.js';
import { note } from './blocks.js';
import { copied } from './copy.js';
import { confirmLoss } from './delete-dialog.js';
import { Dialog } from './dialog.js';

export const ACL_HINT = html`<p class="hint">The object’s ACL is reset to private if you may not read it.</p>`;

/** Creates a folder and resolves with its key. @extends {Dialog<string>} */
export class NewFolderDialog extends Dialog {
  static properties = Dialog.reactive('name');

  heading = 'New folder';
  action = 'Create';
  bucket = '';
  /** The parent folder. */
  path = '';
  name = '';

  get ready() {
    return this.name.replace(/\//g, '') !== '';
  }

  content() {
    return html`<label class="field"><span>Name</span>
      <input .value=${this.name} @input=${this.setter('name')} autofocus /></label>`;
  }

  async act() {
    const folder = `${this.path}${this.name.replace(/\/+$/, '')}/`;
    if (/(^|\/)\.\.?(\/|$)/.test(this.name)) {
      throw new Error('A folder’s name cannot be “.” or “..”, which many clients take for another path');
    }
    await confirmLoss({ bucket: this.bucket, items: [{ key: folder }], keeps: (each) => each.latest });
    await putObject(this.bucket, { key: folder }, { body: '', headers: { 'Content-Type': 'application/x-directory' } });
    return folder;
  }
}
customElements.define('flare-new-folder', NewFolderDialog);

/** Renames, moves or copies an object within its bucket. Resolves with the new key. @extends {Dialog<string>} */
export class CopyDialog extends Dialog {
  static properties = Dialog.reactive('target');

  bucket = '';
  key = '';
  etag = '';
  target = '';
  /** True to delete the source after copying. */
  moves = true;

  connectedCallback() {
    super.connectedCallback();
    this.heading = `${this.moves ? 'Rename or move' : 'Copy'} “${lastPart(this.key)}”`;
    this.action = this.moves ? 'Move' : 'Copy';
    this.target = this.key;
  }

  /** A path that ends with "/" names a folder, in which the object keeps its name. */
  get newKey() {
    return this.target.endsWith('/') ? this.target + lastPart(this.key) : this.target;
  }

  get ready() {
    return this.target !== '' && this.newKey !== this.key;
  }

  content() {
    return html`<label class="field"><span>New path in ${this.bucket}</span>
      <input .value=${this.target} autofocus @input=${this.setter('target')} /><small>An existing object with the path “${this.newKey}” is not overwritten.
        ${this.moves ? 'Without versioning, the object keeps its age, so a lifecycle rule for the new path can expire it immediately.' : ''}</small></label>
      ${this.moves ? ACL_HINT : nothing}`;
  }

  async act() {
    const { bucket, key, etag, newKey, moves } = this;
    await confirmLoss({ bucket, items: [{ key: newKey }, ...(moves ? [{ key }] : [])], keeps: (each) => each.latest });
    await (moves ? moveObject(bucket, { key, etag }, newKey) : copyObject(bucket, { key, etag }, { key: newKey }, { keepsAcl: false }));
    return newKey;
  }
}
customElements.define('flare-copy', CopyDialog);

const HOUR = 3600;
const TERMS = /** @type {const} */ ([
  [HOUR, '1 hour'],
  [24 * HOUR, '1 day'],
  [3 * 24 * HOUR, '3 days'],
  [7 * 24 * HOUR, '7 days'],
]);

/** Creates a presigned URL that anyone can open until it expires. */
export class ShareDialog extends Dialog {
  static properties = Dialog.reactive('url', 'seconds');

  action = 'Create link';
  staysOpen = true;
  bucket = '';
  key = '';
  /** @type {string | undefined} */
  version = undefined;
  url = '';
  seconds = 24 * HOUR;

  connectedCallback() {
    super.connectedCallback();
    this.heading = `Share “${lastPart(this.key)}”`;
  }

  content() {
    if (this.url) {
      const until =
        me().login === 'open'
          ? nothing
          : html`<p class="hint">The link expires on ${date(new Date(Date.now() + this.seconds * 1000).toISOString())}.</p>`;
      return html`<p>Anyone with this link can download the object.</p>${copied(this.url, 'Link')}${until}`;
    }
    if (me().login === 'open') {
      return note('This server does not require credentials. The link never expires, and works for anyone who can reach the server.');
    }
    return html`<label class="field"><span>The link expires after</span>
      <select @change=${(/** @type {any} */ event) => {
        this.seconds = Number(event.target.value);
      }}>
        ${TERMS.map(([seconds, description]) => html`<option value=${seconds} ?selected=${seconds === this.seconds}>${description}</option>`)}
      </select></label>`;
  }

  async act() {
    const { bucket, key, version, seconds } = this;
    this.url = await share({ bucket, key, version, seconds });
  }
}
customElements.define('flare-share', ShareDialog);
