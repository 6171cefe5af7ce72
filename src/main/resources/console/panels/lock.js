import { html, nothing } from 'lit';
import { note } from '../parts/blocks.js';
import { oneOf, Panel } from '../parts/panel.js';
import { children, text } from '../s3.js';

/**
 * @typedef {object} Lock
 * @property {boolean} on
 * @property {"" | "GOVERNANCE" | "COMPLIANCE"} mode the default for new versions; empty if there is none
 * @property {number} amount
 * @property {"Days" | "Years"} unit
 */

/** @extends {Panel<Lock>} */
export class LockPanel extends Panel {
  subresource = 'object-lock';
  heading = 'Object lock';
  description = 'Prevents accidental or malicious deletion of versions until their retention period ends.';

  /** @param {Element | undefined} root */
  parse(root) {
    const retention = children(children(root, 'Rule')[0], 'DefaultRetention')[0];
    const years = text(retention, 'Years');
    return /** @type {Lock} */ ({
      on: text(root, 'ObjectLockEnabled') === 'Enabled',
      mode: text(retention, 'Mode'),
      amount: Number(years || text(retention, 'Days')) || 30,
      unit: years ? 'Years' : 'Days',
    });
  }

  /** @param {Lock} value */
  serialize({ mode, amount, unit }) {
    const retention = `<DefaultRetention><Mode>${mode}</Mode><${unit}>${amount}</${unit}></DefaultRetention>`;
    const rule = mode ? `<Rule>${retention}</Rule>` : '';
    return `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>${rule}</ObjectLockConfiguration>`;
  }

  /** @param {Lock} value */
  form(value) {
    if (!value.on) {
      return html`<div><button type="button" class="button" @click=${() => this.edit({ on: true })}>Enable object lock</button></div>`;
    }
    return html`${this.stored?.on ? nothing : note('Object lock cannot be disabled later. It requires versioning.', 'warn')}
      <fieldset><legend>Default retention of new objects</legend>
        ${oneOf(
          'lock',
          value.mode,
          [
            ['', 'No default retention', 'Clients such as Veeam and Kopia can set a retention period for each object.'],
            ['GOVERNANCE', 'Governance mode', 'Users with the bypass permission can end the retention period early.'],
            [
              'COMPLIANCE',
              'Compliance mode',
              'Nobody can end the retention period early, not even the root user. The space stays in use until then.',
            ],
          ],
          (mode) => this.edit({ mode: /** @type {Lock["mode"]} */ (mode) }),
        )}
      </fieldset>
      ${value.mode ? this.time(value) : nothing}`;
  }

  /** @param {Lock} value */
  time(value) {
    return html`<div class="pair">
      <input type="number" min="1" required aria-label="Retention period" .value=${String(value.amount)} @input=${(
        /** @type {any} */ event,
      ) => this.edit({ amount: Number(event.target.value) })} />
      <select aria-label="Unit" @change=${(/** @type {any} */ event) => this.edit({ unit: event.target.value })}>
        <option value="Days" ?selected=${value.unit === 'Days'}>days</option>
        <option value="Years" ?selected=${value.unit === 'Years'}>years</option>
      </select>
    </div>`;
  }
}
customElements.define('flare-panel-lock', LockPanel);
