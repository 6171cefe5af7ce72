import { html, nothing } from 'lit';
import { readSetting, writeSetting } from '../settings.js';
import { waiting } from './blocks.js';
import { problem } from './dialog.js';
import { Part } from './part.js';
import { toast } from './toast.js';

/**
 * Base class for a panel that loads, edits and saves one bucket setting. Subclasses implement parse(), form() and serialize().
 * @template Value
 */
export class Panel extends Part {
  static properties = Part.reactive('bucket', 'turn', 'value', 'stored', 'busy');

  bucket = '';
  /** Throws if the bucket was replaced. */
  verify = async () => {};
  /** Incremented when another panel saves, so that this panel reloads. */
  turn = 0;
  /** The setting's name in S3. */
  subresource = '';
  heading = '';
  /** A one-sentence description of the setting. @type {unknown} */
  description = nothing;
  /** The value in the form. @type {Value | undefined} */
  value = undefined;
  /** The value stored on the server. @type {Value | undefined} */
  stored = undefined;
  busy = false;
  /** The ETag of the stored value. */
  #etag = '';
  #requests = 0;
  /** The number of the request whose response is shown. A late response to an earlier request is ignored. */
  #shownRequest = 0;

  /** @returns {Promise<{ value: Value, etag: string }>} */
  async read() {
    const { root, text, etag } = await readSetting(this.bucket, this.subresource);
    return { value: await this.parse(root, text), etag };
  }

  /** @param {Value} value @param {string} etag */
  async write(value, etag) {
    await writeSetting(this.bucket, this.subresource, await this.serialize(value), etag);
  }

  /** @param {Element | undefined} _root undefined if the setting is not configured @param {string} text @returns {Value | Promise<Value>} */
  parse(_root, text) {
    return /** @type {Value} */ (text);
  }

  /** Returns the document to store, or an empty string to remove the setting. @param {Value} value @returns {string | Promise<string>} */
  serialize(value) {
    return String(value);
  }

  /** Describes the result of saving, after the panel has reloaded. @param {Value} _saved */
  outcome(_saved) {
    return 'saved';
  }

  /** Lets a subclass ask the user before a dangerous value is saved. @param {Value} _value @returns {Promise<boolean>} */
  async confirmSave(_value) {
    return true;
  }

  /** @param {Value} _value @returns {unknown} */
  form(_value) {
    return nothing;
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('bucket')) {
      Object.assign(this, { value: undefined, stored: undefined });
    }
    if (changed.has('bucket') || changed.has('turn')) {
      void this.load(!changed.has('bucket'));
    }
  }

  /** @param {boolean} keepEdits keeps unsaved edits, together with the ETag of the value that they are based on */
  async load(keepEdits = false) {
    const request = ++this.#requests;
    try {
      const { value, etag } = await this.read();
      if (request < this.#shownRequest || (keepEdits && this.changed)) {
        return;
      }
      this.#shownRequest = request;
      this.#etag = etag;
      Object.assign(this, { value, stored: value, failure: undefined });
    } catch (failure) {
      this.failure = failure;
    }
  }

  get changed() {
    return JSON.stringify(this.value) !== JSON.stringify(this.stored);
  }

  /** @param {Event} event */
  async save(event) {
    event.preventDefault();
    const { value } = this;
    if (value === undefined || !(await this.confirmSave(value))) {
      return;
    }
    this.busy = true;
    this.failure = undefined;
    try {
      await this.verify();
      await this.write(value, this.#etag);
      await this.load();
      toast(`${this.heading}: ${this.outcome(value)}.`);
      this.dispatchEvent(new Event('saved', { bubbles: true }));
    } catch (failure) {
      this.failure = failure;
    }
    this.busy = false;
  }

  /** Changes some fields of the value in the form. @param {Partial<Value>} fields */
  edit(fields) {
    this.value = /** @type {Value} */ ({ ...this.value, ...fields });
  }

  /** Renders the form of a value that is one of several choices. @param {Parameters<typeof oneOf>[2]} choices */
  radios(choices) {
    const choose = (/** @type {string} */ value) => Object.assign(this, { value });
    return html`<div role="radiogroup" aria-label=${this.heading}>${oneOf(this.subresource, String(this.value), choices, choose)}</div>`;
  }

  reset() {
    this.value = this.stored;
    this.failure = undefined;
    void this.load(true);
  }

  render() {
    const { value } = this;
    return html`<section class="card" aria-label=${this.heading}>
      <header><h2>${this.heading}</h2></header>
      <form class="card-body stack" @submit=${this.save}>
        <p class="muted">${this.description}</p>
        <fieldset role="none" ?disabled=${this.busy}>${value !== undefined ? this.form(value) : this.failure ? nothing : waiting(2)}</fieldset>
        ${problem(this.failure)}
        ${
          value !== undefined && this.changed
            ? html`<div class="actions">
                <button class="button primary" ?disabled=${this.busy}>Save</button>
                <button type="button" class="button" @click=${this.reset}>Discard</button>
              </div>`
            : nothing
        }
      </form>
    </section>`;
  }
}

/**
 * @param {string} name the name of the radio group
 * @param {string} chosen
 * @param {[value: string, label: string, description: string][]} choices
 * @param {(value: string) => void} choose
 */
export const oneOf = (name, chosen, choices, choose) =>
  choices.map(
    ([value, label, description]) => html`<label class="choice">
      <input type="radio" name=${name} .checked=${value === chosen} @change=${() => choose(value)} />${label}
      <small>${description}</small>
    </label>`,
  );
