/** Dialogs for creating a user and for showing a new secret key once. */

import { html, nothing } from 'lit';
import { admin, endpoint } from '../api.js';
import { CLIENTS } from '../clients.js';
import { date, sentence } from '../format.js';
import { listBuckets } from '../objects.js';
import { bucketPolicy } from '../policies.js';
import { s3 } from '../s3.js';
import { requireBucket } from '../settings.js';
import { BUILTIN, pathOf } from '../users.js';
import { note } from './blocks.js';
import { BucketChoice } from './bucket-choice.js';
import { copied, save } from './copy.js';
import { Dialog } from './dialog.js';
import { oneOf } from './panel.js';

/**
 * @typedef {object} IssuedKey
 * @property {string} user
 * @property {string} accessKey
 * @property {string} secretKey
 * @property {string} [expires]
 * @property {string[]} [warnings] warnings about the key's limit
 * @property {string} [bucket] the bucket that the user can access
 * @property {string} [problem] the error, if the policy could not be attached
 */

/** @type {[string, string, string][]} */
const NO_PERMISSIONS = [['none', 'No permissions yet', 'For a user who gets permissions from groups or named policies.']];

/** Creates a user and resolves with the user's first access key, which is null if none was requested. @extends {BucketChoice<IssuedKey>} */
export class NewUserDialog extends BucketChoice {
  static properties = BucketChoice.reactive('name', 'permissions');

  heading = 'New user';
  action = 'Create user';
  name = '';
  permissions = 'bucket-write';
  noKey = false;

  get forBucket() {
    return this.permissions.startsWith('bucket-');
  }

  get ready() {
    return this.name !== '' && (!this.forBucket || this.bucket !== '');
  }

  content() {
    const choose = (/** @type {string} */ permissions) => {
      this.permissions = permissions;
    };
    /** @type {[string, string, string][]} */
    const single = [
      ['bucket-write', 'Read and write one bucket', 'For an application, or a person with their own bucket.'],
      ['bucket-read', 'Read one bucket', ''],
    ];
    return html`<label class="field"><span>Name</span>
        <input autofocus autocapitalize="none" @input=${this.setter('name', true)} /></label>
      <fieldset><legend>Permissions</legend>
        ${oneOf('permissions', this.permissions, single, choose)}
        ${this.forBucket ? this.bucketField('indent') : nothing}
        ${oneOf('permissions', this.permissions, [...BUILTIN, ...NO_PERMISSIONS], choose)}
      </fieldset>
      <label class="choice"><input type="checkbox" @change=${this.setter('noKey')} />Do not create an access key
        <small>For a workload that gets temporary credentials through a trust rule.</small></label>`;
  }

  async act() {
    if (this.forBucket) {
      await requireBucket(this.bucket);
    }
    const issued = await admin(pathOf('users', this.name), { method: 'PUT', json: { noKey: this.noKey || undefined } });
    // The secret key cannot be retrieved later, so it must be shown even if attaching the policy fails.
    const problem = await this.grant()
      .then(() => '')
      .catch(sentence);
    return { ...issued, problem, bucket: this.forBucket ? this.bucket : undefined };
  }

  async grant() {
    if (this.permissions === 'none') {
      return undefined;
    }
    const put = (/** @type {string} */ kind, /** @type {string} */ policy, text = '') =>
      admin(pathOf('users', this.name, kind, policy), { method: 'PUT', text });
    if (this.forBucket) {
      return put('policies', this.bucket, bucketPolicy(this.bucket, this.permissions === 'bucket-write' ? 'write' : 'read'));
    }
    return put('attached-policies', this.permissions);
  }
}
customElements.define('flare-new-user', NewUserDialog);

/** Shows new credentials once, together with a client configuration. */
export class SecretDialog extends Dialog {
  static properties = Dialog.reactive('client', 'endpoint', 'region');

  heading = 'New access key';
  action = '';
  wide = true;
  /** @type {IssuedKey} */
  issued = { user: '', accessKey: '', secretKey: '' };
  client = 'aws';
  endpoint = '';
  region = 'us-east-1';

  connectedCallback() {
    super.connectedCallback();
    this.heading = `Credentials for ${this.issued.user}`;
    void endpoint().then((url) => {
      this.endpoint = url;
    });
    void listBuckets()
      .then(([first]) => s3('HEAD', first.name, ''))
      .then((response) => {
        this.region = response.header('x-amz-bucket-region') || this.region;
      })
      .catch(() => {}); // keep the default region
  }

  content() {
    const { accessKey, secretKey } = this.issued;
    const config = CLIENTS[this.client].text({
      endpoint: this.endpoint,
      region: this.region,
      accessKey,
      secretKey,
      bucket: this.issued.bucket ?? 'BUCKET',
    });
    return html`${this.issued.problem ? note(`The user has no permissions yet. ${this.issued.problem}`, 'bad') : nothing}
      ${this.issued.warnings?.map((warning) => note(`The limit was saved with a warning: ${warning}.`, 'warn'))}
      ${note('Copy the secret key now. It cannot be shown again; if you lose it, create a new key.', 'warn')}
      <div class="field"><span>Access key</span>${copied(accessKey, 'Access key')}</div>
      <div class="field"><span>Secret key</span>${copied(secretKey, 'Secret key')}</div>
      ${this.issued.expires ? html`<p>The key expires on ${date(this.issued.expires)}.</p>` : nothing}
      <label class="field"><span>Set up a client</span>
        <select @change=${this.setter('client')}>${Object.entries(CLIENTS).map(([id, { name }]) => html`<option value=${id}>${name}</option>`)}</select></label>
      <label class="field"><span>S3 endpoint for the client</span>
        <input .value=${this.endpoint} @change=${(/** @type {any} */ event) => {
          this.endpoint = event.target.value.trim().replace(/\/+$/, '');
        }} /></label>
      ${copied(config, 'Configuration')}
      <div><button type="button" class="button" @click=${() => save(`${this.issued.user}-${this.client}.txt`, config)}>Download configuration</button></div>`;
  }
}
customElements.define('flare-secret', SecretDialog);
