import { Panel } from '../parts/panel.js';
import { text } from '../s3.js';

/** @extends {Panel<string>} */
export class Versions extends Panel {
  subresource = 'versioning';
  heading = 'Versioning';
  description = 'Versioning keeps older versions, so that replaced or deleted objects can be restored.';

  /** @param {Element | undefined} root */
  parse(root) {
    return text(root, 'Status') || 'Suspended';
  }

  /** @param {string} value */
  serialize(value) {
    return `<VersioningConfiguration><Status>${value}</Status></VersioningConfiguration>`;
  }

  form() {
    return this.radios([
      ['Enabled', 'Enabled', 'Older versions take space until they are deleted.'],
      ['Suspended', 'Off (suspended)', 'No new versions are kept. Existing versions stay.'],
    ]);
  }
}
customElements.define('flare-panel-versions', Versions);
