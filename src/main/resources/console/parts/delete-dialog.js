import { html } from 'lit';
import { batches, deleteAll } from '../deletion.js';
import { count, lastPart, number, sentence } from '../format.js';
import { versioning } from '../objects.js';
import { bar, note } from './blocks.js';
import { Dialog } from './dialog.js';

/** The dialog counts at most this many objects. An exact count is not needed to warn the user. */
const MAX_COUNTED = 100_000;

/**
 * Confirms the deletion of objects, folders or a bucket's contents. Shows the number of objects, and then the progress.
 * Resolves with the number of deleted objects.
 * @extends {Dialog<number>}
 */
export class DeleteDialog extends Dialog {
  static properties = {
    found: { state: true },
    counting: { state: true },
    kept: { state: true },
    versions: { state: true },
    deleted: { state: true },
  };

  dangerous = true;
  stoppable = true;
  bucket = '';
  /** See {@link import('../deletion.js').Selection}. @type {string[]} */
  keys = [];
  found = 0;
  counting = true;
  /** True if the bucket keeps older versions. */
  kept = false;
  versions = false;
  deleted = -1;
  #count = new AbortController();

  connectedCallback() {
    super.connectedCallback();
    void versioning(this.bucket)
      .catch(() => '')
      .then((state) => {
        this.kept = state !== '';
      });
    void this.count();
  }

  async count() {
    this.#count.abort();
    this.#count = new AbortController();
    const { signal } = this.#count;
    this.found = 0;
    this.counting = true;
    try {
      for await (const batch of batches(this.selection, signal)) {
        this.found += batch.length;
        if (this.found >= MAX_COUNTED) {
          break;
        }
      }
      this.counting = false;
    } catch (failure) {
      if (!signal.aborted) {
        this.failure = failure;
      }
    }
  }

  get selection() {
    return { bucket: this.bucket, keys: this.keys, versions: this.versions };
  }

  get ready() {
    return !this.counting && this.found > 0;
  }

  get what() {
    const more = this.found >= MAX_COUNTED ? 'more than ' : '';
    return `${more}${count(this.found, this.versions ? 'version' : 'object')}`;
  }

  willUpdate() {
    const [key] = this.keys;
    const name = key === '' ? `everything in ${this.bucket}` : `“${lastPart(key)}”`;
    this.heading = this.keys.length === 1 ? `Delete ${name}?` : `Delete ${number(this.keys.length)} selected items?`;
    this.action = this.counting ? 'Counting…' : `Delete ${this.what}`;
  }

  /** @param {boolean} versions */
  choose(versions) {
    this.versions = versions;
    void this.count();
  }

  content() {
    if (this.deleted >= 0) {
      return html`<p role="status">${number(this.deleted)} of ${this.what} deleted.</p>${bar(this.deleted, this.found, 'Deleted')}`;
    }
    return html`<p role="status">${this.counting ? `${number(this.found)} found so far…` : this.found === 0 ? 'There is nothing to delete.' : `This deletes ${this.what}.`}</p>
      ${this.kept ? this.choice() : note('The bucket keeps no older versions. This can’t be undone, unless an administrator has enabled its history.', 'warn')}`;
  }

  choice() {
    return html`<fieldset>
      <legend class="sr-only">What happens to the versions</legend>
      <label class="choice">
        <input type="radio" name="versions" .checked=${!this.versions} @change=${() => this.choose(false)} />Delete, and keep the versions
        <small>The objects can be restored, and they still use space.</small>
      </label>
      <label class="choice">
        <input type="radio" name="versions" .checked=${this.versions} @change=${() => this.choose(true)} />Delete all versions permanently
        <small>This can’t be undone. If the bucket has history, an administrator can still restore one version of each object.</small>
      </label>
    </fieldset>`;
  }

  async act() {
    this.deleted = 0;
    const left = await deleteAll(this.selection, this.signal, (deleted) => {
      this.deleted = deleted;
    });
    if (left.length > 0) {
      throw new Error(`${count(left.length, 'object')} could not be deleted. ${lastPart(left[0].key)}: ${sentence(left[0].message)}`);
    }
    return this.deleted;
  }

  gone() {
    this.#count.abort();
    super.gone();
  }
}
customElements.define('flare-delete', DeleteDialog);
