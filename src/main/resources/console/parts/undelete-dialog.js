import { html } from 'lit';
import { count, lastPart, number } from '../format.js';
import { undelete } from '../undelete.js';
import { Dialog } from './dialog.js';
import { keyProblems } from './key-problems.js';

const MAX_LISTED_PROBLEMS = 100;

/** Restores deleted objects and folders of a versioned bucket. It shows the progress, and stays open with the result. */
export class UndeleteDialog extends Dialog {
  static properties = Dialog.reactive('progress');

  action = 'Restore';
  staysOpen = true;
  stoppable = true;
  bucket = '';
  /** See {@link undelete}. @type {string[]} */
  keys = [];
  /** @type {{ restored: number, failed: number, problems: import('../writes.js').Problem[] } | undefined} */
  progress = undefined;

  willUpdate() {
    const [key] = this.keys;
    const name = key === '' ? `all deleted objects in ${this.bucket}` : `“${lastPart(key)}”`;
    this.heading = this.keys.length === 1 ? `Restore ${name}` : `Restore ${number(this.keys.length)} selected items`;
  }

  content() {
    if (!this.progress) {
      return html`<p>Each deleted object comes back with its newest version, regardless of when it was deleted.
        Folders include their subfolders. Existing objects are not changed.</p>`;
    }
    const { restored, failed, problems } = this.progress;
    return html`<p role="status">${count(restored, 'object')} restored${this.busy ? ' so far…' : '.'}</p> ${keyProblems(problems, failed)}`;
  }

  async act() {
    this.progress = { restored: this.progress?.restored ?? 0, failed: 0, problems: [] };
    for await (const batch of undelete(this.bucket, this.keys, this.signal)) {
      this.progress = {
        restored: this.progress.restored + batch.restored,
        failed: this.progress.failed + batch.problems.length,
        problems: [...this.progress.problems, ...batch.problems].slice(0, MAX_LISTED_PROBLEMS),
      };
    }
  }
}
customElements.define('flare-undelete', UndeleteDialog);
