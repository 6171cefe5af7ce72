/** Dialogs for creating a user and for showing a new secret key once. */
import { html, nothing } from 'lit';
import { admin, endpoint } from '../api.js';
import { CLIENTS } from '../clients.js';
import { sentence } from '../format.js';
import { listBuckets } from '../objects.js';
import { bucketPolicy } from '../policies.js';
import { s3 } from '../s3.js';
import { note } from './blocks.js';
import { copied, save } from './copy.js';
import { Dialog } from './dialog.js';
import { oneOf } from './panel.js';

/**
 * @typedef {object} IssuedKey
 * @property {string} user
 * @property {string} accessKey
 * @property {string} secretKey
 * @property {string} [bucket] the bucket that the user can access
 * @property {string} [problem] the error, if the policy could not be attached
 */

/** The built-in policies: name, label and description. @type {[string, string, string][]} */
export const BUILTIN = [
  ['owner', 'Own buckets', 'Can create buckets and has full access to them.'],
  ['readonly', 'Read all buckets', 'Can list and download all objects.'],
  ['writeonly', 'Write to all buckets', 'Can upload but not list or download. Useful for backup clients.'],
  ['readwrite', 'Read and write all buckets', 'Has full access to all buckets.'],
  ['admin', 'Administrator', 'Can also manage nodes, users and settings.'],
];

/** Creates a user and resolves with the user's first access key. @extends {Dialog<IssuedKey>} */
export class NewUserDialog extends Dialog {
  static properties = { name: { state: true }, permissions: { state: true }, bucket: { state: true }, buckets: { state: true } };

  heading = 'New user';
  action = 'Create user';
  name = '';
  permissions = 'bucket-write';
  bucket = '';
  /** @type {string[]} */
  buckets = [];

  connectedCallback() {
    super.connectedCallback();
    void listBuckets()
      .catch(() => [])
      .then((all) => {
        this.buckets = all.map((each) => each.name);
      });
  }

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
        <input autofocus spellcheck="false" autocapitalize="none" @input=${(/** @type {any} */ event) => {
          this.name = event.target.value.trim();
        }} /></label>
      <fieldset><legend>Permissions</legend>
        ${oneOf('permissions', this.permissions, single, choose)}
        ${
          this.forBucket
            ? html`<label class="field indent"><span>Bucket</span>
                <input list="all-buckets" spellcheck="false" autocapitalize="none" @input=${(/** @type {any} */ event) => {
                  this.bucket = event.target.value.trim();
                }} /><datalist id="all-buckets">${this.buckets.map((name) => html`<option value=${name}></option>`)}</datalist></label>`
            : nothing
        }
        ${oneOf('permissions', this.permissions, BUILTIN, choose)}
      </fieldset>`;
  }

  async act() {
    const path = `users/${encodeURIComponent(this.name)}`;
    const issued = await admin(path, { method: 'PUT', json: {} });
    const [policy, text] = this.forBucket
      ? [this.bucket, bucketPolicy(this.bucket, this.permissions === 'bucket-write' ? 'write' : 'read')]
      : [this.permissions, ''];
    // The secret key cannot be retrieved later, so it must be shown even if attaching the policy fails.
    const problem = await admin(`${path}/policies/${encodeURIComponent(policy)}`, { method: 'PUT', text })
      .then(() => '')
      .catch(sentence);
    return { ...issued, problem, bucket: this.forBucket ? this.bucket : undefined };
  }
}
customElements.define('flare-new-user', NewUserDialog);

/** Shows new credentials once, together with a client configuration. */
export class SecretDialog extends Dialog {
  static properties = { client: { state: true }, endpoint: { state: true }, region: { state: true } };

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
      ${note('Copy the secret key now. It cannot be shown again; if you lose it, create a new key.', 'warn')}
      <div class="field"><span>Access key</span>${copied(accessKey, 'Access key')}</div>
      <div class="field"><span>Secret key</span>${copied(secretKey, 'Secret key')}</div>
      <label class="field"><span>Set up a client</span>
        <select @change=${(/** @type {any} */ event) => {
          this.client = event.target.value;
        }}>${Object.entries(CLIENTS).map(([id, { name }]) => html`<option value=${id}>${name}</option>`)}</select></label>
      <label class="field"><span>S3 endpoint for the client</span>
        <input spellcheck="false" .value=${this.endpoint} @change=${(/** @type {any} */ event) => {
          this.endpoint = event.target.value.trim().replace(/\/+$/, '');
        }} /></label>
      ${copied(config, 'Configuration')}
      <div><button type="button" class="button" @click=${() => save(`${this.issued.user}-${this.client}.txt`, config)}>Download configuration</button></div>`;
  }
}
customElements.define('flare-secret', SecretDialog);
