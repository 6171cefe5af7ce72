import { html, nothing } from 'lit';
import { admin, me } from '../api.js';
import { putXml } from '../metadata.js';
import { oneOf, Panel } from '../parts/panel.js';
import { escaped, or, s3 } from '../s3.js';

/** @typedef {{ algorithm: string, key: string }} Rule the algorithm is empty if the bucket has no default encryption */

/** @extends {Panel<Rule>} */
class Encryption extends Panel {
  heading = 'Encryption';
  description = 'Server-side encryption protects objects if a disk is stolen. It is transparent to clients.';

  /** The suggestions for the key's name, which only administrators can list. @type {{ name: string }[]} */
  keys = [];

  /** True if the bucket blocks SSE-C. Saving another algorithm or key keeps the block. */
  blocksCustomerKeys = false;

  async read() {
    const [response, listed] = await Promise.all([
      or(s3('GET', this.bucket, '', { query: { encryption: '' } }), null),
      me().administrator ? admin('encryption/keys').catch(() => null) : null,
    ]);
    this.keys = listed?.keys ?? [];
    const field = (/** @type {string} */ name) => response?.xml?.getElementsByTagName(name)[0]?.textContent ?? '';
    this.blocksCustomerKeys = field('EncryptionType') === 'SSE-C';
    return { algorithm: field('SSEAlgorithm'), key: field('KMSMasterKeyID') };
  }

  /** @param {Rule} rule */
  async write({ algorithm, key }) {
    if (algorithm === '') {
      await s3('DELETE', this.bucket, '', { query: { encryption: '' } });
      return;
    }
    const id = algorithm === 'aws:kms' ? `<KMSMasterKeyID>${escaped(key)}</KMSMasterKeyID>` : '';
    const rule = `<ApplyServerSideEncryptionByDefault><SSEAlgorithm>${algorithm}</SSEAlgorithm>${id}</ApplyServerSideEncryptionByDefault>`;
    const block = this.blocksCustomerKeys ? '<BlockedEncryptionTypes><EncryptionType>SSE-C</EncryptionType></BlockedEncryptionTypes>' : '';
    await putXml(
      this.bucket,
      '',
      'encryption',
      `<ServerSideEncryptionConfiguration><Rule>${rule}${block}</Rule></ServerSideEncryptionConfiguration>`,
    );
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
        (algorithm) => {
          this.value = { ...rule, algorithm };
        },
      )}
    </div>
    ${rule.algorithm === 'aws:kms' ? this.keyField(rule) : nothing}`;
  }

  /** @param {Rule} rule */
  keyField(rule) {
    const edit = (/** @type {any} */ event) => {
      this.value = { ...rule, key: event.target.value };
    };
    return html`<label class="field"><span>Key name</span>
      <input list="encryption-keys" spellcheck="false" autocapitalize="none" .value=${rule.key} @input=${edit} />
      <small>Leave it empty for the default key. Uploads fail if the key does not exist or is disabled.</small></label>
      <datalist id="encryption-keys">${this.keys.map((key) => html`<option value=${key.name}></option>`)}</datalist>`;
  }
}
customElements.define('flare-panel-encryption', Encryption);

export const feature = 'encryption';

/** @param {string} bucket @param {number} turn */
export const show = (bucket, turn) => html`<flare-panel-encryption .bucket=${bucket} .turn=${turn}></flare-panel-encryption>`;
