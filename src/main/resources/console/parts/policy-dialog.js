import { html, nothing } from 'lit';
import { bucketPolicy, PLACEHOLDER, pretty, requireBucketName } from '../policies.js';
import { writeAdmin } from '../settings.js';
import { Dialog } from './dialog.js';

/** @typedef {{ name: string, warnings: string[] }} SavedPolicy */

/** A longer document is not indented, because the spaces would count toward the server's size limit for a policy. */
const MAX_INDENTED_LENGTH = 16 * 1024;

/** @param {string} json */
function editable(json) {
  const indented = pretty(json);
  return indented.length <= MAX_INDENTED_LENGTH ? indented : json;
}

/** Creates or edits a named or an inline policy. @extends {Dialog<SavedPolicy>} */
export class PolicyDialog extends Dialog {
  static properties = Dialog.reactive('name', 'text');

  wide = true;
  /** The admin path below which the policy is stored. */
  collection = '';
  /** The name of the policy to edit, or empty for a new policy. */
  policy = '';
  /** The ETag of the policy to edit. */
  etag = '';
  /** A sentence about the effect of saving. */
  hint = '';
  name = '';
  text = '';

  connectedCallback() {
    super.connectedCallback();
    this.name = this.policy;
    this.text = this.policy ? editable(this.text) : bucketPolicy(PLACEHOLDER, 'write');
  }

  get ready() {
    return this.name !== '' && this.text.trim() !== '';
  }

  content() {
    return html`${
      this.policy
        ? nothing
        : html`<label class="field"><span>Policy name</span>
            <input autofocus autocapitalize="none" @input=${this.setter('name', true)} /></label>`
    }
      <label class="field"><span>Policy, as JSON</span>
        <textarea rows="16" ?readonly=${!this.action} .value=${this.text} @input=${this.setter('text')}></textarea></label>
      <p class="hint">${this.policy ? this.hint : 'This example allows reading and writing one bucket. Replace BUCKET with its name.'}</p>`;
  }

  async act() {
    const conflict = this.policy ? undefined : `A policy named ${this.name} already exists. Choose another name, or edit that policy`;
    requireBucketName(this.text);
    const saved = await writeAdmin(
      `${this.collection}/${encodeURIComponent(this.name)}`,
      { method: 'PUT', text: this.text },
      this.etag,
      conflict,
    );
    return { name: this.name, warnings: saved.warnings ?? [] };
  }
}
customElements.define('flare-policy-dialog', PolicyDialog);
