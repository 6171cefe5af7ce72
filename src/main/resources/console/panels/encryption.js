import { html, nothing } from 'lit';
import { admin, me, send } from '../api.js';
import { oneOf, Panel } from '../parts/panel.js';
import { escaped } from '../s3.js';

/**
 * @typedef {object} Rule
 * @property {string} algorithm empty if the bucket has no default encryption
 * @property {string} key
 * @property {string} kept the XML of the options that the form does not show, such as a block of SSE-C
 */

/** @extends {Panel<Rule>} */
export class Encryption extends Panel {
  subresource = 'encryption';
  heading = 'Encryption';
  description = 'Server-side encryption protects objects if a disk is stolen. It is transparent to clients.';

  /** The suggestions for the key's name, which only administrators can list. @type {{ name: string }[]} */
  keys = [];

  /** @param {Element | undefined} root */
  async parse(root) {
    this.keys = (me().administrator ? await admin('encryption/keys').catch(() => null) : null)?.keys ?? [];
    const all = (/** @type {string} */ name) => Array.from(root?.getElementsByTagName(name) ?? []);
    const kept = [...all('BucketKeyEnabled'), ...all('BlockedEncryptionTypes')].map((each) => new XMLSerializer().serializeToString(each));
    return { algorithm: all('SSEAlgorithm')[0]?.textContent ?? '', key: all('KMSMasterKeyID')[0]?.textContent ?? '', kept: kept.join('') };
  }

  /** @param {Rule} rule */
  async serialize({ algorithm, key, kept }) {
    const id = algorithm === 'aws:kms' ? `<KMSMasterKeyID>${escaped(key)}</KMSMasterKeyID>` : '';
    if (id) {
      // S3 accepts any key, and only the uploads would fail.
      await send(`encryption-key?${new URLSearchParams({ bucket: this.bucket, id: key })}`);
    }
    const rule = `<ApplyServerSideEncryptionByDefault><SSEAlgorithm>${algorithm}</SSEAlgorithm>${id}</ApplyServerSideEncryptionByDefault>`;
    return algorithm && `<ServerSideEncryptionConfiguration><Rule>${rule}${kept}</Rule></ServerSideEncryptionConfiguration>`;
  }

  /** @param {Rule} rule */
  form(rule) {
    return html`<div role="radiogroup" aria-label=${this.heading}>
      ${oneOf(
        'encryption',
        rule.algorithm,
        [
          ['AES256', 'Encrypt new objects', 'Existing objects are not changed. Back up the server’s encryption-key file or static key.'],
          ['aws:kms', 'Encrypt with a named key', 'The same, with a key that an administrator can rotate and disable (SSE-KMS).'],
          ['', 'Only if the client requests encryption', 'A server with automatic encryption still encrypts every new object.'],
        ],
        (algorithm) => this.edit({ algorithm }),
      )}
    </div>
    ${rule.algorithm === 'aws:kms' ? this.keyField(rule) : nothing}`;
  }

  /** @param {Rule} rule */
  keyField(rule) {
    const edit = (/** @type {any} */ event) => this.edit({ key: event.target.value });
    return html`<label class="field"><span>Key name</span>
      <input list="encryption-keys" autocapitalize="none" .value=${rule.key} @input=${edit} />
      <small>Leave it empty for the default key.</small></label>
      <datalist id="encryption-keys">${this.keys.map((key) => html`<option value=${key.name}></option>`)}</datalist>`;
  }
}
customElements.define('flare-panel-encryption', Encryption);
