import { Panel } from '../parts/panel.js';
import { children, text } from '../s3.js';

/** @extends {Panel<string>} */
export class Ownership extends Panel {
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

  form() {
    return this.radios([
      ['BucketOwnerEnforced', 'Bucket owner enforced', 'ACLs are disabled, and only policies grant access. Recommended.'],
      ['BucketOwnerPreferred', 'Bucket owner preferred', 'The bucket owner owns an object if the writer grants full control. ACLs apply.'],
      ['ObjectWriter', 'Object writer', 'The user who writes an object owns it. ACLs apply.'],
    ]);
  }
}
customElements.define('flare-panel-ownership', Ownership);
