import { html } from 'lit';
import { oneOf, Panel } from '../parts/panel.js';
import { children, text } from '../s3.js';

/** @extends {Panel<string>} */
class Ownership extends Panel {
  subresource = 'ownershipControls';
  heading = 'Object ownership';
  description = 'Determines who owns new objects when several users write to this bucket.';

  /** @param {Element | undefined} root */
  parse(root) {
    return text(children(root, 'Rule')[0], 'ObjectOwnership') || 'ObjectWriter';
  }

  /** @param {string} value */
  serialize(value) {
    return `<OwnershipControls><Rule><ObjectOwnership>${value}</ObjectOwnership></Rule></OwnershipControls>`;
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
