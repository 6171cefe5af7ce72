import { html } from 'lit';
import { icon } from './icon.js';
import { Part } from './part.js';

/** @import { Pair } from '../metadata.js' */

/** Editor for name-value pairs, such as tags and metadata. */
export class Pairs extends Part {
  static properties = Part.reactive('pairs', 'edited', 'what');

  /** @type {Pair[]} */
  pairs = [];
  /** Separate from `pairs`, which the parent sets again whenever it renders. @type {Pair[]} */
  edited = [];
  /** The noun used in labels, such as "tag". */
  what = '';

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    this.edited = changed.has('pairs') ? this.pairs : this.edited;
  }

  /** Returns the pairs that have a name. */
  get value() {
    return this.edited.filter((pair) => pair.name.trim() !== '').map((pair) => ({ name: pair.name.trim(), value: pair.value }));
  }

  /** Replaces the pairs and fires a "pairs" event with the new list. @param {Pair[]} pairs */
  set(pairs) {
    this.edited = pairs;
    this.dispatchEvent(new CustomEvent('pairs', { detail: pairs }));
  }

  /** @param {number} at @param {Partial<Pair>} change */
  change(at, change) {
    this.set(this.edited.map((pair, index) => (index === at ? { ...pair, ...change } : pair)));
  }

  async more() {
    this.set([...this.edited, { name: '', value: '' }]);
    await this.updateComplete;
    /** @type {HTMLElement | undefined} */ ([...this.querySelectorAll('input')].at(-2))?.focus();
  }

  render() {
    const typed = (/** @type {number} */ at, /** @type {keyof Pair} */ which) => (/** @type {any} */ event) =>
      this.change(at, { [which]: event.target.value });
    return html`<div class="stack">
      ${this.edited.map(
        (pair, at) => html`<div class="pair">
          <input aria-label="Name of ${this.what} ${at + 1}" placeholder="Name" .value=${pair.name} @input=${typed(at, 'name')} />
          <input aria-label="Value of ${this.what} ${at + 1}" placeholder="Value" .value=${pair.value} @input=${typed(at, 'value')} />
          <button type="button" class="button quiet only" aria-label="Remove ${this.what} ${at + 1}" @click=${() => this.set(this.edited.filter((_, index) => index !== at))}>${icon('close')}</button>
        </div>`,
      )}
      <div><button type="button" class="button" @click=${this.more}>${icon('plus')}Add ${this.what}</button></div>
    </div>`;
  }
}
customElements.define('flare-pairs', Pairs);
