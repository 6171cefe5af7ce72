/** The base class of the console's elements, and helpers for polling. */

import { LitElement } from 'lit';
import { ServerError, Unreachable } from '../api.js';
import { parse } from '../routes.js';

/** Renders without shadow DOM, so that one style sheet applies and labels and ARIA roles work across elements. */
export class Part extends LitElement {
  static properties = Part.reactive('failure');

  /** Declares the properties whose changes render the element again. @param {string[]} names @returns {import('lit').PropertyDeclarations} */
  static reactive(...names) {
    return Object.fromEntries(names.map((name) => [name, {}]));
  }

  /** The error to show. @type {unknown} */
  failure = undefined;

  connectedCallback() {
    unhide(this);
    super.connectedCallback();
  }

  createRenderRoot() {
    return this;
  }

  /** Returns a listener that stores a field's value in a property. @param {string} name */
  setter(name, trims = false) {
    return (/** @type {any} */ { target }) =>
      Object.assign(this, { [name]: target.type === 'checkbox' ? target.checked : trims ? target.value.trim() : target.value });
  }
}

/** Base class for a screen whose content depends on the URL. */
export class Screen extends Part {
  static properties = Part.reactive('route');

  route = parse('');
}

/** Moves class field values into Lit's reactive properties. Otherwise the fields would shadow them. @param {any} part */
function unhide(part) {
  for (const name of part.constructor.elementProperties.keys()) {
    if (Object.hasOwn(part, name)) {
      const value = part[name];
      delete part[name];
      part[name] = value;
    }
  }
}

const LATE_MILLIS = 5000;

/**
 * Reports an error if a response takes too long.
 * @param {(description: Error) => void} report
 * @returns {ReturnType<typeof setTimeout>} a timer to clear when the response arrives
 */
export function whenLate(report) {
  return setTimeout(() => report(new Error('No response from the server for 5 seconds. Still trying.')), LATE_MILLIS);
}

/**
 * Polls the server while the host element is attached and the page is visible. A failure is shown but does not stop the polling.
 * @template T
 */
export class Poll {
  /** @type {T | undefined} */
  value;
  /** @type {unknown} */
  failure;
  /** @type {AbortController | undefined} */
  #running;

  /**
   * @param {import('lit').ReactiveControllerHost} host
   * @param {(signal: AbortSignal) => Promise<T> | T} load
   * @param {number} everySeconds
   */
  constructor(host, load, everySeconds) {
    this.host = host;
    this.load = load;
    this.everySeconds = everySeconds;
    host.addController(this);
  }

  hostConnected() {
    if (this.#running) {
      this.now();
    }
  }

  /** Starts the first poll. If the host's module was loaded on demand, Lit sets its properties only in its first update. */
  hostUpdate() {
    if (!this.#running) {
      this.now();
    }
  }

  hostDisconnected() {
    // The first update can still follow, and must not start the polling.
    this.#running ??= new AbortController();
    this.#running.abort();
  }

  /** Polls immediately, and then at the usual interval. */
  now() {
    this.#running?.abort();
    this.#running = new AbortController();
    void this.#run(this.#running.signal);
  }

  /** @param {AbortSignal} signal */
  async #run(signal) {
    while (!signal.aborted) {
      if (!document.hidden || this.value === undefined) {
        await this.#once(signal);
      }
      await new Promise((resolve) => setTimeout(resolve, this.everySeconds * 1000));
    }
  }

  /** @param {AbortSignal} signal */
  async #once(signal) {
    const late = whenLate((description) => this.#update(description));
    try {
      const value = await this.load(signal);
      if (!signal.aborted) {
        this.value = value;
        this.#update(undefined);
      }
    } catch (failure) {
      if (!signal.aborted) {
        this.#update(failure);
        if (!(failure instanceof ServerError || failure instanceof Unreachable)) {
          reportError(failure);
        }
      }
    } finally {
      clearTimeout(late);
    }
  }

  /** @param {unknown} failure */
  #update(failure) {
    this.failure = failure;
    this.host.requestUpdate();
  }
}
