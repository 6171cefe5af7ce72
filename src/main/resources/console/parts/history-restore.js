import { html, nothing } from 'lit';
import { count, number, sentence, size } from '../format.js';
import { describeAuthor, getHistory, postHistory } from '../history.js';
import { badge, ifMayChange, note, waiting } from './blocks.js';
import { Dialog } from './dialog.js';
import { describeScope, ForkDialog } from './history-dialogs.js';

const ACTIONS = {
  recover: badge('Recover', 'good'),
  revert: badge('Revert', 'warn'),
  delete: badge('Delete', 'bad'),
  keep: badge('Keep'),
  skip: badge('Skip', 'warn'),
  reject: badge('Reject', 'bad'),
};

/**
 * Returns a text for comparing two previews. It omits the sizes of skipped keys, which other users may still be writing.
 * @param {import('../history.js').Preview | undefined} preview
 */
const effectsOf = (preview) => JSON.stringify([preview?.totals, preview?.keys.map((each) => (each.action === 'skip' ? each.key : each))]);

/** Previews a restore. Resolves with true after starting the restore or a fork. @extends {Dialog<boolean>} */
export class RestoreDialog extends Dialog {
  static properties = Dialog.reactive('preview', 'deleteNewer');

  heading = 'Restore an earlier state';
  wide = true;
  /** @type {import('../history.js').Scope} */
  scope = { bucket: '' };
  /** The selection that the user can choose instead. @type {import('../history.js').Scope | undefined} */
  widerScope = undefined;
  /** @type {import('../history.js').Author} */
  author = {};
  /** @type {import('../history.js').Moment} */
  moment = {};
  /** The moment in words. */
  when = '';
  warning = '';
  deleteNewer = false;
  /** @type {import('../history.js').Preview | undefined} */
  preview = undefined;
  /** True if the bucket is deleted. */
  recovers = false;

  connectedCallback() {
    super.connectedCallback();
    void this.load();
  }

  async load() {
    this.preview = undefined;
    const query = { ...this.scope, ...this.author, ...this.moment, 'delete-newer': this.deleteNewer };
    await this.prepare(async (signal) => ({ preview: await getHistory('preview', query, signal) }));
  }

  get changed() {
    const totals = this.preview?.totals;
    return totals ? totals.recovered + totals.reverted + totals.deleted : 0;
  }

  get ready() {
    return this.changed > 0;
  }

  willUpdate() {
    const deleted = this.preview?.totals.deleted ?? 0;
    this.dangerous = deleted > 0;
    const restore = deleted > 0 ? `Restore and delete ${count(deleted, 'object')}` : 'Restore';
    this.action = this.recovers ? 'Recover the bucket' : restore;
  }

  content() {
    const toggle = () => {
      this.deleteNewer = !this.deleteNewer;
      void this.load();
    };
    const author = describeAuthor(this.author.user, this.author['access-key']);
    return html`<dl class="facts"><dt>Objects</dt><dd>${describeScope(this.scope)}
      ${this.widerScope ? html`<br /><button type="button" class="link" @click=${this.widen}>Include all other objects${this.widerScope.prefix ? ` in ${this.widerScope.prefix}` : ''}</button>` : nothing}</dd><dt>Moment</dt><dd>${this.when}</dd>
      ${author ? html`<dt>Changes</dt><dd class="key">Only those ${author}</dd>` : nothing}</dl>
      ${this.warning ? note(this.warning, 'warn') : nothing}
      <label class="choice" ?hidden=${this.recovers}><input type="checkbox" .checked=${this.deleteNewer} @change=${toggle} />Delete objects that were created later${author && ` ${author}`}</label>
      ${this.preview ? this.effects(this.preview) : this.failure ? nothing : waiting()}
      ${
        author
          ? nothing
          : ifMayChange(html`<p>${this.recovers ? 'To use another name,' : 'Stop applications that write these objects before you restore. To leave the bucket as it is,'}
        <button type="button" class="link" @click=${this.fork}>fork into a new bucket</button>.</p>`)
      }`;
  }

  /** @param {import('../history.js').Preview} preview */
  effects({ totals, keys, warnings }) {
    const all = this.changed + totals.kept + totals.skipped + totals.rejected;
    const summary = [
      this.changed === 0 && 'There is nothing to restore for this moment.',
      totals.recovered > 0 && `${count(totals.recovered, 'deleted object comes', 'deleted objects come')} back.`,
      totals.reverted > 0 && `${count(totals.reverted, 'changed object is', 'changed objects are')} reverted.`,
      totals.deleted > 0 && `${count(totals.deleted, 'newer object is', 'newer objects are')} deleted.`,
      totals.kept > 0 && `${count(totals.kept, 'newer object is', 'newer objects are')} kept.`,
      totals.bytes > 0 && `${size(totals.bytes)} to restore.`,
      totals.reverted + totals.deleted > 0 && 'The history keeps the replaced objects, so you can undo this.',
    ];
    return html`<p role="status"><strong>${summary.filter(Boolean).join(' ')}</strong></p>
      ${warnings.map((warning) => note(sentence(warning), 'warn'))}
      <div class="card affected" role="group" aria-label="Affected objects" tabindex="0" ?hidden=${keys.length === 0}><table>
        <thead><tr><th>Key${all > keys.length ? ` (${number(keys.length)} of ${number(all)})` : ''}</th><th>Action</th><th class="number extra">Size</th></tr></thead>
        <tbody>${keys.map(
          (each) =>
            html`<tr><th scope="row" class="key">${each.key}</th><td>${ACTIONS[each.action]}</td><td class="number extra">${size(each.size)}</td></tr>`,
        )}</tbody>
      </table></div>`;
  }

  widen() {
    Object.assign(this, { scope: this.widerScope, widerScope: undefined });
    void this.load();
  }

  fork() {
    const { scope, moment, when } = this;
    this.close(new ForkDialog().ask({ scope, moment, when }));
  }

  async act() {
    const shown = this.preview;
    const query = { ...this.scope, ...this.author, point: shown?.point, 'delete-newer': this.deleteNewer };
    this.preview = await getHistory('preview', query, this.signal);
    if (effectsOf(this.preview) !== effectsOf(shown)) {
      throw new Error(
        'The bucket has changed since the preview, so nothing was restored. Check the new preview, or stop the applications that write',
      );
    }
    await postHistory('restore', query);
    return true;
  }
}
customElements.define('flare-history-restore', RestoreDialog);
