/** Confirmations of deletions, and of writes that destroy data. */

import { html, nothing } from 'lit';
import { Unreachable } from '../api.js';
import { count, lastPart, number } from '../format.js';
import { assess, describe, destroyed, protectionOf } from '../loss.js';
import { deleteObjects } from '../writes.js';
import { bar, note } from './blocks.js';
import { confirm, Dialog } from './dialog.js';

/** @import { Change, Loss } from '../loss.js' */
/** @import { Version } from '../objects.js' */

/**
 * Says what a deletion destroys, and then deletes exactly that. Resolves with a description, such as "2 objects".
 * @extends {Dialog<string>}
 */
export class DeleteDialog extends Dialog {
  static properties = Dialog.reactive('found', 'loss', 'versioned', 'tried');

  dangerous = true;
  stoppable = true;
  bucket = '';
  /** @type {Change["items"]} */
  items = [];
  /** @type {Change["kind"]} */
  kind = 'delete';
  /** @type {Change["version"]} */
  version = undefined;
  found = 0;
  /** Undefined while counting. @type {Loss | undefined} */
  loss = undefined;
  versioned = false;
  tried = 0;

  connectedCallback() {
    super.connectedCallback();
    void this.count(this.kind);
  }

  /** @param {Change["kind"]} kind */
  async count(kind) {
    Object.assign(this, { kind, found: 0, loss: undefined });
    await this.prepare(async (signal) => {
      const { bucket, items, version } = this;
      const loss = await assess({ bucket, items, kind, version }, signal, (found) => Object.assign(this, { found }));
      return { loss, versioned: Boolean(loss.protection.state) };
    });
  }

  get ready() {
    return Boolean(this.loss?.targets.length);
  }

  get unit() {
    return this.kind === 'delete' ? 'object' : 'version';
  }

  get what() {
    return count(this.loss?.targets.length ?? 0, this.unit);
  }

  willUpdate() {
    const name = this.items[0]?.key ? `“${lastPart(this.items[0].key)}”` : `everything in ${this.bucket}`;
    const selection = this.items.length === 1 ? name : `${number(this.items.length)} selected items`;
    const [heading, action] = this.version?.marker
      ? ['Remove this delete marker?', 'Remove']
      : this.version
        ? ['Delete this version?', 'Delete version']
        : [`Delete ${this.kind === 'purge' ? 'the versions of deleted objects in ' : ''}${selection}?`, `Delete ${this.what}`];
    Object.assign(this, { heading, action: this.loss ? action : 'Counting…' });
  }

  content() {
    const { loss } = this;
    if (loss && this.busy) {
      return html`<p role="status">${number(this.tried)} of ${this.what} done.</p>${bar(this.tried, loss.targets.length, 'Deleted')}`;
    }
    const outcome = loss && (describe(loss) || (this.ready ? 'This removes only delete markers.' : 'There is nothing to delete.'));
    return html`${this.versioned && !this.version && this.kind !== 'purge' ? this.choice() : nothing}
      <div role="status">${note(outcome ?? `${number(this.found)} found so far…`, loss && destroyed(loss) ? 'warn' : '')}</div>
      ${this.version && loss?.targets[0].latest ? html`<p>The previous version becomes the latest one.</p>` : nothing}`;
  }

  choice() {
    const option = (/** @type {Change["kind"]} */ kind, /** @type {string} */ label) =>
      html`<label class="choice"><input type="radio" name="kind" .checked=${this.kind === kind} @change=${() => this.count(kind)} />${label}</label>`;
    return html`<fieldset>
      <legend class="sr-only">What happens to the versions</legend>
      ${option('delete', 'Delete only the live objects')} ${option('deleteVersions', 'Delete all versions permanently')}
    </fieldset>`;
  }

  /** Returns true if a target that was announced as an older version is live now. No condition detects that. @param {Version[]} targets */
  async hasBecomeLive(targets) {
    const { bucket, items, version } = this;
    if (this.kind !== 'purge' && !version) {
      return false;
    }
    const identity = (/** @type {Version} */ { key, id, etag }) => `${id} ${etag} ${key}`;
    const older = new Set(targets.filter((each) => !each.latest && !each.marker).map(identity));
    const current = await assess({ bucket, items, version, kind: 'deleteVersions' }, this.signal);
    return current.targets.some((each) => each.latest && older.has(identity(each)));
  }

  async act() {
    const { targets, protection } = /** @type {Loss} */ (this.loss);
    this.tried = 0;
    const isOutdated = JSON.stringify(await protectionOf(this.bucket)) !== JSON.stringify(protection);
    if (isOutdated || (await this.hasBecomeLive(targets))) {
      await this.count(this.kind);
      const cause = isOutdated ? 'The bucket’s versioning or history has changed' : 'An older version has become the live object';
      throw new Error(`${cause}, so nothing was deleted. Check the new result above`);
    }
    const left = await this.destroy(targets).catch(async (failure) => {
      await (this.tried > 0 && !(failure instanceof Unreachable) && this.count(this.kind));
      throw failure;
    });
    if (left.length > 0) {
      const gone = this.tried - left.length;
      const deleted = gone > 0 ? `${count(gone, this.unit)} ${gone === 1 ? 'was' : 'were'} deleted. ` : '';
      const keys = new Set(left.map((each) => each.key));
      this.items = this.items.filter((item) => item.folder || keys.has(item.key));
      await (deleted && this.count(this.kind));
      throw new Error(`${deleted}${count(keys.size, 'object')} could not be deleted. ${lastPart(left[0].key)}: ${left[0].reason}`);
    }
    return this.what;
  }

  /** Deletes a latest version last, and only if the others are gone. Otherwise an older version would become live. @param {Version[]} targets */
  async destroy(targets) {
    const remove = (/** @type {Version[]} */ some) =>
      deleteObjects(this.bucket, some, this.signal, (tried) => Object.assign(this, { tried: this.tried + tried }));
    const problems = await remove(targets.filter((each) => !each.latest));
    const blocked = new Set(problems.map((each) => each.key));
    return problems.concat(await remove(targets.filter((each) => each.latest && !blocked.has(each.key))));
  }
}
customElements.define('flare-delete', DeleteDialog);

/**
 * Asks for confirmation if a write would destroy data, and again if the loss has changed meanwhile. Throws if the user declines.
 * @param {Omit<Change, "kind">} write
 * @param {string} [accepted]
 */
export async function confirmLoss(write, accepted) {
  const loss = await assess({ ...write, kind: 'write' });
  const description = describe({ ...loss, restorable: 0 });
  if (destroyed(loss) && description !== accepted) {
    if (!(await confirm({ heading: 'Overwrite a version?', description, action: 'Continue', dangerous: true }))) {
      throw new Error('Nothing was changed');
    }
    await confirmLoss(write, description);
  }
}
