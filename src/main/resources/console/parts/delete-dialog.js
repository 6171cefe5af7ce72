/** Confirmations of deletions, and of writes that destroy data. */
import { html, nothing } from 'lit';
import { count, lastPart, number } from '../format.js';
import { assess, describe, destroyed, protectionOf } from '../loss.js';
import { deleteObjects } from '../writes.js';
import { bar, note } from './blocks.js';
import { confirm, Dialog } from './dialog.js';

/** @typedef {import('../loss.js').Change} Change */
/** @typedef {import('../objects.js').Version} Version */

/**
 * Says what a deletion destroys, and then deletes exactly that. Resolves with a description, such as "2 objects".
 * @extends {Dialog<string>}
 */
export class DeleteDialog extends Dialog {
  static properties = { found: { state: true }, loss: { state: true }, versioned: { state: true }, tried: { state: true } };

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
  /** Undefined while counting. @type {import('../loss.js').Loss | undefined} */
  loss = undefined;
  versioned = false;
  tried = 0;
  #count = new AbortController();

  connectedCallback() {
    super.connectedCallback();
    void this.count(this.kind);
  }

  /** @param {Change["kind"]} kind */
  async count(kind) {
    this.#count.abort();
    this.#count = new AbortController();
    const { signal } = this.#count;
    Object.assign(this, { kind, found: 0, loss: undefined, failure: undefined });
    try {
      const { bucket, items, version } = this;
      const loss = await assess({ bucket, items, kind, version }, signal, (found) => Object.assign(this, { found }));
      signal.throwIfAborted();
      Object.assign(this, { loss, versioned: Boolean(loss.protection.state) });
    } catch (failure) {
      if (!signal.aborted) {
        this.failure = failure;
      }
    }
  }

  get ready() {
    return Boolean(this.loss?.targets.length);
  }

  get what() {
    return count(this.loss?.targets.length ?? 0, this.kind === 'delete' ? 'object' : 'version');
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
    const { targets, protection } = /** @type {import('../loss.js').Loss} */ (this.loss);
    this.tried = 0;
    const isOutdated = JSON.stringify(await protectionOf(this.bucket)) !== JSON.stringify(protection);
    if (isOutdated || (await this.hasBecomeLive(targets))) {
      await this.count(this.kind);
      const cause = isOutdated ? 'The bucket’s versioning or history has changed' : 'An older version has become the live object';
      throw new Error(`${cause}, so nothing was deleted. Check the new result above`);
    }
    const remove = (/** @type {typeof targets} */ some) =>
      deleteObjects(this.bucket, some, this.signal, (tried) => Object.assign(this, { tried: this.tried + tried }));
    // The latest version goes last, and only if the others are gone. Otherwise an older version would become live.
    const problems = await remove(targets.filter((each) => !each.latest));
    const blocked = new Set(problems.map((each) => each.key));
    const left = problems.concat(await remove(targets.filter((each) => each.latest && !blocked.has(each.key))));
    if (left.length > 0) {
      const objects = count(new Set(left.map((each) => each.key)).size, 'object');
      throw new Error(`${objects} could not be deleted. ${lastPart(left[0].key)}: ${left[0].reason}`);
    }
    return this.what;
  }

  gone() {
    this.#count.abort();
    super.gone();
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
