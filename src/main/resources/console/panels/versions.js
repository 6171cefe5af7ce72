import { Panel } from '../parts/panel.js';
import { text } from '../s3.js';

/** @extends {Panel<string>} */
export class Versions extends Panel {
  subresource = 'versioning';
  heading = 'Versioning';
  description = 'Versioning keeps older versions, so that replaced or deleted objects can be restored.';

  /** @param {Element | undefined} root */
  parse(root) {
    return text(root, 'Status') || 'Off';
  }

  /** @param {string} value */
  serialize(value) {
    return `<VersioningConfiguration><Status>${value}</Status></VersioningConfiguration>`;
  }

  form() {
    return this.radios([
      ['Enabled', 'Enabled', 'Older versions take space until they are deleted.'],
      this.stored === 'Off' ? ['Off', 'Off', 'No versions are kept.'] : ['Suspended', 'Suspended', 'Only existing versions are kept.'],
    ]);
  }
}
customElements.define('flare-panel-versions', Versions);
