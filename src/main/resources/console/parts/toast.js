/** Toast notifications, in a live region that screen readers announce. */
import { html, nothing } from 'lit';
import { icon } from './icon.js';
import { Part } from './part.js';

const SHOWN_MILLIS = 7000;
/** A long message, such as an error, stays until a slow reader has finished it. */
const MILLIS_PER_CHARACTER = 150;

/** @typedef {{ description: string, action?: string, onAction?: () => void }} Message */

class Toasts extends Part {
  static properties = { message: { state: true } };

  /** @type {Message | null} */
  message = null;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /** @param {Message} message */
  show(message) {
    this.message = message;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#hide(), Math.max(SHOWN_MILLIS, message.description.length * MILLIS_PER_CHARACTER));
  }

  #hide() {
    this.message = null;
  }

  render() {
    const message = this.message;
    return html`<div role="status">${
      message === null
        ? nothing
        : html`<div class="toast">
            <span>${message.description}</span>
            ${
              message.onAction
                ? html`<button
                    class="button"
                    @click=${() => {
                      this.#hide();
                      message.onAction?.();
                    }}
                  >${message.action}</button>`
                : nothing
            }
            <button class="button only" aria-label="Hide this message" @click=${this.#hide}>${icon('close')}</button>
          </div>`
    }</div>`;
  }
}
customElements.define('flare-toasts', Toasts);

/** @param {string} description @param {string} [action] @param {() => void} [onAction] */
export function toast(description, action, onAction) {
  const toasts = /** @type {Toasts | null} */ (document.querySelector('flare-toasts'));
  toasts?.show({ description, action, onAction });
}
