/** Toast notifications, in a live region that screen readers announce. */
import { html, nothing } from 'lit';
import { icon } from './icon.js';
import { Part } from './part.js';

const SHOWN_MILLIS = 7000;
/** A long message, such as an error, stays until a slow reader has finished it. */
const MILLIS_PER_CHARACTER = 150;

class Toasts extends Part {
  static properties = Part.reactive('message');

  message = '';
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /** @param {string} message */
  show(message) {
    this.message = message;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#hide(), Math.max(SHOWN_MILLIS, message.length * MILLIS_PER_CHARACTER));
  }

  #hide() {
    this.message = '';
  }

  render() {
    const hide = html`<button class="button only" aria-label="Hide this message" @click=${this.#hide}>${icon('close')}</button>`;
    return html`<div role="status">${this.message ? html`<div class="toast"><span>${this.message}</span> ${hide}</div>` : nothing}</div>`;
  }
}
customElements.define('flare-toasts', Toasts);

/** @param {string} message */
export function toast(message) {
  /** @type {Toasts | null} */ (document.querySelector('flare-toasts'))?.show(message);
}
