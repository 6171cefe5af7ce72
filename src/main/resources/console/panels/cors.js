import { html } from 'lit';
import { Panel } from '../parts/panel.js';
import { children, escaped, text } from '../s3.js';

/** Maps the JSON field names of the AWS console to XML element names. @type {Record<string, string>} */
const LISTS = {
  AllowedOrigins: 'AllowedOrigin',
  AllowedMethods: 'AllowedMethod',
  AllowedHeaders: 'AllowedHeader',
  ExposeHeaders: 'ExposeHeader',
};

const FIELDS = ['ID', ...Object.keys(LISTS), 'MaxAgeSeconds'];

const EXAMPLE = [{ AllowedOrigins: ['https://www.example.com'], AllowedMethods: ['GET', 'HEAD'], AllowedHeaders: ['*'] }];

/** @extends {Panel<string>} */
export class Cors extends Panel {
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
    if (value.trim().startsWith('<')) {
      throw new Error('Enter the rules as JSON, not as XML');
    }
    const json = JSON.parse(value);
    const rules = json?.CORSRules ?? json;
    if (!Array.isArray(rules) || rules.some((rule) => rule?.constructor !== Object)) {
      throw new Error('The CORS configuration must be a JSON array of rules, as in the example.');
    }
    return `<CORSConfiguration>${rules.map(xmlOf).join('')}</CORSConfiguration>`;
  }

  /** @param {string} value */
  form(value) {
    const insert = () => Object.assign(this, { value: JSON.stringify(EXAMPLE, null, 2) });
    return html`<label class="field"><span>Rules, as JSON</span>
        <textarea rows=${value ? 10 : 3} .value=${value} @input=${this.setter('value')}></textarea></label>
      ${value ? '' : html`<div><button type="button" class="button" @click=${insert}>Insert an example</button></div>`}`;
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

/** Converts a rule to XML. The server's error for an unknown field would list the XML names. @param {Record<string, unknown>} rule */
function xmlOf(rule) {
  const fields = Object.entries(rule).map(([name, value]) => {
    if (!FIELDS.includes(name)) {
      throw new Error(`The field “${name}” is unknown. Use ${FIELDS.join(', ')}`);
    }
    const one = LISTS[name] ?? name;
    return [value]
      .flat()
      .map((each) => `<${one}>${escaped(String(each))}</${one}>`)
      .join('');
  });
  return `<CORSRule>${fields.join('')}</CORSRule>`;
}
