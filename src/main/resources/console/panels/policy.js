import { html } from 'lit';
import { Panel } from '../parts/panel.js';
import { pretty } from '../policies.js';

/** @extends {Panel<string>} */
export class Policy extends Panel {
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
      <textarea rows=${Math.min(24, Math.max(4, value.split('\n').length + 1))} .value=${value} @input=${this.setter('value')}></textarea></label>`;
  }
}
customElements.define('flare-panel-policy', Policy);
