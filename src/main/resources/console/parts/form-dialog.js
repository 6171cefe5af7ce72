import { html, nothing } from 'lit';
import { Dialog } from './dialog.js';

/** @param {string} hint */
const small = (hint) => (hint ? html`<small>${hint}</small>` : nothing);

/** Base class for a dialog whose fields edit named values. It resolves with true after saving. @extends {Dialog<boolean>} */
export class FormDialog extends Dialog {
  static properties = Dialog.reactive('edits');

  /** The values when the dialog was opened. @type {Record<string, any>} */
  initial = {};
  /** The values that differ from the initial ones. @type {Record<string, any>} */
  edits = {};
  /** The names of all fields that have been displayed. */
  #fields = new Set();

  get values() {
    return { ...this.initial, ...this.edits };
  }

  /** Drops the edits of fields that are no longer displayed, so that they are not sent. @param {Event} event */
  submit(event) {
    const isHidden = (/** @type {string} */ name) => this.#fields.has(name) && !this.querySelector(`[data-field="${CSS.escape(name)}"]`);
    this.edits = Object.fromEntries(Object.entries(this.edits).filter(([name]) => !isHidden(name)));
    return super.submit(event);
  }

  /** @param {string} name */
  #field(name) {
    this.#fields.add(name);
    return name;
  }

  /** @param {string} name @param {string | boolean} value */
  set(name, value) {
    const edits = { ...this.edits, [name]: value };
    if ((value || '') === (this.initial[name] || '')) {
      delete edits[name];
    }
    this.edits = edits;
  }

  /** @param {string} name @param {string} label @param {string} [hint] @param {'text' | 'password'} [type] */
  input(name, label, hint = '', type = 'text') {
    // "new-password" keeps the browser from filling in the console's own login.
    return html`<label class="field" data-field=${this.#field(name)}><span>${label}</span>
      <input type=${type} autocapitalize="none" autocomplete=${type === 'password' ? 'new-password' : 'off'}
        .value=${this.values[name] ?? ''} @input=${(/** @type {any} */ event) => this.set(name, event.target.value)} />
      ${small(hint)}</label>`;
  }

  /** @param {string} name @param {string} label @param {string} [hint] */
  textarea(name, label, hint = '') {
    return html`<label class="field" data-field=${this.#field(name)}><span>${label}</span>
      <textarea rows="4" .value=${this.values[name] ?? ''}
        @input=${(/** @type {any} */ event) => this.set(name, event.target.value)}></textarea>
      ${small(hint)}</label>`;
  }

  /** @param {string} name @param {string} label @param {string} [hint] */
  checkbox(name, label, hint = '') {
    return html`<label class="choice" data-field=${this.#field(name)}>
      <input type="checkbox" .checked=${Boolean(this.values[name])}
        @change=${(/** @type {any} */ event) => this.set(name, event.target.checked)} />${label}
      ${small(hint)}</label>`;
  }

  /** @param {string} name @param {string} label @param {string[][]} choices pairs of a value and its label */
  select(name, label, choices) {
    return html`<label class="field" data-field=${this.#field(name)}><span>${label}</span>
      <select @change=${(/** @type {any} */ event) => this.set(name, event.target.value)}>
        ${choices.map(([value, text]) => html`<option value=${value} ?selected=${value === this.values[name]}>${text}</option>`)}
      </select></label>`;
  }
}
