import { html, nothing } from 'lit';
import { send } from '../api.js';
import { bucketPolicy, PLACEHOLDER, requireBucketName } from '../policies.js';
import { requireBucket } from '../settings.js';
import { BucketChoice } from './bucket-choice.js';
import { oneOf } from './panel.js';

const ON_DATE = 'date';

const LIFETIMES = [
  ['1d', 'In 1 day'],
  ['7d', 'In 7 days'],
  ['30d', 'In 30 days'],
  ['90d', 'In 90 days'],
  [ON_DATE, 'At a specific time'],
];

/** @type {[string, string, string][]} */
const LIMITS = [
  ['none', 'No limit', 'The key has all permissions of its user.'],
  ['readonly', 'Read only', 'The key can only list and download.'],
  ['bucket-write', 'Read and write one bucket', ''],
  ['bucket-read', 'Read one bucket', ''],
  ['custom', 'Custom policy', ''],
];

/** Creates an access key with an optional name, expiry and limit. @extends {BucketChoice<import('./user-dialogs.js').IssuedKey>} */
export class NewKeyDialog extends BucketChoice {
  static properties = BucketChoice.reactive('lifetime', 'time', 'limit', 'text');

  heading = 'New access key';
  action = 'Create key';
  /** The path of the user's keys, relative to the page. */
  path = '';
  /** True if the server chooses an expiry for a key that has none. */
  mustExpire = false;
  name = '';
  lifetime = '';
  time = '';
  limit = 'none';
  text = bucketPolicy(PLACEHOLDER, 'read');

  get forBucket() {
    return this.limit.startsWith('bucket-');
  }

  get ready() {
    return (this.lifetime !== ON_DATE || this.time !== '') && (!this.forBucket || this.bucket !== '');
  }

  content() {
    const lifetimes = [['', this.mustExpire ? 'As late as allowed' : 'Never'], ...LIFETIMES];
    return html`<label class="field"><span>Name (optional)</span>
        <input autofocus maxlength="128" placeholder="For example, nightly backup" @input=${this.setter('name', true)} /></label>
      <div class="fields">
        <label class="field"><span>Expires</span>
          <select @change=${this.setter('lifetime')}>${lifetimes.map(([value, label]) => html`<option value=${value}>${label}</option>`)}</select></label>
        ${
          this.lifetime === ON_DATE
            ? html`<label class="field"><span>Local time</span><input type="datetime-local" .value=${this.time} @input=${this.setter('time')} /></label>`
            : nothing
        }
      </div>
      <fieldset><legend>Limit</legend>
        <p class="hint">A limit only removes permissions. A key with a limit or an expiry cannot create other keys.</p>
        ${oneOf('limit', this.limit, LIMITS, (limit) => {
          this.limit = limit;
        })}
      </fieldset>
      ${this.forBucket ? this.bucketField() : nothing}
      ${
        this.limit === 'custom'
          ? html`<label class="field"><span>Policy, as JSON</span>
              <textarea rows="10" .value=${this.text} @input=${this.setter('text')}></textarea></label>`
          : nothing
      }`;
  }

  /** Returns the JSON of the limit, the name of a built-in policy, or undefined for no limit. */
  get limitText() {
    if (this.forBucket) {
      return bucketPolicy(this.bucket, this.limit === 'bucket-write' ? 'write' : 'read');
    }
    return { readonly: 'readonly', custom: this.text }[this.limit];
  }

  async act() {
    requireBucketName(this.limitText ?? '');
    if (this.forBucket) {
      await requireBucket(this.bucket);
    }
    const expires = this.lifetime === ON_DATE ? new Date(this.time).toISOString() : this.lifetime || undefined;
    const response = await send(this.path, { method: 'POST', json: { name: this.name || undefined, expires, limit: this.limitText } });
    return { ...(await response.json()), bucket: this.forBucket ? this.bucket : undefined };
  }
}
customElements.define('flare-new-key', NewKeyDialog);
