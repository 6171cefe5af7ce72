/** The frame and the templates that the screens for notifications, replication, targets and the audit log share. */
import { html, nothing } from 'lit';
import { sentence } from '../format.js';
import { badge, errorNote, heading, ifMayChange, tabBar, waiting } from './blocks.js';
import { Part, Poll } from './part.js';
import { toast } from './toast.js';

const TABS = { notifications: 'Notifications', replication: 'Replication', targets: 'Targets', audit: 'Audit log' };
const POLL_SECONDS = 3;

/**
 * Base class for a tab of the Events screen. Subclasses implement content().
 * @template Value
 */
export class EventsScreen extends Part {
  /** @param {keyof typeof TABS} tab @param {(signal: AbortSignal) => Promise<Value>} load */
  constructor(tab, load) {
    super();
    this.tab = tab;
    this.poll = new Poll(this, load, POLL_SECONDS);
  }

  /** @param {Value} _value @returns {unknown} */
  content(_value) {
    return nothing;
  }

  /** @returns {unknown} */
  actions() {
    return nothing;
  }

  /** Waits for a change, reports its failure, and reloads the screen. @param {Promise<unknown>} change */
  async reloadAfter(change) {
    await change.catch((failure) => toast(sentence(failure)));
    this.poll.now();
  }

  /** @param {string} label @param {() => Promise<unknown>} change */
  button(label, change) {
    return ifMayChange(html`<button class="button" @click=${() => this.reloadAfter(change())}>${label}</button>`);
  }

  render() {
    const { value, failure } = this.poll;
    const placeholder = failure ? nothing : html`<div class="card pad">${waiting()}</div>`;
    return html`${heading(TABS[this.tab], ifMayChange(this.actions()))} ${tabBar('Events', Object.entries(TABS), this.tab)}
      <div class="stack">${errorNote(failure)} ${value === undefined ? placeholder : this.content(value)}</div>`;
  }
}

/** @type {Record<string, [label: string, kind: "" | "good" | "warn" | "bad"]>} */
const STATES = {
  idle: ['Up to date', 'good'],
  synced: ['Up to date', 'good'],
  sending: ['Sending', ''],
  replaying: ['Replaying', ''],
  scanning: ['Scanning', ''],
  paused: ['Paused', 'warn'],
  failing: ['Failing', 'bad'],
  failed: ['Incomplete', 'bad'],
  incomplete: ['Replicas missing', 'warn'],
  unavailable: ['Unavailable', 'bad'],
};

/** @param {string} state the state of a delivery or a replication */
export const stateBadge = (state) => (STATES[state] ? badge(...STATES[state]) : badge(state));

/** Renders labeled values side by side, except those that are false. @param {Record<string, string | false>} values */
export const counters = (values) =>
  html`<dl class="counters">${Object.entries(values).map(([label, value]) => (value ? html`<div><dt>${label}</dt><dd>${value}</dd></div>` : nothing))}</dl>`;
