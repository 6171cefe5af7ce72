import { html, nothing } from 'lit';
import { ServerError } from '../api.js';
import { moment, size } from '../format.js';
import { crumbs, empty, errorNote, heading, note, stepsTo, waiting } from '../parts/blocks.js';
import { Poll, Screen } from '../parts/part.js';
import { go, link } from '../routes.js';
import { s3 } from '../s3.js';

/** @typedef {{ time: string, type: string, source: string, key: string, size: number, deleteMarker: boolean, user?: string }} Change */

const MAX_ROWS = 200;
const MAX_PAGES_PER_POLL = 10;

/** @type {Record<string, string>} */
const TYPES = {
  put: 'Uploaded',
  post: 'Uploaded',
  'complete-multipart-upload': 'Uploaded',
  copy: 'Copied',
  delete: 'Deleted',
  'delete-marker-created': 'Marked as deleted',
  'put-tagging': 'Tags set',
  'delete-tagging': 'Tags removed',
  'put-acl': 'ACL set',
  'put-retention': 'Retention set',
  'put-legal-hold': 'Legal hold changed',
  'amend-replica': 'Replica updated',
};

/** Follows a bucket's change feed through the S3 endpoint, so that the user's permissions and the key's limit apply. */
class Changes extends Screen {
  static properties = Screen.reactive('paused');

  paused = false;
  /** The position in the feed, or empty before the first page. */
  cursor = '';
  /** The newest changes first. @type {Change[]} */
  rows = [];
  hasMore = false;
  hasGap = false;
  poll = new Poll(this, (signal) => this.follow(signal), 1);

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('route')) {
      document.title = `${this.route.name} changes – Flare`;
      Object.assign(this, { paused: false, cursor: '', rows: [], hasMore: false, hasGap: false });
      this.poll.now();
    }
  }

  /** @param {AbortSignal} signal */
  async follow(signal) {
    try {
      for (let pages = 0; !this.paused && pages < MAX_PAGES_PER_POLL && (pages === 0 || this.hasMore); pages++) {
        await this.readPage(signal);
      }
    } catch (failure) {
      if (!(failure instanceof ServerError && failure.code === 'CursorExpired')) {
        throw failure;
      }
      this.hasGap = true;
      this.cursor = 'oldest';
    }
    return this.cursor;
  }

  /** @param {AbortSignal} signal */
  async readPage(signal) {
    const { prefix, after = 'now' } = this.route.query;
    const response = await s3('GET', this.route.name, '', { query: { changes: '', after: this.cursor || after, prefix }, signal });
    const page = JSON.parse(response.text);
    this.rows = [...page.changes.reverse(), ...this.rows].slice(0, MAX_ROWS);
    this.cursor = page.cursor;
    this.hasMore = page.hasMore;
  }

  render() {
    const { name, query } = this.route;
    const toggle = () => {
      this.paused = !this.paused;
    };
    const select = (/** @type {Record<string, string>} */ more) => go(link('changes', name, '', { ...query, ...more }));
    return html`${heading(crumbs(stepsTo(name), 'Changes'), html`<button class="button" @click=${toggle}>${this.paused ? 'Resume' : 'Pause'}</button>`)}
      <div class="toolbar">
        <input class="find" type="search" aria-label="Key prefix" placeholder="Key prefix" .value=${query.prefix ?? ''}
          @change=${(/** @type {any} */ event) => select({ prefix: event.target.value })} />
        <label class="choice"><input type="checkbox" .checked=${query.after === 'oldest'}
          @change=${(/** @type {any} */ event) => select({ after: event.target.checked ? 'oldest' : '' })} />Include earlier changes</label>
      </div>
      <div class="stack">
        ${errorNote(this.poll.failure)}
        ${this.hasGap ? note('Some changes are missing here, because the feed no longer has them.', 'warn') : nothing}
        ${this.poll.failure && this.rows.length === 0 ? nothing : html`<section class="card" aria-label="Changes">${this.table()}</section>`}
      </div>`;
  }

  table() {
    if (this.rows.length === 0) {
      return this.cursor === '' || this.hasMore
        ? html`<div class="card-body">${waiting()}</div>`
        : empty('work', this.paused ? 'Paused' : 'Waiting for changes', 'Uploads, deletions and other changes appear here as they happen.');
    }
    return html`<table>
        <thead><tr><th>Key</th><th>Change</th><th class="number extra">Size</th><th class="extra">By</th><th class="number extra">Time</th></tr></thead>
        <tbody>${this.rows.map(
          (change) => html`<tr>
            <th scope="row"><a class="name" href=${link('object', this.route.name, change.key)}><span>${change.key}</span></a></th>
            <td>${TYPES[change.type] ?? change.type}</td>
            <td class="number extra">${change.deleteMarker ? '' : size(change.size)}</td>
            <td class="extra">${change.source === 'client' ? change.user : change.source}</td>
            <td class="number extra">${moment(change.time)}</td>
          </tr>`,
        )}</tbody>
      </table>
      <p class="pager">${this.hasMore ? 'Catching up with newer changes…' : `Newest first. At most ${MAX_ROWS} changes are shown.`}</p>`;
  }
}
customElements.define('flare-changes', Changes);
