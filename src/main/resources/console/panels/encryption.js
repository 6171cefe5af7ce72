import { html } from 'lit';
import { putXml } from '../metadata.js';
import { oneOf, Panel } from '../parts/panel.js';
import { or, s3 } from '../s3.js';

const RULE = '<Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule>';

/** @extends {Panel<string>} */
class Encryption extends Panel {
  heading = 'Encryption';
  description = 'Server-side encryption protects objects if a disk is stolen. It is transparent to clients.';

  async read() {
    return (await or(s3('GET', this.bucket, '', { query: { encryption: '' } }), null)) ? 'on' : 'off';
  }

  /** @param {string} value */
  async write(value) {
    if (value === 'on') {
      const body = `<ServerSideEncryptionConfiguration>${RULE}</ServerSideEncryptionConfiguration>`;
      await putXml(this.bucket, '', 'encryption', body);
    } else {
      await s3('DELETE', this.bucket, '', { query: { encryption: '' } });
    }
  }

  /** @param {string} value */
  form(value) {
    return html`<div role="radiogroup" aria-label=${this.heading}>
      ${oneOf(
        'encryption',
        value,
        [
          ['on', 'Encrypt new objects', 'Existing objects are not changed. Back up the server’s encryption-key file.'],
          ['off', 'Only if the client requests encryption', ''],
        ],
        (chosen) => {
          this.value = chosen;
        },
      )}
    </div>`;
  }
}
customElements.define('flare-panel-encryption', Encryption);

export const feature = 'encryption';

/** @param {string} bucket @param {number} turn */
export const show = (bucket, turn) => html`<flare-panel-encryption .bucket=${bucket} .turn=${turn}></flare-panel-encryption>`;
