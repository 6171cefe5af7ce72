import { html } from 'lit';
import { date, sentence } from '../format.js';
import { badge, errorNote, heading, ifMayChange, waitingRows } from '../parts/blocks.js';
import { confirm } from '../parts/dialog.js';
import { icon } from '../parts/icon.js';
import { tabs } from '../parts/identity.js';
import { keyedList } from '../parts/keyed-list.js';
import { Part, Poll } from '../parts/part.js';
import { PolicyDialog } from '../parts/policy-dialog.js';
import { go, link } from '../routes.js';
import { allPolicies, describePolicy } from '../users.js';

/** Lists the built-in and the named policies. */
class Policies extends Part {
  policies = new Poll(this, allPolicies, 30);

  async create() {
    const saved = await new PolicyDialog().ask({ heading: 'New policy', action: 'Create policy', collection: 'policies' });
    if (saved) {
      if (saved.warnings.length > 0) {
        await confirm({ heading: 'The policy was saved with warnings', description: saved.warnings.map(sentence).join(' '), action: '' });
      }
      go(link('policy', saved.name));
    }
  }

  render() {
    const all = this.policies.value;
    const create = ifMayChange(html`<button class="button primary" @click=${this.create}>${icon('plus')}New policy</button>`);
    return html`${heading('Policies', create)} ${tabs('policies')} ${errorNote(this.policies.failure)}
      <section class="card" aria-label="Policies">
        <table aria-busy=${all === undefined}>
          <thead><tr><th>Name</th><th>Kind</th><th class="extra">Details</th></tr></thead>
          <tbody>${all ? keyedList(all, ['name'], (policy) => this.row(policy)) : waitingRows(3, this.policies.failure)}</tbody>
        </table>
      </section>`;
  }

  /** @param {import('../users.js').NamedPolicy} policy */
  row({ name, builtin, updated }) {
    return html`<tr>
      <th scope="row"><a class="name" href=${link('policy', name)}>${icon('policy')}<span>${name}</span></a></th>
      <td>${badge(builtin ? 'Built-in' : 'Custom')}</td>
      <td class="extra muted">${updated ? `Changed ${date(updated)}` : describePolicy(name)}</td>
    </tr>`;
  }
}
customElements.define('flare-policies', Policies);
