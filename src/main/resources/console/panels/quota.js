import { html } from 'lit';
import { count, size } from '../format.js';
import { Panel } from '../parts/panel.js';
import { readAdmin, writeAdmin } from '../settings.js';

const UNITS = { MiB: 2 ** 20, GiB: 2 ** 30, TiB: 2 ** 40 };

/**
 * @typedef {object} Quota
 * @property {number} amount the size limit in the selected unit, or 0 for no limit
 * @property {keyof typeof UNITS} unit
 * @property {number} objects the maximum number of objects, or 0 for no limit
 */

/** @param {number} bytes @returns {Pick<Quota, 'amount' | 'unit'>} */
function inUnit(bytes) {
  const unit = bytes % UNITS.TiB === 0 ? 'TiB' : bytes % UNITS.GiB === 0 ? 'GiB' : 'MiB';
  return bytes === 0 ? { amount: 0, unit: 'GiB' } : { amount: bytes / UNITS[unit], unit };
}

/** @typedef {{ maxBytes: number | null, maxObjects: number | null }} Limits */

/** @param {Limits} limits @returns {Quota} */
export const toQuota = ({ maxBytes, maxObjects }) => ({ ...inUnit(maxBytes ?? 0), objects: maxObjects ?? 0 });

/** @param {Quota} quota @returns {Limits} */
export const toLimits = ({ amount, unit, objects }) => ({
  maxBytes: amount > 0 ? Math.round(amount * UNITS[unit]) : null,
  maxObjects: objects > 0 ? objects : null,
});

/** @param {Quota} value @param {(fields: Partial<Quota>) => void} edit */
export function quotaFields(value, edit) {
  const number = (/** @type {any} */ event) => Number(event.target.value) || 0;
  return html`<div class="fields">
    <label class="field"><span>Maximum size</span>
      <span class="pair">
        <input type="number" min="0" step="any" aria-label="Size" .value=${String(value.amount || '')}
          @input=${(/** @type {Event} */ event) => edit({ amount: number(event) })} />
        <select aria-label="Unit" @change=${(/** @type {any} */ event) => edit({ unit: event.target.value })}>
          ${Object.keys(UNITS).map((unit) => html`<option value=${unit} .selected=${unit === value.unit}>${unit}</option>`)}
        </select>
      </span>
      <small>Leave empty for no limit</small>
    </label>
    <label class="field"><span>Maximum number of objects</span>
      <input type="number" min="0" aria-label="Objects" .value=${String(value.objects || '')}
        @input=${(/** @type {Event} */ event) => edit({ objects: number(event) })} />
      <small>Includes older versions. Leave empty for no limit</small>
    </label>
  </div>`;
}

/** @extends {Panel<Quota>} */
export class QuotaPanel extends Panel {
  heading = 'Quota';
  description = 'Writes that would exceed the quota are rejected. Deletes are always allowed.';
  holds = '';

  async read() {
    const { value: bucket, etag } = await readAdmin(`buckets/quota?${new URLSearchParams({ bucket: this.bucket })}`);
    const versions = bucket.objects + bucket.olderVersions;
    this.holds = `${size(bucket.bytes + bucket.olderBytes + bucket.uploadBytes)} in ${count(versions, 'object')}, including older versions`;
    return { value: toQuota(bucket), etag };
  }

  /** @param {Quota} value @param {string} etag */
  async write(value, etag) {
    const { maxBytes, maxObjects } = toLimits(value);
    const query = new URLSearchParams({
      bucket: this.bucket,
      'max-bytes': String(maxBytes ?? 'none'),
      'max-objects': String(maxObjects ?? 'none'),
    });
    await writeAdmin(`buckets/quota?${query}`, { method: 'POST' }, etag);
  }

  /** @param {Quota} value */
  form(value) {
    return html`<p>Current usage: ${this.holds}.</p>${quotaFields(value, (fields) => this.edit(fields))}`;
  }
}
customElements.define('flare-panel-quota', QuotaPanel);
