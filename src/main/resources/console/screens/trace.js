import { html, nothing } from 'lit';
import { admin } from '../api.js';
import { count, moment, number } from '../format.js';
import { badge, empty, errorNote, heading, note, waiting } from '../parts/blocks.js';
import { Part, Poll } from '../parts/part.js';

const MAX_ROWS = 200;
const SLOW_MILLIS = 500;
const PHASES = ['authorize', 'receive', 'process', 'send'];

/** Badges, so that no user name can look like one of them. @type {Record<string, unknown>} */
const IDENTITIES = { root: badge('Root account'), anonymous: badge('Anonymous') };

/** The query parameter and the label of each filter. */
const FILTERS = [
  ['bucket', 'Bucket'],
  ['user', 'User'],
  ['status', 'Status, such as 403 or 5xx'],
  ['min-millis', 'Slower than (ms)'],
];

/** One id per tab, because the server allows only a few readers. `crypto.randomUUID` would need HTTPS. */
const READER = 'xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx'.replace(/x/g, () => (crypto.getRandomValues(new Uint8Array(1))[0] % 16).toString(16));

/** Shows the S3 requests of all machines as they finish. */
class Trace extends Part {
  static properties = Part.reactive('paused');

  paused = false;
  /** @type {Record<string, string>} */
  filter = {};
  /** False until the server collects with the current filter. */
  isCollecting = false;
  /** The newest requests first. @type {any[]} */
  rows = [];
  dropped = 0;
  hasGap = false;
  poll = new Poll(this, (signal) => this.follow(signal), 1);

  /** Returns the machines that cannot be traced. @param {AbortSignal} signal */
  async follow(signal) {
    if (this.paused) {
      return [];
    }
    const query = new URLSearchParams([['reader', READER], ...Object.entries(this.filter).filter(([, value]) => value)]);
    /** @type {{ machine: string, records: any[], dropped: number, started: boolean, problem: string | null }[]} */
    const pages = await admin(`trace?${query}`, { method: 'POST', signal });
    if (this.isCollecting) {
      const added = pages.flatMap(({ machine, records }) => records.map((record) => ({ ...record, machine })));
      added.sort((one, other) => Date.parse(other.time) - Date.parse(one.time));
      this.rows = [...added, ...this.rows].slice(0, MAX_ROWS);
      this.dropped += pages.reduce((sum, page) => sum + page.dropped, 0);
      this.hasGap ||= pages.some((page) => page.started);
    }
    this.isCollecting = true;
    return pages.filter((page) => page.problem);
  }

  /** @param {string} name @param {string} value */
  setFilter(name, value) {
    this.filter[name] = name === 'status' ? value.trim().toLowerCase() : value.trim();
    Object.assign(this, { paused: false, isCollecting: false, rows: [], dropped: 0, hasGap: false });
    this.requestUpdate();
    this.poll.now();
  }

  render() {
    const toggle = () => {
      this.paused = !this.paused;
    };
    return html`${heading('Trace', html`<button class="button" @click=${toggle}>${this.paused ? 'Resume' : 'Pause'}</button>`)}
      <div class="toolbar">${FILTERS.map(
        ([name, label]) => html`<input class="find" type="search" aria-label=${label} placeholder=${label}
          @change=${(/** @type {any} */ event) => this.setFilter(name, event.target.value)} />`,
      )}</div>
      <div class="stack">
        ${errorNote(this.poll.failure)}
        ${this.poll.value?.map((page) => note(`Cannot trace ${page.machine}: ${page.problem}`, 'warn'))}
        ${this.hasGap ? note('The trace was interrupted, so some requests may be missing.', 'warn') : nothing}
        ${this.dropped > 0 ? note(`Dropped ${count(this.dropped, 'request')}. Use a filter to see fewer.`, 'warn') : nothing}
        ${this.poll.failure && this.rows.length === 0 ? nothing : html`<section class="card" aria-label="Requests">${this.table()}</section>`}
      </div>`;
  }

  table() {
    if (this.rows.length === 0) {
      return this.isCollecting
        ? empty('work', this.paused ? 'Paused' : 'Waiting for requests', 'The S3 requests of all machines appear here as they finish.')
        : html`<div class="card-body">${waiting()}</div>`;
    }
    return html`<table>
      <thead><tr><th>Request</th><th>Status</th><th class="number">Duration</th><th class="extra">By</th><th class="number extra">Time</th></tr></thead>
      <tbody>${this.rows.map((request) => this.row(request))}</tbody>
    </table>
    <p class="pager">Newest first. At most ${MAX_ROWS} requests are shown.</p>`;
  }

  /** @param {any} request */
  row(request) {
    const isSlow = request.millis >= SLOW_MILLIS || this.filter['min-millis'];
    const phases = isSlow && PHASES.map((phase) => `${phase} ${request[`${phase}Millis`] ?? 0} ms`).join(', ');
    const claim =
      !request.identity && request.accessKey && `Sent with the key ${request.accessKey} of ${request.keyOwner ?? 'the root account'}`;
    return html`<tr>
      <th scope="row">${request.operation} ${[request.bucket, request.key].filter(Boolean).join('/')}
        ${[request.denied ?? request.error, claim, phases].filter(Boolean).map((detail) => html`<div class="small muted">${detail}</div>`)}</th>
      <td>${badge(request.status, request.status >= 500 ? 'bad' : request.status >= 400 ? 'warn' : 'good')}</td>
      <td class="number">${number(request.millis)} ms</td>
      <td class="extra">${request.user ?? IDENTITIES[request.identity]}<div class="small muted">${request.remote}</div></td>
      <td class="number extra">${moment(request.time)}<div class="small muted">${request.machine}</div></td>
    </tr>`;
  }
}
customElements.define('flare-trace', Trace);
