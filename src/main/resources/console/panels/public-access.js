import { html } from 'lit';
import { putXml } from '../metadata.js';
import { Panel } from '../parts/panel.js';
import { or, s3 } from '../s3.js';

const SWITCHES = /** @type {const} */ ([
  ['BlockPublicPolicy', 'Block new public bucket policies'],
  ['RestrictPublicBuckets', 'Ignore public access granted by bucket policies'],
  ['BlockPublicAcls', 'Block new public ACLs'],
  ['IgnorePublicAcls', 'Ignore public access granted by ACLs'],
]);

/** @extends {Panel<Record<string, boolean>>} */
class PublicAccess extends Panel {
  heading = 'Block public access';
  description = 'Prevents this bucket from being made public by mistake.';

  async read() {
    const response = await or(s3('GET', this.bucket, '', { query: { publicAccessBlock: '' } }), null);
    return Object.fromEntries(SWITCHES.map(([name]) => [name, response?.xml?.getElementsByTagName(name)[0]?.textContent === 'true']));
  }

  /** @param {Record<string, boolean>} value */
  async write(value) {
    const list = SWITCHES.map(([name]) => `<${name}>${value[name]}</${name}>`).join('');
    const body = `<PublicAccessBlockConfiguration>${list}</PublicAccessBlockConfiguration>`;
    await putXml(this.bucket, '', 'publicAccessBlock', body);
  }

  /** @param {Record<string, boolean>} value */
  form(value) {
    return html`<div>
      ${SWITCHES.map(
        ([name, label]) => html`<label class="choice">
          <input type="checkbox" .checked=${value[name]} @change=${(/** @type {any} */ event) => {
            this.value = { ...value, [name]: event.target.checked };
          }} />${label}
        </label>`,
      )}
    </div>`;
  }
}
customElements.define('flare-panel-public-access', PublicAccess);

export const feature = 'public-access';

/** @param {string} bucket @param {number} turn */
export const show = (bucket, turn) => html`<flare-panel-public-access .bucket=${bucket} .turn=${turn}></flare-panel-public-access>`;
