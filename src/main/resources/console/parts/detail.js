/** The base class of the screens that show one user, group or policy. */
import { html, nothing } from 'lit';
import { admin } from '../api.js';
import { go, link } from '../routes.js';
import { readAdmin, writeAdmin } from '../settings.js';
import { pathOf } from '../users.js';
import { crumbs, errorNote, heading, ifMayChange, note, waiting } from './blocks.js';
import { confirm } from './dialog.js';
import { Screen } from './part.js';
import { toast } from './toast.js';

/**
 * Subclasses set collection and label, and implement actions() and content().
 * @template Value
 */
export class Detail extends Screen {
  static properties = Screen.reactive('value', 'warnings');

  /** The name of the list, both in the admin API and as a screen. */
  collection = '';
  /** The heading of that list. */
  label = '';
  /** @type {Value | undefined} */
  value = undefined;
  etag = '';
  /** Warnings about the policy that was saved last. @type {string[]} */
  warnings = [];

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('route')) {
      document.title = `${this.route.name} – Flare`;
      Object.assign(this, { value: undefined, failure: undefined, warnings: [] });
      void this.load();
    }
  }

  /** Returns the admin path of this item, or of something below it. @param {string[]} below */
  path(...below) {
    return pathOf(this.collection, this.route.name, ...below);
  }

  /** @param {string[]} [warnings] */
  async load(warnings = []) {
    const path = this.path();
    const result = await readAdmin(path).catch((failure) => ({ failure }));
    if (path === this.path()) {
      Object.assign(this, { failure: undefined, warnings }, result);
    }
  }

  /**
   * Sends a change to the admin API, and shows the result. Resolves with true if the change succeeded.
   * @param {string} method
   * @param {string} path
   */
  async change(method, path) {
    try {
      await admin(path, { method });
    } catch (failure) {
      this.failure = failure;
      scrollTo(0, 0);
      return false;
    }
    await this.load();
    return true;
  }

  /** Asks for confirmation, deletes this item and returns to the list. @param {string} kind @param {string} description */
  async delete(kind, description) {
    const { name } = this.route;
    const { etag } = this;
    const done = await confirm({
      heading: `Delete the ${kind} ${name}?`,
      description,
      action: `Delete ${kind}`,
      dangerous: true,
      onAction: () => writeAdmin(this.path(), { method: 'DELETE' }, etag),
    });
    if (done) {
      toast(`${name} deleted.`);
      go(link(this.collection));
    } else {
      await this.load();
    }
  }

  /** Renders the buttons next to the heading. @param {Value} _value @returns {unknown} */
  actions(_value) {
    return nothing;
  }

  /** @param {Value} _value @returns {unknown} */
  content(_value) {
    return nothing;
  }

  render() {
    const { value } = this;
    const steps = [{ name: this.label, href: link(this.collection) }];
    return html`${heading(crumbs(steps, this.route.name), value ? ifMayChange(this.actions(value)) : nothing)}
      <div class="stack panels" @changed=${() => this.load()}>
        ${errorNote(this.failure)} ${this.warnings.map((warning) => note(`The policy was saved with a warning: ${warning}.`, 'warn'))}
        ${value ? this.content(value) : this.failure ? nothing : html`<div class="card pad">${waiting(4)}</div>`}
      </div>`;
  }
}
