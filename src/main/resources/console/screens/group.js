import { html, nothing } from 'lit';
import { note } from '../parts/blocks.js';
import { Detail } from '../parts/detail.js';
import { icon } from '../parts/icon.js';
import { addButton, attachedRow, attachPolicy, ChooseDialog, listCard, nameLink, row, rowButton } from '../parts/identity.js';
import { allUsers } from '../users.js';

/** @import { Group } from '../users.js' */

/** Shows one group with its policies and members. @extends {Detail<Group>} */
class GroupScreen extends Detail {
  collection = 'groups';
  label = 'Groups';

  actions() {
    const effect = 'Only a group without members can be deleted. Its policies are kept.';
    return html`<button class="button" @click=${() => this.delete('group', effect)}>${icon('trash')}Delete</button>`;
  }

  /** @param {Group} group */
  content(group) {
    return html`${group.ldapDn ? note(`This group is linked to ${group.ldapDn} in the LDAP directory. People become members at their first login.`) : nothing}
      ${this.policies(group)} ${this.members(group)}`;
  }

  /** @param {Group} group */
  policies(group) {
    const pathFor = (/** @type {string} */ policy) => this.path('policies', policy);
    return listCard(
      'Policies',
      addButton('Attach policy', async () => (await attachPolicy(group.name, group.policies, pathFor)) && this.load()),
      group.policies.map((policy) => attachedRow(policy, () => this.change('DELETE', pathFor(policy)))),
      'This group has no policies, so it gives its members no permissions.',
    );
  }

  /** @param {Group} group */
  members(group) {
    const pathFor = (/** @type {string} */ user) => this.path('members', user);
    const question = {
      heading: `Add a member to ${group.name}`,
      action: 'Add',
      kind: 'User',
      list: allUsers,
      except: group.members,
      pathFor,
    };
    return listCard(
      'Members',
      addButton('Add member', async () => (await new ChooseDialog().ask(question)) && this.load()),
      group.members.map((user) =>
        row(
          user,
          nameLink('user', user),
          '',
          rowButton('Remove', user, () => this.change('DELETE', pathFor(user))),
        ),
      ),
      'This group has no members.',
    );
  }
}
customElements.define('flare-group', GroupScreen);
