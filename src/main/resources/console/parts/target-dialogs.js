/** Dialogs that add, change and test a target. */

import { html, nothing } from 'lit';
import { forConsole } from '../advice.js';
import { admin } from '../api.js';
import { readAdmin, writeAdmin } from '../settings.js';
import { KINDS, OPTIONS, targetPath } from '../targets.js';
import { note, waiting } from './blocks.js';
import { confirm, Dialog } from './dialog.js';
import { FormDialog } from './form-dialog.js';

/** @import { Target } from '../targets.js' */

/** Adds or edits a target. Sends only the edited options, because the server returns neither secrets nor the path of a webhook. */
class TargetDialog extends FormDialog {
  /** @type {Target | undefined} */
  stored = undefined;
  etag = '';

  /** The name of the field that lists the allowed buckets. */
  get list() {
    return KINDS[this.values.kind].isStore ? 'pairs' : 'buckets';
  }

  get ready() {
    const needsList = KINDS[this.values.kind].isStore || Boolean(this.stored?.buckets.length);
    return ['name', 'url', ...(needsList ? [this.list] : [])].every((field) => this.values[field]?.trim());
  }

  content() {
    const kind = KINDS[this.values.kind];
    const kinds = Object.entries(KINDS).map(([name, each]) => [name, `${each.label} (${each.isStore ? 'replication' : 'notifications'})`]);
    const addressHint = this.stored ? 'To change the address, enter all of it, and enter the secrets again' : `Such as ${kind.example}`;
    return html`${this.stored ? nothing : html`<div class="fields">${this.input('name', 'Name')}${this.select('kind', 'Kind', kinds)}</div>`}
      ${this.input('url', kind.address, addressHint)}
      ${this.stored && kind.isStore && this.edits.url ? note('If this address belongs to another store, resync the replication afterwards.', 'warn') : nothing}
      ${kind.options.map((name) => this.option(name))}
      ${
        kind.isStore
          ? this.input('pairs', 'Allowed bucket pairs', 'Each as LOCAL:REMOTE, separated by commas, such as photos:photos-copy')
          : this.input(
              'buckets',
              'Allowed buckets',
              'Names separated by commas, or * for all buckets. Empty means the buckets that root owns',
            )
      }
      <details><summary>More options</summary><div class="stack">${kind.more.map((name) => this.option(name))}</div></details>`;
  }

  /** @param {string} name */
  option(name) {
    const { label, hint, type } = OPTIONS[name];
    if (type === 'flag') {
      return this.checkbox(name, label, hint);
    }
    if (type === 'pem') {
      return this.textarea(name, label, hint);
    }
    if (this.stored?.secrets.includes(name)) {
      return html`<div>${this.input(name, label, 'Leave empty to keep the stored value', 'password')}
        ${this.checkbox(`remove ${name}`, `Remove the stored ${label.toLowerCase()}`)}</div>`;
    }
    return this.input(name, label, hint, type === 'secret' ? 'password' : 'text');
  }

  /** Returns the edited options. An empty value restores the option's default. */
  editedOptions() {
    const kind = KINDS[this.values.kind];
    const edited = ['url', ...kind.options, ...kind.more].filter((name) => name in this.edits || this.edits[`remove ${name}`]);
    return Object.fromEntries(
      edited.map((name) => [name, this.edits[name] === Boolean(OPTIONS[name]?.onByDefault) ? '' : (this.edits[name] ?? '')]),
    );
  }

  async act() {
    const { name, kind } = this.values;
    const { list } = this;
    const names = this.edits[list]
      ?.replace(/\s*:\s*/g, ':')
      .split(/[\s,]+/)
      .filter(Boolean);
    const json = { kind, options: this.editedOptions(), [list]: names?.length ? names : undefined };
    const conflict = this.stored ? undefined : `A target named ${name} already exists. Choose another name, or edit that target`;
    await writeAdmin(targetPath(name.trim()), { method: this.stored ? 'PATCH' : 'POST', json }, this.etag, conflict);
    return true;
  }
}
customElements.define('flare-target-dialog', TargetDialog);

/** Returns the value of every checkbox. @param {Record<string, string>} options */
const flagsOf = (options) =>
  Object.fromEntries(
    Object.entries(OPTIONS)
      .filter(([, option]) => option.type === 'flag')
      .map(([name, option]) => [name, name in options ? options[name] === 'true' : option.onByDefault]),
  );

export const addTarget = () =>
  new TargetDialog().ask({ heading: 'New target', action: 'Add target', initial: { kind: 'webhook', ...flagsOf({}) } });

/** @param {string} name */
export async function editTarget(name) {
  const { value: stored, etag } = await readAdmin(targetPath(name));
  const { kind, options, buckets, pairs } = stored;
  const initial = { ...options, ...flagsOf(options), name, kind, buckets: buckets.join(', '), pairs: pairs.join(', ') };
  return new TargetDialog().ask({ heading: `Edit ${name}`, stored, etag, initial });
}

/** @param {string} name */
export async function removeTarget(name) {
  const { etag } = await readAdmin(targetPath(name));
  const description = 'The address and the credentials of the target are deleted. A target that a bucket uses cannot be removed.';
  const onAction = () => writeAdmin(targetPath(name), { method: 'DELETE' }, etag);
  return confirm({ heading: `Remove ${name}?`, description, action: 'Remove', dangerous: true, onAction });
}

class TestDialog extends Dialog {
  static properties = Dialog.reactive('checks');

  action = '';
  name = '';
  /** @type {{ ok: boolean, message: string }[] | undefined} */
  checks = undefined;

  connectedCallback() {
    super.connectedCallback();
    void this.prepare(async () => ({ checks: (await admin(`${targetPath(this.name)}/test`, { method: 'POST' })).checks }));
  }

  content() {
    const results = this.checks?.map(({ ok, message }) =>
      note(html`<strong>${ok ? 'Passed' : 'Failed'}:</strong> ${forConsole(message)}`, ok ? 'good' : 'bad'),
    );
    return html`<div class="stack" aria-live="polite">${results ?? (this.failure ? nothing : waiting(2))}</div>`;
  }
}
customElements.define('flare-target-test', TestDialog);

/** @param {string} name */
export const testTarget = (name) => new TestDialog().ask({ heading: `Test of ${name}`, name });
