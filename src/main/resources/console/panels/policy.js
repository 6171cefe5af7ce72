import { html } from 'lit';
import { Panel } from '../parts/panel.js';
import { pretty } from '../policies.js';

/** @extends {Panel<string>} */
class Policy extends Panel {
  subresource = 'policy';
  heading = 'Bucket policy';
  description = 'The complete policy as JSON, including the statements created under Permissions.';

  /** @param {unknown} _root @param {string} text */
  parse(_root, text) {
    return pretty(text);
  }

  /** @param {string} value */
  form(value) {
    return html`<label class="field"><span>Policy, as JSON</span>
      <textarea rows=${Math.min(24, Math.max(4, value.split('\n').length + 1))} spellcheck="false" .value=${value} @input=${(
        /** @type {any} */ event,
      ) => {
        this.value = event.target.value;
      }}></textarea></label>`;
  }
}
customElements.define('flare-panel-policy', Policy);

export const feature = 'policies';

/** @param {string} bucket @param {number} turn */
export const show = (bucket, turn) => html`<flare-panel-policy .bucket=${bucket} .turn=${turn}></flare-panel-policy>`;
