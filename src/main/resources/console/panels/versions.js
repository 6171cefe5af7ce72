import { html } from 'lit';
import { versioning } from '../objects.js';
import { setVersioning } from '../parts/bucket-dialogs.js';
import { oneOf, Panel } from '../parts/panel.js';

/** @extends {Panel<string>} */
class Versions extends Panel {
  heading = 'Versioning';
  description = 'Versioning keeps older versions, so that replaced or deleted objects can be restored.';

  async read() {
    return (await versioning(this.bucket)) === 'Enabled' ? 'Enabled' : 'Suspended';
  }

  /** @param {string} value */
  async write(value) {
    await setVersioning(this.bucket, value === 'Enabled' ? 'Enabled' : 'Suspended');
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
