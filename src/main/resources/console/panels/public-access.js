import { html } from 'lit';
import { Panel } from '../parts/panel.js';
import { text } from '../s3.js';

const SWITCHES = /** @type {const} */ ([
  ['BlockPublicPolicy', 'Block new public bucket policies'],
  ['RestrictPublicBuckets', 'Ignore public access granted by bucket policies'],
  ['BlockPublicAcls', 'Block new public ACLs'],
  ['IgnorePublicAcls', 'Ignore public access granted by ACLs'],
]);

/** @extends {Panel<Record<string, boolean>>} */
export class PublicAccess extends Panel {
  subresource = 'publicAccessBlock';
  heading = 'Block public access';
  description = 'Prevents this bucket from being made public by mistake.';

  /** @param {Element | undefined} root */
  parse(root) {
    return Object.fromEntries(SWITCHES.map(([name]) => [name, text(root, name) === 'true']));
  }

  /** @param {Record<string, boolean>} value */
  serialize(value) {
    const list = SWITCHES.map(([name]) => `<${name}>${value[name]}</${name}>`).join('');
    return `<PublicAccessBlockConfiguration>${list}</PublicAccessBlockConfiguration>`;
  }

  /** @param {Record<string, boolean>} value */
  form(value) {
    return html`<div>
      ${SWITCHES.map(
        ([name, label]) => html`<label class="choice">
          <input type="checkbox" .checked=${value[name]} @change=${(/** @type {any} */ event) => this.edit({ [name]: event.target.checked })} />${label}
        </label>`,
      )}
    </div>`;
  }
}
customElements.define('flare-panel-public-access', PublicAccess);
