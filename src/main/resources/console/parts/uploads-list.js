import { html, nothing } from 'lit';
import { count, lastPart, number, size } from '../format.js';
import { interrupted } from '../interrupted.js';
import { destroyed } from '../loss.js';
import { uploads } from '../uploads.js';
import { bar } from './blocks.js';
import { icon } from './icon.js';
import { keyedList } from './keyed-list.js';
import { Part } from './part.js';
import { toast } from './toast.js';

/** @import { Upload } from '../uploads.js' */
/** @import { Known } from '../interrupted.js' */

/** Display order: uploads that need a decision come first, followed by those in progress. */
const ORDER = ['exists', 'failed', 'sending', 'waiting', 'done'];

/** Maximum number of uploads shown. */
const MAX_ROWS = 50;

/** The delay before the list closes automatically, once all uploads have succeeded. */
const CLOSE_AFTER_MILLIS = 10_000;

/** Lists running, failed and interrupted uploads. It stays visible when the user navigates. */
class UploadsList extends Part {
  static properties = Part.reactive('folded', 'lost');

  folded = false;
  /** @type {Known[]} */
  lost = [];
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  connectedCallback() {
    super.connectedCallback();
    uploads.addEventListener('change', this.changed);
    void interrupted.list().then((list) => {
      this.lost = list;
    });
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    uploads.removeEventListener('change', this.changed);
  }

  changed = () => this.requestUpdate();

  updated() {
    clearTimeout(this.#timer);
    const succeeded = () => uploads.all.size > 0 && [...uploads.all].every((each) => each.state === 'done');
    if (succeeded()) {
      this.#timer = setTimeout(() => succeeded() && uploads.clear(), CLOSE_AFTER_MILLIS);
    }
  }

  render() {
    const all = [...uploads.all];
    if (all.length + this.lost.length === 0) {
      return nothing;
    }
    const shown = uploads.open > 0 ? ORDER : ORDER.filter((state) => state !== 'done');
    const listed = shown.flatMap((state) => all.filter((each) => each.state === state));
    const rows = listed.slice(0, MAX_ROWS);
    const exist = all.filter((each) => each.state === 'exists');
    return html`<section class="card uploads" aria-label="Uploads">
      <header>
        <h2>${this.summary(all)}</h2>
        <button class="button quiet only" aria-label=${this.folded ? 'Show the list' : 'Hide the list'} aria-expanded=${!this.folded} @click=${this.fold}>
          ${icon(this.folded ? 'plus' : 'minus')}
        </button>
        ${uploads.open === 0 ? html`<button class="button quiet only" aria-label="Close" @click=${this.close}>${icon('close')}</button>` : nothing}
      </header>
      ${uploads.open > 0 ? this.progress(all) : nothing}
      ${
        this.folded
          ? nothing
          : html`${exist.length > 1 ? this.decide(exist) : nothing}
              <ul>${keyedList(this.lost, ['bucket', 'key'], (each) => this.missing(each))}
                ${keyedList(rows, ['bucket', 'key'], (each) => this.row(each))}</ul>
              ${listed.length > rows.length ? html`<p class="pager">And ${number(listed.length - rows.length)} more.</p>` : nothing}`
      }
    </section>`;
  }

  /** @param {Upload[]} all */
  summary(all) {
    const done = all.filter((each) => each.state === 'done').length;
    if (uploads.open > 0) {
      return `Uploading: ${number(done)} of ${count(all.length, 'file')}`;
    }
    if (all.length === 0) {
      return `${count(this.lost.length, 'upload')} interrupted`;
    }
    return done === all.length ? `${count(done, 'file')} uploaded` : `${number(done)} of ${count(all.length, 'file')} uploaded`;
  }

  /** @param {Upload[]} all */
  progress(all) {
    const sent = all.reduce((sum, each) => sum + each.sent, 0);
    const total = all.reduce((sum, each) => sum + each.file.size, 0);
    return bar(sent, total, 'All uploads');
  }

  /** @param {Upload[]} exist */
  decide(exist) {
    const all = (/** @type {(each: Upload) => void} */ onAction) => () => exist.forEach(onAction);
    const lost = destroyed(exist.flatMap((each) => each.conflict?.loss ?? []));
    return html`<div class="decide">
      <span>${count(exist.length, 'object')} already exist. ${lost && `Replacing all destroys ${lost}.`}</span>
      <button class="button" @click=${all((each) => uploads.again(each))}>Replace all</button>
      <button class="button" @click=${all((each) => uploads.drop(each))}>Skip all</button>
    </div>`;
  }

  /** @param {Upload} upload */
  row(upload) {
    const name = lastPart(upload.key);
    const button = (/** @type {string} */ label, /** @type {() => void} */ onAction) =>
      html`<button class="button quiet" aria-label="${label} ${name}" @click=${onAction}>${label}</button>`;
    const state = {
      waiting: size(upload.file.size),
      sending: `${size(upload.sent)} of ${size(upload.file.size)}`,
      done: 'Uploaded',
      exists: 'Not uploaded yet',
      failed: 'Failed',
    }[upload.state];
    return html`<li>
      <div class="file"><span>${upload.bucket}/${upload.key}</span><br /><span class="small muted">${state}</span></div>
      <div class="actions">
        ${upload.state === 'exists' ? html`${button('Replace', () => uploads.again(upload))}${button('Skip', () => uploads.drop(upload))}` : nothing}
        ${upload.state === 'failed' ? button('Try again', () => uploads.again(upload)) : nothing}
        ${upload.state === 'done' || upload.state === 'exists' ? nothing : button('Cancel', () => uploads.drop(upload))}
      </div>
      ${upload.problem ? html`<p class="small" role=${upload.state === 'failed' ? 'alert' : nothing}>${upload.problem}</p>` : nothing}
      ${upload.state === 'sending' ? bar(upload.sent, upload.file.size, name) : nothing}
    </li>`;
  }

  /** @param {Known} known */
  missing(known) {
    const name = lastPart(known.key);
    return html`<li>
      <div class="file"><span>${known.bucket}/${known.key}</span><br /><span class="small muted">Interrupted. Choose the file again to resume.</span></div>
      <div class="actions">
        <label class="button quiet">Choose<input type="file" class="sr-only" aria-label="Choose ${name} again" @change=${(/** @type {Event} */ event) => this.resume(known, event)} /></label>
        <button class="button quiet" aria-label="Discard ${name}" @click=${() => this.discard(known)}>Discard</button>
      </div>
    </li>`;
  }

  /** @param {Known} known @param {Event} event */
  resume(known, event) {
    const file = /** @type {HTMLInputElement} */ (event.target).files?.[0];
    if (file?.size !== known.size) {
      toast(`This is a different file: the size of ${lastPart(known.key)} was ${size(known.size)}.`);
      return;
    }
    this.lost = this.lost.filter((each) => each !== known);
    uploads.add(known.bucket, [{ file, key: known.key }]);
  }

  /** @param {Known} known */
  async discard(known) {
    await interrupted.abandon(known);
    this.lost = this.lost.filter((each) => each !== known);
  }

  fold() {
    this.folded = !this.folded;
  }

  close() {
    for (const upload of uploads.all) {
      uploads.drop(upload);
    }
    this.lost = [];
  }
}
customElements.define('flare-uploads', UploadsList);
