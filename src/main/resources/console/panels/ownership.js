import { html } from 'lit';
import { putXml } from '../metadata.js';
import { oneOf, Panel } from '../parts/panel.js';
import { or, s3 } from '../s3.js';

/** @extends {Panel<string>} */
class Ownership extends Panel {
  heading = 'Object ownership';
  description = 'Determines who owns new objects when several users write to this bucket.';

  async read() {
    const response = await or(s3('GET', this.bucket, '', { query: { ownershipControls: '' } }), null);
    return response?.xml?.getElementsByTagName('ObjectOwnership')[0]?.textContent ?? 'ObjectWriter';
  }

  /** @param {string} value */
  async write(value) {
    const rule = `<Rule><ObjectOwnership>${value}</ObjectOwnership></Rule>`;
    await putXml(this.bucket, '', 'ownershipControls', `<OwnershipControls>${rule}</OwnershipControls>`);
  }

  /** @param {string} value */
  form(value) {
    return html`<div role="radiogroup" aria-label=${this.heading}>
      ${oneOf(
        'ownership',
        value,
        [
          ['BucketOwnerEnforced', 'Bucket owner enforced', 'ACLs are disabled, and only policies grant access. Recommended.'],
          [
            'BucketOwnerPreferred',
            'Bucket owner preferred',
            'The bucket owner owns an object if the writer grants full control. ACLs apply.',
          ],
          ['ObjectWriter', 'Object writer', 'The user who writes an object owns it. ACLs apply.'],
        ],
        (chosen) => {
          this.value = chosen;
        },
      )}
    </div>`;
  }
}
customElements.define('flare-panel-ownership', Ownership);

export const feature = 'ownership';

/** @param {string} bucket @param {number} turn */
export const show = (bucket, turn) => html`<flare-panel-ownership .bucket=${bucket} .turn=${turn}></flare-panel-ownership>`;
