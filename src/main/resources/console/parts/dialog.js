/** A question that the page waits for: the browser's own dialog, which keeps the focus and gives it back. */
import { html, nothing } from 'lit';
import { sentence } from '../format.js';
import { icon } from './icon.js';
import { Part } from './part.js';

/**
 * Subclasses say what it shows and does.
 * @template [Result=void]
 */
export class Dialog extends Part {
  /** @type {import('lit').PropertyDeclarations} */
  static properties = { busy: { state: true }, failure: { state: true } };

  heading = '';
  /** Of the button that does it; empty: there is none. */
  action = 'Save';
  dangerous = false;
  wide = false;
  busy = false;
  /** @type {unknown} */
  failure = undefined;
  /** @type {(result: Result | undefined) => void} */
  #resolve = () => {};

  /**
   * Shows it, and is resolved with what came of it; undefined where people thought better of it.
   * @param {Partial<this>} [values]
   * @returns {Promise<Result | undefined>}
   */
  ask(values = {}) {
    Object.assign(this, values);
    document.body.append(this);
    return new Promise((resolve) => {
      this.#resolve = resolve;
    });
  }

  firstUpdated() {
    this.box.showModal();
  }

  get box() {
    return /** @type {HTMLDialogElement} */ (this.querySelector('dialog'));
  }

  /** What stands between heading and buttons. @returns {unknown} */
  content() {
    return nothing;
  }

  /** Does it; what it throws is shown, and the dialog stays. @returns {Promise<Result>} */
  async act() {
    throw new Error('says nothing of what to do');
  }

  /** Whether the button can be pressed. */
  get ready() {
    return true;
  }

  /** @param {Event} event */
  async submit(event) {
    event.preventDefault();
    if (this.busy || !this.ready) {
      return;
    }
    this.busy = true;
    this.failure = undefined;
    try {
      this.close(await this.act());
    } catch (failure) {
      this.failure = failure;
    } finally {
      this.busy = false;
    }
  }

  /** @param {Result} [result] */
  close(result) {
    this.#resolve(result);
    this.box.close();
  }

  /** The dialog was closed, by whatever. */
  gone() {
    this.#resolve(undefined);
    this.remove();
  }

  render() {
    const button = this.dangerous ? 'button danger' : 'button primary';
    return html`<dialog class=${this.wide ? 'wide' : ''} aria-labelledby="dialog-heading" @close=${this.gone}>
      <form @submit=${this.submit}>
        <h2 id="dialog-heading">${this.heading}</h2>
        ${this.content()} ${this.failure ? problem(this.failure) : nothing}
        <footer>
          <button type="button" class="button" @click=${() => this.close()}>${this.action ? 'Cancel' : 'Close'}</button>
          ${
            this.action
              ? html`<button class=${button} ?disabled=${this.busy || !this.ready}>${this.busy ? 'One moment…' : this.action}</button>`
              : nothing
          }
        </footer>
      </form>
    </dialog>`;
  }
}

/** A failure in the server's words. @param {unknown} failure */
export const problem = (failure) => html`<div class="note bad" role="alert">${icon('alert')}<div>${sentence(failure)}</div></div>`;

/** @extends {Dialog<boolean>} */
class Confirm extends Dialog {
  /** @type {unknown} */
  words = '';
  /** @type {() => Promise<unknown>} */
  does = async () => {};

  content() {
    return html`<p>${this.words}</p>`;
  }

  async act() {
    await this.does();
    return true;
  }
}
customElements.define('flare-confirm', Confirm);

/**
 * Asks before something is done, does it, and tells whether it was.
 * @param {{ heading: string, words: unknown, action: string, dangerous?: boolean, does?: () => Promise<unknown> }} question
 */
export const confirm = (question) => new Confirm().ask(question);
