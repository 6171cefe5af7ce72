import { html, nothing } from 'lit';
import { count, number, size } from '../format.js';
import { note } from '../parts/blocks.js';
import { icon } from '../parts/icon.js';
import { Panel } from '../parts/panel.js';
import { readAdmin, writeAdmin } from '../settings.js';
import { quotaFields, toLimits, toQuota } from './quota.js';

/** @import { Limits, Quota } from './quota.js' */
/** @typedef {Quota & { prefix: string }} Rule */
/** @typedef {{ folder: string, objects: number, bytes: number, olderVersions: number, olderBytes: number, uploadBytes: number }} Counter */
/** @typedef {Limits & { prefix: string, counted: boolean, counters: Counter[], omittedFolders: number }} Usage */

const MAX_FOLDERS = 200;
const POLL_MILLIS = 2000;

/** @param {number} used @param {number | null} max @param {(value: number) => string} format */
const share = (used, max, format) => (max === null ? format(used) : `${format(used)} of ${format(max)}`);

/** @extends {Panel<Rule[]>} */
export class PrefixesPanel extends Panel {
  heading = 'Prefixes';
  description = 'Counts and limits the usage of a folder such as logs/, or of each folder that matches teams/*/.';
  /** @type {Usage[]} */
  usage = [];
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #poll;

  get #path() {
    return `buckets/prefixes?${new URLSearchParams({ bucket: this.bucket, limit: String(MAX_FOLDERS) })}`;
  }

  async read() {
    const { value, etag } = await readAdmin(this.#path);
    this.usage = value.prefixes;
    this.requestUpdate();
    clearTimeout(this.#poll);
    if (this.usage.some((each) => !each.counted)) {
      this.#poll = setTimeout(() => this.isConnected && this.load(true), POLL_MILLIS);
    }
    return { value: this.usage.map((each) => ({ prefix: each.prefix, ...toQuota(each) })), etag };
  }

  /** @param {Rule[]} rules @param {string} etag */
  async write(rules, etag) {
    const prefixes = rules.map((rule) => ({ prefix: rule.prefix, ...toLimits(rule) }));
    await writeAdmin(this.#path, { method: 'PUT', json: { prefixes } }, etag);
  }

  /** @param {Rule[]} rules */
  form(rules) {
    const add = () => Object.assign(this, { value: [...rules, { prefix: '', ...toQuota({ maxBytes: null, maxObjects: null }) }] });
    return html`<div class="stack">
      ${rules.map((rule, at) => this.#rule(rules, rule, at))}
      <div><button type="button" class="button" @click=${add}>${icon('plus')}Add prefix</button></div>
    </div>`;
  }

  /** @param {Rule[]} rules @param {Rule} rule @param {number} at */
  #rule(rules, rule, at) {
    const edit = (/** @type {Partial<Rule>} */ fields) => Object.assign(this, { value: rules.with(at, { ...rule, ...fields }) });
    const remove = () => Object.assign(this, { value: rules.toSpliced(at, 1) });
    const usage = this.usage.find((each) => each.prefix === rule.prefix);
    return html`<div class="stack" role="group" aria-label="Prefix ${at + 1}">
      <div class="pair">
        <label class="field"><span>Prefix</span>
          <input required placeholder="teams/*/" .value=${rule.prefix} @input=${(/** @type {any} */ event) => edit({ prefix: event.target.value })} />
        </label>
        <span></span>
        <button type="button" class="button quiet only" aria-label="Remove prefix ${at + 1}" @click=${remove}>${icon('close')}</button>
      </div>
      ${quotaFields(rule, edit)}
      ${usage ? folders(usage) : nothing}
    </div>`;
  }
}
customElements.define('flare-panel-prefixes', PrefixesPanel);

/** @param {Usage} usage */
function folders({ prefix, counted, counters, omittedFolders, maxBytes, maxObjects }) {
  const row = (/** @type {Counter} */ each) => html`<tr>
    <td>${each.folder || 'Other folders'}</td>
    <td class="number">${share(each.objects + each.olderVersions, maxObjects, number)}</td>
    <td class="number">${share(each.bytes + each.olderBytes + each.uploadBytes, maxBytes, size)}</td>
  </tr>`;
  return html`${counted ? nothing : note('The existing objects are still being counted. The usage is at least as shown.')}
    ${
      counters.length === 0
        ? html`<p class="muted">No folder matches yet.</p>`
        : html`<div class="table" role="group" tabindex="0" aria-label="Usage of ${prefix}"><table>
            <thead><tr><th>Folder</th><th class="number">Objects and versions</th><th class="number">Size</th></tr></thead>
            <tbody>${counters.map(row)}</tbody>
          </table></div>`
    }
    ${omittedFolders > 0 ? html`<p class="muted">${count(omittedFolders, 'more folder')}: see <code>flare space --bucket</code>.</p>` : nothing}`;
}
