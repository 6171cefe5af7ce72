import { html } from 'lit';
import { oneOf, Panel } from '../parts/panel.js';
import { text } from '../s3.js';

/** @extends {Panel<string>} */
class Versions extends Panel {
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

  /** @param {string} value */
  form(value) {
    return html`<div role="radiogroup" aria-label=${this.heading}>
      ${oneOf(
        'versions',
        value,
        [
          ['Enabled', 'Enabled', 'Older versions take space until they are deleted.'],
          ['Suspended', 'Off (suspended)', 'No new versions are kept. Existing versions stay.'],
        ],
        (chosen) => {
          this.value = chosen;
        },
      )}
    </div>`;
  }
}
customElements.define('flare-panel-versions', Versions);

export const feature = 'versions';

/** @param {string} bucket @param {number} turn */
export const show = (bucket, turn) => html`<flare-panel-versions .bucket=${bucket} .turn=${turn}></flare-panel-versions>`;
