/** A user's trust rules, which let the holders of an identity provider's tokens act as that user. */
import { html } from 'lit';
import { admin } from '../api.js';
import { confirm, Dialog } from './dialog.js';
import { addButton, listCard, row, rowButton } from './identity.js';
import './pairs.js';

/** @import { TrustRule, User } from '../users.js' */

/** @param {TrustRule} rule */
const claimsOf = (rule) => Object.entries(rule.claims).map(([claim, pattern]) => `${claim} = ${pattern}`);

/**
 * @param {User} user
 * @param {string} path the admin path of the user's trust rules
 * @param {() => void} onChange
 */
export function trustCard(user, path, onChange) {
  const add = async () => (await new TrustDialog().ask({ heading: `New trust rule for ${user.name}`, path })) && onChange();
  const remove = async (/** @type {TrustRule} */ rule) =>
    (await confirm({
      heading: 'Remove the trust rule?',
      description: 'Temporary credentials that were already issued stay valid until they expire. To revoke them, choose “End sessions”.',
      action: 'Remove rule',
      dangerous: true,
      onAction: () => admin(`${path}/remove`, { method: 'POST', json: rule }),
    })) && onChange();
  return listCard(
    'Trust rules',
    addButton('Add rule', add),
    user.trust.map((rule) =>
      row(
        JSON.stringify(rule),
        rule.provider,
        claimsOf(rule).map((claim) => html`<code>${claim}</code><br />`),
        rowButton('Remove', `the rule for ${rule.provider} with ${claimsOf(rule).join(', ')}`, () => remove(rule)),
      ),
    ),
    'A trust rule lets a Kubernetes pod or a CI job get temporary credentials of this user, without a stored key.',
  );
}

/** @extends {Dialog<boolean>} */
class TrustDialog extends Dialog {
  static properties = Dialog.reactive('provider', 'claims');

  action = 'Add rule';
  wide = true;
  path = '';
  provider = '';
  /** @type {import('../metadata.js').Pair[]} */
  claims = [{ name: 'sub', value: '' }];

  get ready() {
    return this.provider !== '' && this.claims.some(({ value }) => value.trim() !== '');
  }

  content() {
    return html`<label class="field"><span>Provider</span>
        <input autofocus autocapitalize="none" @input=${this.setter('provider', true)} />
        <small>The name of an identity provider in the settings below flare.oidc.</small></label>
      <fieldset class="stack"><legend>Claims</legend>
        <p class="hint">A token must match every claim. In a value, * stands for any text, as in system:serviceaccount:db:*.</p>
        <flare-pairs what="claim" .pairs=${this.claims} @pairs=${(/** @type {CustomEvent} */ event) => {
          this.claims = event.detail;
        }}></flare-pairs>
      </fieldset>`;
  }

  async act() {
    const entries = this.claims.map(({ name, value }) => [name.trim(), value.trim()]).filter(([name, value]) => name || value);
    const claims = Object.fromEntries(entries);
    if (Object.keys(claims).length < entries.length) {
      throw new Error('A claim is listed twice. To accept either value, add a separate rule for each');
    }
    await admin(`${this.path}/add`, { method: 'POST', json: { provider: this.provider, claims } });
    return true;
  }
}
customElements.define('flare-trust', TrustDialog);
