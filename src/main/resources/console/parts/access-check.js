import { html, nothing } from 'lit';
import { admin } from '../api.js';
import { sentence } from '../format.js';
import { pathOf } from '../users.js';
import { note } from './blocks.js';
import { problem } from './dialog.js';
import './pairs.js';
import { Part } from './part.js';

const COMMON_ACTIONS = [
  's3:GetObject',
  's3:PutObject',
  's3:DeleteObject',
  's3:ListBucket',
  's3:ListAllMyBuckets',
  's3:CreateBucket',
  's3:DeleteBucket',
  's3:PutBucketPolicy',
  'flare:Administer',
  'flare:ManageOwnKeys',
];

/** @typedef {{ allowed: boolean, action: string, resource: string, reason: string, notes: string[] }} Answer */

/** Asks the server whether a user may perform an action, and shows the statement that decides it. */
class AccessCheck extends Part {
  static properties = Part.reactive('user', 'answer');

  /** @type {import('../users.js').User | undefined} */
  user = undefined;
  /** @type {Answer | undefined} */
  answer = undefined;
  /** @type {AbortController | undefined} */
  #running;

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('user')) {
      this.clear();
    }
  }

  /** Removes the result, which is outdated after a change to the form or to the user's permissions. */
  clear() {
    this.#running?.abort();
    this.answer = undefined;
    this.failure = undefined;
  }

  /** @param {SubmitEvent} event */
  async check(event) {
    event.preventDefault();
    this.clear();
    this.#running = new AbortController();
    const { signal } = this.#running;
    const fields = [...new FormData(/** @type {HTMLFormElement} */ (event.target))].map(([name, value]) => [name, String(value).trim()]);
    const conditions = /** @type {import('./pairs.js').Pairs} */ (this.querySelector('flare-pairs')).value;
    const query = [...fields.filter(([, value]) => value !== ''), ...conditions.map(({ name, value }) => ['context', `${name}=${value}`])]
      .map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
      .join('&');
    try {
      this.answer = await admin(`${pathOf('users', this.user?.name ?? '', 'can')}?${query}`, { signal });
    } catch (failure) {
      this.failure = signal.aborted ? undefined : failure;
    }
  }

  render() {
    return html`<section class="card" aria-label="Check access">
      <header><h2>Check access</h2></header>
      <form class="card-body stack" @submit=${this.check} @input=${this.clear} @pairs=${{ handleEvent: () => this.clear(), capture: true }}>
        <div class="fields">
          <label class="field"><span>Action</span>
            <input name="action" required list="common-actions" placeholder="s3:GetObject" autocapitalize="none" /></label>
          <label class="field"><span>Resource</span>
            <input name="resource" placeholder="bucket/key" autocapitalize="none" /></label>
          <label class="field"><span>With the key</span>
            <select name="key">
              <option value="">Any key without a limit</option>
              ${this.user?.keys.map(({ accessKey, name }) => html`<option value=${accessKey}>${name ? `${name} (${accessKey})` : accessKey}</option>`)}
            </select></label>
        </div>
        <datalist id="common-actions">${COMMON_ACTIONS.map((action) => html`<option value=${action}></option>`)}</datalist>
        <flare-pairs what="condition key"></flare-pairs>
        <div><button class="button primary">Check</button></div>
        ${problem(this.failure)}
        <div role="status">${this.answer ? this.result(this.answer) : nothing}</div>
      </form>
    </section>`;
  }

  /** @param {Answer} answer */
  result({ allowed, action, resource, reason, notes }) {
    return note(
      html`<strong>${sentence(reason)}</strong>
        <p><code>${action}</code> on <code>${resource}</code></p>
        ${notes.map((text) => html`<p class="small">${sentence(text)}</p>`)}`,
      allowed ? 'good' : 'bad',
    );
  }
}
customElements.define('flare-access-check', AccessCheck);
