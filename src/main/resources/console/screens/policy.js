import { html, nothing } from 'lit';
import { count } from '../format.js';
import { note } from '../parts/blocks.js';
import { copied } from '../parts/copy.js';
import { Detail } from '../parts/detail.js';
import { icon } from '../parts/icon.js';
import { listCard, nameLink, row } from '../parts/identity.js';
import { PolicyDialog } from '../parts/policy-dialog.js';
import { pretty } from '../policies.js';
import { describePolicy } from '../users.js';

/** @import { NamedPolicy } from '../users.js' */

/** Shows one policy, and the users and groups that have it. @extends {Detail<NamedPolicy>} */
class PolicyScreen extends Detail {
  collection = 'policies';
  label = 'Policies';

  /** @param {NamedPolicy} policy */
  async edit({ name, document, users, groups }) {
    const hint = `A change applies immediately to ${count(users.length, 'user')} and to the members of ${count(groups.length, 'group')}.`;
    const { collection, etag } = this;
    const saved = await new PolicyDialog().ask({ heading: `Policy: ${name}`, collection, policy: name, text: document, hint, etag });
    await this.load(saved?.warnings);
  }

  /** @param {NamedPolicy} policy */
  actions(policy) {
    const effect = 'Only a policy that is attached to no user and no group can be deleted.';
    return policy.builtin
      ? nothing
      : html`<button class="button" @click=${() => this.edit(policy)}>${icon('edit')}Edit</button>
          <button class="button" @click=${() => this.delete('policy', effect)}>${icon('trash')}Delete</button>`;
  }

  /** @param {NamedPolicy} policy */
  content({ name, builtin, document, users, groups }) {
    const holders = [
      ...groups.map((group) => row(`group ${group}`, nameLink('group', group), 'Group')),
      ...users.map((user) => row(`user ${user}`, nameLink('user', user), 'User')),
    ];
    return html`${builtin ? note(`This policy is built in and cannot be changed. ${describePolicy(name)}`) : nothing}
      <section class="card" aria-label="Document">
        <header><h2>Document</h2></header>
        <div class="card-body">${copied(pretty(document), 'Policy')}</div>
      </section>
      ${listCard('Attached to', nothing, holders, 'No user or group has this policy. Attach it on the screen of a user or a group.')}`;
  }
}
customElements.define('flare-policy', PolicyScreen);
