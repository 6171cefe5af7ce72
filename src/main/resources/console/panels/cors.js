import { html } from 'lit';
import { Panel } from '../parts/panel.js';
import { children, escaped, text } from '../s3.js';

/** Maps the JSON field names of the AWS console to XML element names. */
const LISTS = /** @type {const} */ ({
  AllowedOrigins: 'AllowedOrigin',
  AllowedMethods: 'AllowedMethod',
  AllowedHeaders: 'AllowedHeader',
  ExposeHeaders: 'ExposeHeader',
});

const EXAMPLE = [{ AllowedOrigins: ['https://www.example.com'], AllowedMethods: ['GET', 'HEAD'], AllowedHeaders: ['*'] }];

/** @extends {Panel<string>} */
class Cors extends Panel {
  subresource = 'cors';
  heading = 'CORS';
  description = 'Controls which other websites can access this bucket from a browser.';

  /** @param {Element | undefined} root */
  parse(root) {
    const rules = children(root, 'CORSRule');
    return rules.length === 0 ? '' : JSON.stringify(rules.map(ruleOf), null, 2);
  }

  /** @param {string} value */
  serialize(value) {
    if (value.trim() === '') {
      return '';
    }
    const rules = JSON.parse(value);
    if (!Array.isArray(rules) || rules.some((rule) => rule?.constructor !== Object)) {
      throw new Error('The CORS configuration must be a JSON array of rules, as in the example.');
    }
    return `<CORSConfiguration>${rules.map(xmlOf).join('')}</CORSConfiguration>`;
  }

  /** @param {string} value */
  form(value) {
    const set = (/** @type {string} */ rules) => {
      this.value = rules;
    };
    return html`<label class="field"><span>Rules, as JSON</span>
        <textarea rows=${value ? 10 : 3} spellcheck="false" .value=${value} @input=${(/** @type {any} */ event) => set(event.target.value)}></textarea></label>
      ${value ? '' : html`<div><button type="button" class="button" @click=${() => set(JSON.stringify(EXAMPLE, null, 2))}>Insert an example</button></div>`}`;
  }
}
customElements.define('flare-panel-cors', Cors);

/** @param {Element} rule */
function ruleOf(rule) {
  const lists = Object.entries(LISTS).map(([list, one]) => [list, children(rule, one).map((each) => each.textContent ?? '')]);
  const id = text(rule, 'ID');
  const age = text(rule, 'MaxAgeSeconds');
  return {
    ...(id ? { ID: id } : {}),
    ...Object.fromEntries(lists.filter(([, values]) => values.length > 0)),
    ...(age ? { MaxAgeSeconds: Number(age) } : {}),
  };
}

/** Converts a rule to XML. Unknown fields are kept, so that the server can reject them. @param {Record<string, unknown>} rule */
function xmlOf(rule) {
  const fields = Object.entries(rule).map(([name, value]) => {
    const one = name in LISTS ? LISTS[/** @type {keyof typeof LISTS} */ (name)] : name;
    return [value]
      .flat()
      .map((each) => `<${one}>${escaped(String(each))}</${one}>`)
      .join('');
  });
  return `<CORSRule>${fields.join('')}</CORSRule>`;
}

export const feature = 'cors';

/** @param {string} bucket @param {number} turn */
export const show = (bucket, turn) => html`<flare-panel-cors .bucket=${bucket} .turn=${turn}></flare-panel-cors>`;
