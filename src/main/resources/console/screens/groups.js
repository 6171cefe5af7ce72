import { html } from 'lit';
import { badge, empty, errorNote, heading, ifMayChange, waitingRows } from '../parts/blocks.js';
import { Dialog } from '../parts/dialog.js';
import { icon } from '../parts/icon.js';
import { tabs } from '../parts/identity.js';
import { keyedList } from '../parts/keyed-list.js';
import { Part, Poll } from '../parts/part.js';
import { go, link } from '../routes.js';
import { writeAdmin } from '../settings.js';
import { allGroups, pathOf } from '../users.js';

/** Lists the groups with their policies. */
class Groups extends Part {
  groups = new Poll(this, allGroups, 30);

  async create() {
    const name = await new NewGroupDialog().ask();
    if (name) {
      go(link('group', name));
    }
  }

  render() {
    const all = this.groups.value;
    return html`${heading('Groups', ifMayChange(html`<button class="button primary" @click=${this.create}>${icon('plus')}New group</button>`))}
      ${tabs('groups')} ${errorNote(this.groups.failure)}
      <section class="card" aria-label="Groups">
        ${all?.length === 0 ? empty('users', 'No groups yet', 'A group gives the same policies to all of its members.') : this.table(all)}
      </section>`;
  }

  /** @param {import('../users.js').Group[] | undefined} groups */
  table(groups) {
    return html`<table aria-busy=${groups === undefined}>
      <thead><tr><th>Name</th><th class="extra">Policies</th></tr></thead>
      <tbody>${
        groups
          ? keyedList(
              groups,
              ['name'],
              (group) => html`<tr>
            <th scope="row"><a class="name" href=${link('group', group.name)}>${icon('users')}<span>${group.name}</span></a></th>
            <td class="extra">${group.policies.map((policy) => html`${badge(policy)} `)}</td>
          </tr>`,
            )
          : waitingRows(2, this.groups.failure)
      }</tbody>
    </table>`;
  }
}
customElements.define('flare-groups', Groups);

/** Creates a group and resolves with its name. @extends {Dialog<string>} */
class NewGroupDialog extends Dialog {
  static properties = Dialog.reactive('name');

  heading = 'New group';
  action = 'Create group';

  name = '';

  get ready() {
    return this.name !== '';
  }

  content() {
    return html`<label class="field"><span>Name</span>
      <input autofocus autocapitalize="none" @input=${this.setter('name', true)} /></label>`;
  }

  async act() {
    await writeAdmin(pathOf('groups', this.name), { method: 'PUT' }, '', `A group named ${this.name} already exists. Choose another name`);
    return this.name;
  }
}
customElements.define('flare-new-group', NewGroupDialog);
