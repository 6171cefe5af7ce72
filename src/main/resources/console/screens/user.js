import { html, nothing } from 'lit';
import { admin, me } from '../api.js';
import { date } from '../format.js';
import '../parts/access-check.js';
import { badge, fact, note } from '../parts/blocks.js';
import { Detail } from '../parts/detail.js';
import { confirm } from '../parts/dialog.js';
import { icon } from '../parts/icon.js';
import { addButton, attachedRow, attachPolicy, ChooseDialog, listCard, nameLink, row, rowButton } from '../parts/identity.js';
import '../parts/keys.js';
import { PolicyDialog } from '../parts/policy-dialog.js';
import { toast } from '../parts/toast.js';
import { trustCard } from '../parts/trust.js';
import { readAdmin, writeAdmin } from '../settings.js';
import { allGroups, pathOf } from '../users.js';

/** @import { User } from '../users.js' */

/** Shows one user: access keys, permissions, groups and trust rules. @extends {Detail<User>} */
class UserScreen extends Detail {
  collection = 'users';
  label = 'Users';

  /** @param {boolean} enabled */
  async enable(enabled) {
    if (await this.change('PUT', this.path(enabled ? 'enable' : 'disable'))) {
      toast(enabled ? 'The user is enabled.' : 'The user is disabled.');
    }
  }

  async endSessions() {
    const done = await confirm({
      heading: `End all sessions of ${this.route.name}?`,
      description: 'The user’s temporary credentials and console logins stop working immediately. Access keys keep working.',
      action: 'End sessions',
      dangerous: true,
      onAction: () => admin(this.path('end-sessions'), { method: 'PUT' }),
    });
    if (done) {
      toast('The sessions have ended.');
      await this.load();
    }
  }

  /** Saves an inline policy. @param {Partial<PolicyDialog>} values */
  async savePolicy(values) {
    const saved = await new PolicyDialog().ask({ collection: this.path('policies'), ...values });
    await this.load(saved?.warnings);
  }

  /** @param {string} policy */
  async edit(policy) {
    try {
      const { text, etag } = await readAdmin(this.path('policies', policy));
      const hint = 'This policy applies only to this user.';
      await this.savePolicy({ heading: `Inline policy: ${policy}`, policy, text, etag, hint, action: me().viewOnly ? '' : 'Save' });
    } catch (failure) {
      this.failure = failure;
    }
  }

  /** @param {string} policy */
  async removeInline(policy) {
    const path = this.path('policies', policy);
    try {
      const { etag } = await readAdmin(path);
      await confirm({
        heading: `Remove the inline policy ${policy}?`,
        description: 'The policy is stored only with this user, so its document is deleted.',
        action: 'Remove policy',
        dangerous: true,
        onAction: () => writeAdmin(path, { method: 'DELETE' }, etag),
      });
      await this.load();
    } catch (failure) {
      this.failure = failure;
    }
  }

  /** @param {User} user */
  actions(user) {
    const effect = 'All access keys stop working immediately. The user’s buckets and objects are kept.';
    return html`<button class="button" @click=${this.endSessions}>End sessions</button>
      <button class="button" @click=${() => this.enable(!user.enabled)}>${user.enabled ? 'Disable' : 'Enable'}</button>
      <button class="button" @click=${() => this.delete('user', effect)}>${icon('trash')}Delete</button>`;
  }

  /** @param {User} user */
  content(user) {
    return html`${user.enabled ? nothing : note('This user is disabled. None of the access keys work.', 'bad')}
      ${user.suspension ? note(`All keys and sessions are suspended, because ${user.suspension}.`, 'warn') : nothing}
      ${user.provider ? note(describeOrigin(user)) : nothing}
      <flare-key-list .keys=${user.keys} .path="admin/${this.path('keys')}" .mayDisable=${true} .mustExpire=${user.provider !== null && !user.ldapDn}
        .inUse=${me().accessKey}></flare-key-list>
      ${this.permissions(user)} ${this.groups(user)} ${trustCard(user, this.path('trust'), () => this.load())}
      <flare-access-check .user=${user}></flare-access-check>
      ${this.about(user)}`;
  }

  /** @param {User} user */
  permissions(user) {
    const attachment = (/** @type {string} */ policy) => this.path('attached-policies', policy);
    const attach = async () => (await attachPolicy(user.name, user.attachedPolicies, attachment)) && this.load();
    const addInline = () => this.savePolicy({ heading: `New inline policy for ${user.name}` });
    const inline = (/** @type {string} */ policy) =>
      row(
        `inline ${policy}`,
        html`${policy} ${badge('Inline')}`,
        'Applies only to this user.',
        me().viewOnly
          ? html`<button class="button quiet" aria-label="Show ${policy}" @click=${() => this.edit(policy)}>Show</button>`
          : html`${rowButton('Edit', policy, () => this.edit(policy))}
              ${rowButton('Remove', policy, () => this.removeInline(policy))}`,
      );
    return listCard(
      'Permissions',
      html`${addButton('Attach policy', attach)}${addButton('Inline policy', addInline)}`,
      [
        ...user.attachedPolicies.map((policy) => attachedRow(policy, () => this.change('DELETE', attachment(policy)))),
        ...user.policies.map(inline),
      ],
      'This user has only the access that groups, bucket policies and ACLs grant.',
    );
  }

  /** @param {User} user */
  groups(user) {
    const pathFor = (/** @type {string} */ group) => pathOf('groups', group, 'members', user.name);
    const question = {
      heading: `Add ${user.name} to a group`,
      action: 'Add',
      kind: 'Group',
      list: allGroups,
      except: user.groups,
      pathFor,
    };
    return listCard(
      'Groups',
      addButton('Add to group', async () => (await new ChooseDialog().ask(question)) && this.load()),
      user.groups.map((group) =>
        row(
          group,
          nameLink('group', group),
          '',
          rowButton('Remove', `from ${group}`, () => this.change('DELETE', pathFor(group))),
        ),
      ),
      'This user is in no group.',
    );
  }

  /** @param {User} user */
  about(user) {
    return html`<section class="card" aria-label="About">
      <header><h2>About</h2></header>
      <div class="card-body"><dl class="facts">
        ${fact('Full name', user.displayName)} ${fact('E-mail', user.email)} ${fact('Created', date(user.created))}
        ${fact('Canonical ID', html`<code>${user.id}</code>`)}
      </dl></div>
    </section>`;
  }
}
customElements.define('flare-user', UserScreen);

/** @param {User} user */
function describeOrigin(user) {
  return user.ldapDn
    ? `This user is ${user.ldapDn} in the LDAP directory, which decides the membership of linked groups.`
    : `This user logs in through ${user.provider}. Each login updates the groups and policies that come from there.`;
}
