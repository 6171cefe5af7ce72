/** Modal dialogs. They use the native dialog element, which traps and restores the focus. */
import { html, nothing } from 'lit';
import { events } from '../api.js';
import { sentence } from '../format.js';
import { icon } from './icon.js';
import { Part } from './part.js';

/**
 * Base class for dialogs. Subclasses implement content() and act(), and leave the life cycle to this class:
 * while act() runs, the fields are disabled and only the end of the session closes the dialog.
 * @template [Result=void]
 */
export class Dialog extends Part {
  static properties = Part.reactive('busy');

  heading = '';
  /** Label of the submit button, or empty for no button. */
  action = 'Save';
  dangerous = false;
  wide = false;
  /** True to keep the dialog open after the action, so that it can show the result. */
  staysOpen = false;
  /** True to offer "Stop" during a long action. The action must pass {@link signal} to its requests. */
  stoppable = false;
  busy = false;
  /** @type {(result?: Result | Promise<Result | undefined>) => void} */
  #resolve = () => {};
  #stop = new AbortController();
  #listening = new AbortController();
  #loading = new AbortController();

  /**
   * Opens the dialog. Resolves with the result of act(), or with undefined if the user cancels.
   * @param {Partial<this>} [values]
   * @returns {Promise<Result | undefined>}
   */
  ask(values = {}) {
    Object.assign(this, values);
    document.body.append(this);
    const { signal } = this.#listening;
    const { hash } = location;
    events.addEventListener('login', () => this.gone(), { signal });
    events.addEventListener('other', () => this.gone(), { signal });
    // A dialog without an action shows a result, such as a secret key, that the user may not have read yet.
    addEventListener('hashchange', () => location.hash !== hash && this.action && !this.busy && this.close(), { signal });
    addEventListener('beforeunload', (event) => this.busy && event.preventDefault(), { signal });
    return new Promise((resolve) => {
      this.#resolve = resolve;
    });
  }

  firstUpdated() {
    this.box.showModal();
  }

  /** @param {Map<string, unknown>} changed */
  updated(changed) {
    if (changed.has('failure') && this.failure) {
      this.box.scrollTop = this.box.scrollHeight;
    }
  }

  /** Aborted when the user stops the action, or when the dialog closes. */
  get signal() {
    return this.#stop.signal;
  }

  get box() {
    return /** @type {HTMLDialogElement} */ (this.querySelector('dialog'));
  }

  /** Loads properties that the dialog shows, and cancels the previous load. @param {(signal: AbortSignal) => Promise<object>} read */
  async prepare(read) {
    this.#loading.abort();
    this.#loading = new AbortController();
    const { signal } = this.#loading;
    this.failure = undefined;
    const loaded = await read(signal).catch((failure) => ({ failure }));
    if (!signal.aborted) {
      Object.assign(this, loaded);
    }
  }

  /** Renders the content between the heading and the buttons. @returns {unknown} */
  content() {
    return nothing;
  }

  /** Performs the action. If it throws, the dialog stays open and shows the error. @returns {Promise<Result>} */
  async act() {
    throw new Error('Subclasses must implement act()');
  }

  /** True if the submit button is enabled. */
  get ready() {
    return true;
  }

  /** @param {Event} event */
  async submit(event) {
    event.preventDefault();
    if (this.busy || !this.ready) {
      return;
    }
    const focused = /** @type {HTMLElement | null} */ (document.activeElement);
    this.busy = true;
    this.failure = undefined;
    try {
      const result = await this.act();
      if (this.staysOpen) {
        this.action = '';
      } else {
        this.close(result);
      }
    } catch (failure) {
      this.failure = failure;
    } finally {
      this.#stop = this.signal.aborted && this.isConnected ? new AbortController() : this.#stop;
      this.busy = false;
    }
    // Disabling the fields has removed the focus.
    await this.updateComplete;
    focused?.focus({ preventScroll: true });
  }

  /** @param {Result | Promise<Result | undefined>} [result] */
  close(result) {
    this.#resolve(result);
    this.box.close();
    this.gone();
  }

  /** Some browsers ignore the attribute "closedby", and no script can prevent a second Escape from closing the element. */
  #dismissed() {
    if (this.busy && this.isConnected) {
      this.box.showModal();
    } else {
      this.gone();
    }
  }

  /** Handles the closing of the dialog, regardless of the cause. It can be called more than once. */
  gone() {
    this.#stop.abort();
    this.#listening.abort();
    this.#loading.abort();
    this.#resolve(undefined);
    this.remove();
  }

  render() {
    const button = this.dangerous ? 'button danger' : 'button primary';
    return html`<dialog class=${this.wide ? 'wide' : ''} aria-labelledby="dialog-heading" closedby=${this.busy ? 'none' : nothing} @close=${this.#dismissed}>
      <form @submit=${this.submit}>
        <h2 id="dialog-heading">${this.heading}</h2>
        <fieldset role="none" ?disabled=${this.busy}>${this.content()}</fieldset>
        ${problem(this.failure)}
        <footer>
          <button type="button" class="button" ?disabled=${this.busy && !this.stoppable}
            @click=${() => (this.busy ? this.#stop.abort() : this.close())}>${this.busy && this.stoppable ? 'Stop' : this.action ? 'Cancel' : 'Close'}</button>
          ${
            this.action
              ? html`<button class=${button} ?disabled=${this.busy || !this.ready}>${this.busy ? 'Please wait…' : this.action}</button>`
              : nothing
          }
        </footer>
      </form>
    </dialog>`;
  }
}

/** Renders the error, if there is one. @param {unknown} failure */
export const problem = (failure) =>
  failure ? html`<div class="note bad" role="alert">${icon('alert')}<div>${sentence(failure)}</div></div>` : nothing;

/** @extends {Dialog<boolean>} */
class Confirm extends Dialog {
  /** @type {unknown} */
  description = '';
  /** @type {() => Promise<unknown>} */
  onAction = async () => {};

  content() {
    return html`<p>${this.description}</p>`;
  }

  async act() {
    await this.onAction();
    return true;
  }
}
customElements.define('flare-confirm', Confirm);

/**
 * Asks for confirmation and then runs the action. Resolves with true if the action ran.
 * @param {{ heading: string, description: unknown, action: string, dangerous?: boolean, onAction?: () => Promise<unknown> }} question
 */
export const confirm = (question) => new Confirm().ask(question);
