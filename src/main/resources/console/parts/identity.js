/** Templates and a dialog that the screens for users, groups and policies share. */
import { html, nothing } from 'lit';
import { admin } from '../api.js';
import { link } from '../routes.js';
import { allPolicies, describePolicy } from '../users.js';
import { ifMayChange, note, tabBar, waiting } from './blocks.js';
import { Dialog } from './dialog.js';
import { icon } from './icon.js';
import { keyedList } from './keyed-list.js';

const TABS = [
  ['users', 'Users'],
  ['groups', 'Groups'],
  ['policies', 'Policies'],
  ['encryption', 'Encryption keys'],
];

/** @param {string} current */
export const tabs = (current) => tabBar('Access management', TABS, current);

/** @param {string} label @param {() => unknown} onClick */
export const addButton = (label, onClick) => ifMayChange(html`<button class="button" @click=${onClick}>${icon('plus')}${label}</button>`);

/** Renders a button in a table row. @param {string} verb @param {string} subject @param {() => unknown} onClick */
export const rowButton = (verb, subject, onClick) =>
  ifMayChange(html`<button class="button quiet" aria-label="${verb} ${subject}" @click=${onClick}>${verb}</button>`);

/** @param {string} id unique within the card @param {unknown} name @param {unknown} description @param {unknown} [buttons] */
export const row = (id, name, description, buttons = nothing) => ({
  id,
  template: html`<tr>
    <th scope="row">${name}${description ? html`<br /><span class="small muted">${description}</span>` : nothing}</th>
    <td class="number">${buttons}</td>
  </tr>`,
});

/** Renders a link to a user, a group or a policy. @param {"user" | "group" | "policy"} screen @param {string} name */
export const nameLink = (screen, name) => html`<a href=${link(screen, name)}>${name}</a>`;

/** @param {string} policy @param {() => unknown} onDetach */
export const attachedRow = (policy, onDetach) =>
  row(policy, nameLink('policy', policy), describePolicy(policy), rowButton('Detach', policy, onDetach));

/**
 * Renders a card with rows from {@link row}.
 * @param {string} title
 * @param {unknown} buttons
 * @param {ReturnType<typeof row>[]} rows
 * @param {string} whenEmpty
 */
export const listCard = (title, buttons, rows, whenEmpty) =>
  html`<section class="card" aria-label=${title}>
    <header><h2>${title}</h2>${buttons}</header>
    ${
      rows.length === 0
        ? html`<p class="card-body muted">${whenEmpty}</p>`
        : html`<table><thead class="sr-only"><tr><th>Name</th><th>Actions</th></tr></thead>
            <tbody>${keyedList(rows, ['id'], (each) => each.template)}</tbody></table>`
    }
  </section>`;

/** Lets the administrator choose a user, a group or a policy, and adds it with a PUT request. @extends {Dialog<boolean>} */
export class ChooseDialog extends Dialog {
  static properties = Dialog.reactive('names', 'chosen');

  /** The label of the list, such as "Policy". */
  kind = '';
  /** @type {() => Promise<{ name: string }[]>} */
  list = async () => [];
  /** The names that were added before. @type {string[]} */
  except = [];
  /** @type {(name: string) => string} */
  describe = () => '';
  /** @type {(name: string) => string} */
  pathFor = () => '';
  /** @type {string[] | undefined} */
  names = undefined;
  chosen = '';

  connectedCallback() {
    super.connectedCallback();
    void this.prepare(async () => ({ names: (await this.list()).map(({ name }) => name).filter((name) => !this.except.includes(name)) }));
  }

  get ready() {
    return this.chosen !== '';
  }

  content() {
    const kind = this.kind.toLowerCase();
    if (this.names === undefined) {
      return this.failure ? nothing : waiting(2);
    }
    if (this.names.length === 0) {
      return note(`There is no other ${kind}. Create one first.`);
    }
    return html`<label class="field"><span>${this.kind}</span>
      <select @change=${this.setter('chosen')}>
        <option value="">Choose a ${kind}</option>
        ${this.names.map((name) => html`<option value=${name}>${name}</option>`)}
      </select>
      <small>${this.describe(this.chosen)}</small></label>`;
  }

  async act() {
    await admin(this.pathFor(this.chosen), { method: 'PUT' });
    return true;
  }
}
customElements.define('flare-choose', ChooseDialog);

/**
 * Asks for a policy and attaches it. Resolves with true if a policy was attached.
 * @param {string} holder the name of the user or the group
 * @param {string[]} except
 * @param {(policy: string) => string} pathFor
 */
export const attachPolicy = (holder, except, pathFor) =>
  new ChooseDialog().ask({
    heading: `Attach a policy to ${holder}`,
    action: 'Attach',
    kind: 'Policy',
    list: allPolicies,
    describe: describePolicy,
    except,
    pathFor,
  });
