import { html } from 'lit';
import { count } from '../format.js';
import { badge, empty, errorNote, heading, ifMayChange, waitingRows } from '../parts/blocks.js';
import { icon } from '../parts/icon.js';
import { tabs } from '../parts/identity.js';
import { keyedList } from '../parts/keyed-list.js';
import { Part, Poll } from '../parts/part.js';
import { toast } from '../parts/toast.js';
import { NewUserDialog, SecretDialog } from '../parts/user-dialogs.js';
import { go, link } from '../routes.js';
import { allUsers, OWN_KEYS } from '../users.js';

/** @import { User } from '../users.js' */

/** Lists all users except root. */
class Users extends Part {
  static properties = Part.reactive('find');

  find = '';
  users = new Poll(this, allUsers, 30);

  async create() {
    const issued = await new NewUserDialog().ask();
    if (issued) {
      if (issued.accessKey) {
        await new SecretDialog().ask({ issued });
      } else if (issued.problem) {
        toast(`The user has no permissions yet. ${issued.problem}`);
      }
      go(link('user', issued.user));
    }
  }

  render() {
    const all = this.users.value;
    const found = all?.filter((user) =>
      `${user.name} ${user.displayName ?? ''} ${user.keys.map((key) => key.accessKey)}`.toLowerCase().includes(this.find),
    );
    return html`${heading('Users', ifMayChange(html`<button class="button primary" @click=${this.create}>${icon('plus')}New user</button>`))}
      ${tabs('users')} ${errorNote(this.users.failure)}
      <div class="toolbar">
        <div class="find">${icon('search')}<input type="search" aria-label="Find a user or an access key" placeholder="Find a user or an access key" @input=${(
          /** @type {any} */ event,
        ) => {
          this.find = event.target.value.trim().toLowerCase();
        }} /></div>
        <span class="end muted">${all ? count(all.length, 'user') : ''}</span>
      </div>
      <section class="card" aria-label="Users">
        ${
          all?.length === 0
            ? empty(
                'users',
                'No users yet',
                'Create a separate user for each person and application, so that you can revoke their access individually.',
              )
            : found?.length === 0
              ? empty('search', 'Nothing found', `No user and no access key contains “${this.find}”.`)
              : this.table(found)
        }
      </section>`;
  }

  /** @param {User[] | undefined} users */
  table(users) {
    return html`<table aria-busy=${users === undefined}>
      <thead><tr><th>Name</th><th>State</th><th class="extra">Policies</th><th class="extra">Groups</th><th class="number extra">Keys</th></tr></thead>
      <tbody>${
        users === undefined
          ? waitingRows(5, this.users.failure)
          : keyedList(
              users,
              ['name'],
              (user) => html`<tr>
                <th scope="row"><a class="name" href=${link('user', user.name)}>${icon('user')}<span>${user.name}</span></a></th>
                <td>${user.enabled ? badge('Enabled', 'good') : badge('Disabled', 'bad')}</td>
                <td class="extra">${badges([...user.attachedPolicies.filter((policy) => policy !== OWN_KEYS), ...user.policies])}</td>
                <td class="extra">${badges(user.groups)}</td>
                <td class="number extra">${user.keys.filter((key) => key.enabled && !key.expired).length}</td>
              </tr>`,
            )
      }</tbody>
    </table>`;
  }
}
customElements.define('flare-users', Users);

/** @param {string[]} names */
const badges = (names) => names.map((name) => html`${badge(name)} `);
