import { html, nothing } from 'lit';
import { admin } from '../api.js';
import { count, duration, number, sentence } from '../format.js';
import { badge, empty, note } from '../parts/blocks.js';
import { counters, EventsScreen, stateBadge } from '../parts/events-screen.js';
import { FormDialog } from '../parts/form-dialog.js';
import { keyedList } from '../parts/keyed-list.js';
import { link } from '../routes.js';

/**
 * @typedef {object} Delivery the delivery from one bucket to one target, from /admin/events
 * @property {string} bucket
 * @property {boolean} bucketDeleted
 * @property {string} target
 * @property {string} state
 * @property {number} cursor the number of the oldest undelivered change
 * @property {number} backlog
 * @property {number} lagSeconds
 * @property {number} lost
 * @property {boolean} lossUnacknowledged
 * @property {number} skipped
 * @property {number | null} replayed
 * @property {string | null} error
 * @property {{ problem: string }[]} alarms
 */

/** @param {string} action @param {Delivery} delivery @param {Record<string, string>} [more] */
const post = (action, { bucket, target }, more) =>
  admin(`events/${action}?${new URLSearchParams({ bucket, target, ...more })}`, { method: 'POST' });

/** Shows and controls the delivery of bucket notifications. @extends {EventsScreen<Delivery[]>} */
class Notifications extends EventsScreen {
  constructor() {
    super('notifications', async (signal) => (await admin('events', { signal })).subscriptions);
  }

  /** @param {Delivery[]} all */
  content(all) {
    const description = html`Add a <a href=${link('targets')}>target</a>, and then a notification rule in the settings of a bucket.`;
    return all.length === 0
      ? html`<div class="card">${empty('send', 'No bucket sends notifications', description)}</div>`
      : keyedList(all, ['bucket', 'bucketDeleted', 'target'], (delivery) => this.card(delivery, all));
  }

  /** @param {Delivery} delivery @param {Delivery[]} all */
  card(delivery, all) {
    const { bucket, target, bucketDeleted, replayed, error } = delivery;
    // If a deleted bucket of the same name still has a backlog, the server applies a skip to that bucket.
    const canSkip = delivery.backlog > 0 && all.find((each) => each.bucket === bucket && each.target === target) === delivery;
    return html`<section class="card" aria-label="${bucket} to ${target}">
      <header>
        <h2>${bucketDeleted ? bucket : html`<a href=${link('bucket', bucket)}>${bucket}</a>`} to ${target}</h2>
        ${bucketDeleted ? badge('Bucket deleted') : nothing} ${stateBadge(delivery.state)}
      </header>
      <div class="card-body stack">
        ${counters({
          Backlog: count(delivery.backlog, 'change'),
          Lag: duration(delivery.lagSeconds),
          Lost: number(delivery.lost),
          Skipped: number(delivery.skipped),
          Replayed: replayed !== null && count(replayed, 'object'),
        })}
        ${error ? note(sentence(error), 'bad') : nothing} ${delivery.alarms.map((alarm) => note(sentence(alarm.problem), 'warn'))}
        <div class="actions">
          ${delivery.state === 'paused' ? this.button('Resume', () => post('resume', delivery)) : this.button('Pause', () => post('pause', delivery))}
          ${bucketDeleted ? nothing : this.replayButton(delivery)}
          ${canSkip ? this.button('Skip…', () => new SkipDialog(delivery).ask()) : nothing}
          ${delivery.lossUnacknowledged ? this.button('Acknowledge the loss', () => post('acknowledge', delivery)) : nothing}
        </div>
      </div>
    </section>`;
  }

  /** @param {Delivery} delivery */
  replayButton(delivery) {
    return delivery.replayed === null
      ? this.button('Replay…', () => new ReplayDialog(delivery).ask())
      : this.button('Cancel the replay', () => post('replay/cancel', delivery));
  }
}
customElements.define('flare-notifications', Notifications);

/** Discards changes up to a fixed sequence number, so that changes that arrive while the dialog is open are kept. */
class SkipDialog extends FormDialog {
  heading = 'Skip changes?';
  action = 'Skip';
  dangerous = true;

  /** @param {Delivery} delivery */
  constructor(delivery) {
    super();
    this.delivery = delivery;
  }

  content() {
    const { bucket, target, cursor, backlog } = this.delivery;
    return html`<p>The target ${target} will never receive the events of the skipped changes in ${bucket}.</p>
      ${this.select('scope', 'Changes to skip', [
        ['oldest', `The oldest change (number ${cursor})`],
        ['all', `The whole backlog (${count(backlog, 'change')})`],
      ])}`;
  }

  async act() {
    const { bucket, target, bucketDeleted, cursor, backlog } = this.delivery;
    const { subscriptions } = await admin(`events?${new URLSearchParams({ bucket, target })}`);
    if (subscriptions[0]?.bucketDeleted !== bucketDeleted) {
      throw new Error('This backlog has changed in the meantime. Close the dialog to see its current state');
    }
    await post('skip', this.delivery, { through: String(this.values.scope === 'all' ? cursor + backlog - 1 : cursor) });
    return true;
  }
}
customElements.define('flare-skip-events', SkipDialog);

class ReplayDialog extends FormDialog {
  heading = 'Replay existing objects';
  action = 'Replay';

  /** @param {Delivery} delivery */
  constructor(delivery) {
    super();
    this.delivery = delivery;
  }

  content() {
    const { bucket, target } = this.delivery;
    return html`<p>The target ${target} receives an upload event for each current object in ${bucket} that matches the rules.</p>
      ${this.input('prefix', 'Key prefix', 'Leave empty for all objects')}`;
  }

  async act() {
    await post('replay', this.delivery, this.edits);
    return true;
  }
}
customElements.define('flare-replay-events', ReplayDialog);
