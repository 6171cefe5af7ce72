import { html, nothing } from 'lit';
import { admin } from '../api.js';
import { count, date, duration, number, sentence, size } from '../format.js';
import { empty, note } from '../parts/blocks.js';
import { counters, EventsScreen, stateBadge } from '../parts/events-screen.js';
import { FormDialog } from '../parts/form-dialog.js';
import { keyedList } from '../parts/keyed-list.js';
import { link } from '../routes.js';

/**
 * @typedef {object} Entry the replication from one bucket to one destination, from /admin/replication
 * @property {string} bucket
 * @property {string} target
 * @property {string} destination
 * @property {string} state
 * @property {number} lagSeconds
 * @property {number} backlogChanges
 * @property {number} backlogBytes
 * @property {number} pendingVersions
 * @property {number} failedVersions
 * @property {number} lostChanges
 * @property {number | null} scannedVersions
 * @property {boolean} lacksReplicas
 * @property {string | null} error
 * @property {string | null} alarm
 * @property {{ enabled: boolean }[]} rules
 * @property {{ key: string, versionId: string, reason: string, attempts: number, retryAt: string }[]} failures
 */

/** @param {string} action @param {Entry} entry @param {Record<string, string>} [more] */
const post = (action, { bucket, target, destination }, more) =>
  admin(`replication/${action}?${new URLSearchParams({ bucket, target, destination, ...more })}`, { method: 'POST' });

/** Shows and controls the replication of all buckets. @extends {EventsScreen<Entry[]>} */
class Replication extends EventsScreen {
  constructor() {
    super('replication', async (signal) => (await admin('replication', { signal })).destinations);
  }

  /** @param {Entry[]} all */
  content(all) {
    const description = html`Add another store as a <a href=${link('targets')}>target</a>, and then a replication rule in the settings of a bucket.`;
    return all.length === 0
      ? html`<div class="card">${empty('copy', 'No bucket is replicated', description)}</div>`
      : keyedList(all, ['bucket', 'target', 'destination'], (entry) => this.card(entry));
  }

  /** @param {Entry} entry */
  card(entry) {
    const { bucket, target, destination, scannedVersions, error, alarm } = entry;
    return html`<section class="card" aria-label="${bucket} to ${target}/${destination}">
      <header><h2><a href=${link('bucket', bucket)}>${bucket}</a> to ${target}/${destination}</h2>${stateBadge(entry.state)}</header>
      <div class="card-body stack">
        ${counters({
          Backlog: count(entry.backlogChanges + entry.pendingVersions, 'change'),
          'Unsent data': size(entry.backlogBytes),
          Lag: duration(entry.lagSeconds),
          'Failed versions': number(entry.failedVersions),
          'Lost changes': number(entry.lostChanges),
          Scanned: scannedVersions !== null && count(scannedVersions, 'version'),
        })}
        ${error ? note(sentence(error), 'bad') : nothing} ${alarm && alarm !== error ? note(sentence(alarm), 'warn') : nothing}
        ${entry.rules.some((rule) => rule.enabled) ? nothing : note('All rules for this destination are disabled, so nothing is replicated.', 'warn')}
        ${entry.lacksReplicas ? note('The destination lacks versions that came from another site. Resync with replicas to send them.', 'warn') : nothing}
        ${entry.failures.length > 0 ? failures(entry) : nothing}
        <div class="actions">
          ${entry.state === 'paused' ? this.button('Resume', () => post('resume', entry)) : this.button('Pause', () => post('pause', entry))}
          ${this.button('Resync…', () => new ResyncDialog(entry).ask())}
        </div>
      </div>
    </section>`;
  }
}
customElements.define('flare-replication', Replication);

/** @param {Entry} entry */
const failures = (entry) =>
  html`<details><summary>Show ${entry.failures.length} of ${count(entry.failedVersions, 'failed version')}</summary>
    <ul class="stack">${keyedList(
      entry.failures,
      ['key', 'versionId'],
      ({ key, versionId, reason, attempts, retryAt }) => html`<li>
        <a href=${link('object', entry.bucket, key, { version: versionId })}>${key}</a>
        <p>${reason}</p>
        <p class="small muted">${count(attempts, 'attempt')}. Next attempt: ${date(retryAt)}</p>
      </li>`,
    )}</ul>
  </details>`;

class ResyncDialog extends FormDialog {
  heading = 'Resync';
  action = 'Resync';

  /** @param {Entry} entry */
  constructor(entry) {
    super();
    this.entry = entry;
  }

  content() {
    const { bucket, target, destination } = this.entry;
    return html`<p>Flare scans all of ${bucket}, and sends the matching versions that ${target}/${destination} lacks. No version is removed there.</p>
      ${this.checkbox('with-replicas', 'Include replicas', 'Also sends versions that came from another site. Use this to rebuild a lost site')}`;
  }

  async act() {
    await post('resync', this.entry, this.edits);
    return true;
  }
}
customElements.define('flare-resync', ResyncDialog);
