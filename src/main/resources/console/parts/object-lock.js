/** The card that shows the retention and the legal hold of an object version, and the dialog that edits them. */
import { html, nothing } from 'lit';
import { date, TIME_ZONE } from '../format.js';
import { isActive, needsBypass, readLock, setLegalHold, setRetention } from '../lock.js';
import { CHANGED } from '../writes.js';
import { badge, errorNote, note } from './blocks.js';
import { Dialog } from './dialog.js';
import { oneOf } from './panel.js';
import { Part } from './part.js';

/** @import { Lock, Retention, Target } from '../lock.js' */

const MODES = { GOVERNANCE: 'Governance', COMPLIANCE: 'Compliance' };
const NOT_PERMITTED = html`<span class="muted">You don’t have permission to see it</span>`;

class ObjectLock extends Part {
  static properties = Part.reactive('bucket', 'key', 'facts', 'lock');

  bucket = '';
  key = '';
  /** @type {import('../metadata.js').ObjectInfo | undefined} */
  facts = undefined;
  /** @type {Lock | null} */
  lock = null;

  /** Returns the displayed version, so that a newer upload is never locked by mistake. @returns {Target} */
  get target() {
    return { bucket: this.bucket, key: this.key, version: this.facts?.version };
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('facts')) {
      this.lock = null;
      this.failure = undefined;
      void this.load();
    }
  }

  async load() {
    const { facts } = this;
    // If the object has no version id, the bucket is unversioned and therefore cannot use Object Lock.
    if (!facts?.version) {
      return;
    }
    const loaded = await readLock(this.target).then(
      (lock) => ({ lock, failure: undefined }),
      (failure) => ({ lock: null, failure }),
    );
    if (facts === this.facts) {
      Object.assign(this, loaded);
    }
  }

  async edit() {
    if (this.lock) {
      await new LockDialog().ask({ target: this.target, stored: { ...this.lock }, ...this.lock });
      // Reload even after Cancel. The retention and the legal hold are saved separately, so one may already have changed.
      await this.load();
    }
  }

  render() {
    if (!this.lock) {
      return errorNote(this.failure);
    }
    const { retention, hold } = this.lock;
    return html`<section class="card" aria-label="Object lock">
      <header><h2>Object lock</h2><button class="button quiet" aria-label="Edit retention and legal hold" @click=${this.edit}>Edit</button></header>
      <div class="card-body"><dl class="facts">
        <dt>Retention</dt><dd>${retention ? describe(retention) : NOT_PERMITTED}</dd>
        <dt>Legal hold</dt><dd>${hold === undefined ? NOT_PERMITTED : hold ? badge('On', 'warn') : 'Off'}</dd>
      </dl></div>
    </section>`;
  }
}
customElements.define('flare-object-lock', ObjectLock);

/** @param {Retention} retention */
function describe(retention) {
  if (retention.mode === '') {
    return 'None';
  }
  return isActive(retention)
    ? html`${badge(MODES[retention.mode], 'warn')} until ${date(retention.until)}`
    : `${MODES[retention.mode]}, expired on ${date(retention.until)}`;
}

/** @extends {Dialog<void>} */
class LockDialog extends Dialog {
  static properties = Dialog.reactive('retention', 'hold', 'confirmed');

  heading = 'Retention and legal hold';
  /** @type {Target} */
  target = { bucket: '', key: '', version: undefined };
  /** @type {Lock} */
  stored = { retention: undefined, hold: undefined };
  /** @type {Retention | undefined} */
  retention = undefined;
  /** @type {boolean | undefined} */
  hold = undefined;
  /** True if the user has confirmed the currently entered compliance-mode retention. */
  confirmed = false;

  get retentionChanged() {
    const [wanted, stored] = [this.retention, this.stored.retention];
    return wanted?.mode !== stored?.mode || (Boolean(wanted?.mode) && wanted?.until !== stored?.until);
  }

  get needsConfirmation() {
    return this.retentionChanged && this.retention?.mode === 'COMPLIANCE';
  }

  get bypasses() {
    const stored = this.stored.retention;
    return stored?.mode === 'GOVERNANCE' && this.retention !== undefined && needsBypass(stored, this.retention);
  }

  get ready() {
    return this.confirmed || !this.needsConfirmation;
  }

  /** @param {Partial<Retention>} change */
  changeRetention(change) {
    this.retention = { mode: '', until: '', ...this.retention, ...change };
    this.confirmed = false;
  }

  content() {
    return html`<p class="muted">Both protect this version of the object from deletion.</p>
      ${this.retention ? this.retentionFields(this.retention) : nothing}
      ${
        this.hold === undefined
          ? nothing
          : html`<label class="choice"><input type="checkbox" .checked=${this.hold} @change=${this.setter('hold')} />Legal hold<small>Has no end date. It applies until somebody turns it off.</small></label>`
      }`;
  }

  /** @param {Retention} retention */
  retentionFields({ mode, until }) {
    const stored = this.stored.retention;
    const fixed = stored?.mode === 'COMPLIANCE' && isActive(stored);
    const modes = oneOf(
      'mode',
      mode,
      [
        ['', 'No retention', ''],
        ['GOVERNANCE', 'Governance', 'Users with the bypass permission can end it early.'],
        ['COMPLIANCE', 'Compliance', 'Nobody can end it early, not even the root user.'],
      ],
      (chosen) => this.changeRetention({ mode: /** @type {Retention["mode"]} */ (chosen) }),
    );
    return html`${fixed ? note('This version is under compliance retention. You can only extend the date.') : html`<fieldset><legend>Retention mode</legend>${modes}</fieldset>`}
      ${mode ? this.dateField(until) : nothing}
      ${this.bypasses ? note('This change bypasses the current governance retention. It needs the permission s3:BypassGovernanceRetention.', 'warn') : nothing}
      ${this.needsConfirmation && until ? this.confirmation(until) : nothing}`;
  }

  /** @param {string} until */
  dateField(until) {
    const change = (/** @type {any} */ event) =>
      this.changeRetention({ until: event.target.value ? new Date(event.target.value).toISOString() : '' });
    // Bind defaultValue instead of value, so that rendering does not overwrite a partly typed date.
    return html`<label class="field"><span>Retain until</span>
      <input type="datetime-local" required max="9999-12-30T23:59" .defaultValue=${localTime(until)} @input=${change} />
      <small>In your time zone, ${TIME_ZONE}</small>
    </label>`;
  }

  /** @param {string} until */
  confirmation(until) {
    return html`<label class="choice"><input type="checkbox" .checked=${this.confirmed} @change=${this.setter('confirmed')} />I understand that nobody can delete this version before ${date(until)}<small>Compliance retention cannot be shortened or removed.</small></label>`;
  }

  async act() {
    // S3 has no condition on a retention, and a bypass would also end one that the page has not shown.
    if (this.retentionChanged && JSON.stringify((await readLock(this.target))?.retention) !== JSON.stringify(this.stored.retention)) {
      throw new Error(CHANGED);
    }
    if (this.hold !== undefined && this.hold !== this.stored.hold) {
      await setLegalHold(this.target, this.hold);
      this.stored.hold = this.hold;
    }
    if (this.retention && this.retentionChanged) {
      await setRetention(this.target, this.retention, this.bypasses);
    }
  }
}
customElements.define('flare-lock-dialog', LockDialog);

/** Formats a time as the value of a datetime-local field. @param {string} iso */
function localTime(iso) {
  const time = new Date(iso);
  return iso ? new Date(time.getTime() - time.getTimezoneOffset() * 60_000).toISOString().slice(0, 16) : '';
}
