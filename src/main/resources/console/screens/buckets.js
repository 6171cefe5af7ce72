import { html, nothing } from 'lit';
import { adminList, me, ServerError, send } from '../api.js';
import { count, date, number, size } from '../format.js';
import { listHistories } from '../history.js';
import { listBuckets } from '../objects.js';
import { badge, empty, errorNote, heading, waitingRows } from '../parts/blocks.js';
import { deleteBucket, emptyBucket, NewBucketDialog } from '../parts/bucket-dialogs.js';
import { deletedBuckets } from '../parts/deleted-buckets.js';
import { icon } from '../parts/icon.js';
import { LazyRows } from '../parts/lazy-rows.js';
import { menuButton } from '../parts/menu.js';
import { Part, Poll } from '../parts/part.js';
import { go, link } from '../routes.js';
import { allUsers } from '../users.js';

/**
 * @typedef {object} Bucket
 * @property {string} name
 * @property {string} [created]
 * @property {string} [owner]
 * @property {number} [objects] this and the following fields are available only to administrators
 * @property {number} [bytes]
 * @property {number} [olderVersions]
 * @property {number} [olderBytes]
 * @property {number} [uploads]
 */

/** Lists the buckets. Administrators also see their usage. */
class Buckets extends Part {
  static properties = Part.reactive('find');

  find = '';
  lazyRows = new LazyRows(this);
  buckets = new Poll(this, (signal) => (me().administrator ? withSpace(signal) : listBuckets(signal)), 15);
  histories = new Poll(this, (signal) => (me().administrator ? listHistories(signal) : []), 15);
  /** @type {Poll<string[]>} */
  publicNames = new Poll(this, async (signal) => (await (await send('public-buckets', { signal })).json()).buckets, 60);

  async create() {
    const name = await new NewBucketDialog().ask();
    if (name) {
      go(link('browse', name));
    }
  }

  render() {
    /** @type {Bucket[] | undefined} */
    const all = this.buckets.value;
    const create = html`<button class="button primary" @click=${this.create}>${icon('plus')}New bucket</button>`;
    const found = all?.filter((bucket) => bucket.name.includes(this.find));
    const { failure } = this.buckets;
    const denied = failure instanceof ServerError && failure.code === 'AccessDenied';
    if (denied || (all?.length === 0 && !me().administrator)) {
      return html`${heading('Buckets', denied ? nothing : create)} ${denied ? nothing : errorNote(failure)} ${this.openByName(denied)}`;
    }
    return html`${heading('Buckets', create)} ${errorNote(failure ?? this.histories.failure ?? this.publicNames.failure)}
      <div class="toolbar">
        <div class="find">${icon('search')}<input type="search" aria-label="Find a bucket" placeholder="Find a bucket" .value=${this.find} @input=${(
          /** @type {any} */ event,
        ) => {
          this.find = event.target.value.trim().toLowerCase();
        }} /></div>
        ${all ? html`<span class="end muted">${count(all.length, 'bucket')}</span>` : nothing}
      </div>
      <div class="stack wide"><section class="card" aria-label="Buckets">
        ${
          all?.length === 0
            ? empty('bucket', 'No buckets yet', 'Objects are stored in buckets. Create one to get started.')
            : found?.length === 0
              ? empty('search', 'Nothing found', `No bucket’s name contains “${this.find}”.`)
              : this.table(found)
        }
      </section>
      ${deletedBuckets(this.histories.value?.filter((history) => history.bucket.includes(this.find)) ?? [])}</div>`;
  }

  /** Renders a form to open a bucket by name, because a policy can grant access to an unlisted bucket. @param {boolean} denied */
  openByName(denied) {
    const submit = (/** @type {SubmitEvent} */ event) => {
      event.preventDefault();
      const name = new FormData(/** @type {HTMLFormElement} */ (event.target)).get('bucket');
      go(link('browse', String(name).trim().toLowerCase()));
    };
    const form = html`<form class="actions" @submit=${submit}>
      <div><input name="bucket" aria-label="Bucket name" placeholder="Bucket name" required pattern=".*\\S.*" autocapitalize="none" /></div>
      <button class="button">Open</button>
    </form>`;
    const title = denied ? 'You don’t have permission to list buckets' : 'No buckets to show';
    return html`<section class="card" aria-label="Buckets">${empty('bucket', title, 'If you were given access to a bucket, enter its name.', form)}</section>`;
  }

  /** @param {Bucket[] | undefined} buckets */
  table(buckets) {
    const counted = me().administrator;
    return html`<table aria-busy=${buckets === undefined}>
      <thead><tr>
        <th>Name</th>
        ${
          counted
            ? html`<th class="extra">Owner</th><th class="number extra">Objects</th><th class="number">Size</th><th class="number extra">Older versions</th><th class="number extra">History</th><th class="number extra">Incomplete uploads</th>`
            : html`<th class="extra">Created</th>`
        }
        <th><span class="sr-only">Actions</span></th>
      </tr></thead>
      <tbody>${buckets === undefined ? waitingRows(counted ? 8 : 3, this.buckets.failure) : this.lazyRows.rows(buckets, (bucket) => this.row(bucket, counted))}</tbody>
    </table>`;
  }

  /** @param {Bucket} bucket @param {boolean} counted */
  row(bucket, counted) {
    const { name } = bucket;
    const again = () => {
      this.buckets.now();
      this.histories.now();
    };
    const history = this.histories.value?.find((each) => each.bucket === name && !each.deleted && (each.keepSeconds > 0 || each.bytes > 0));
    /** @returns {import('../parts/menu.js').Choices} */
    const choices = () => [
      { label: 'Settings', icon: 'settings', href: link('bucket', name) },
      counted && { label: 'History', icon: 'restore', href: link('history', name) },
      { label: 'Empty', icon: 'trash', dangerous: true, onAction: () => void emptyBucket(name).then(again) },
      { label: 'Delete', icon: 'trash', dangerous: true, onAction: () => void deleteBucket(name).then(again) },
    ];
    const older = bucket.olderVersions ? `${number(bucket.olderVersions)} (${size(bucket.olderBytes ?? 0)})` : '–';
    return html`<tr>
      <th scope="row"><a class="name" href=${link('browse', name)}>${icon('bucket')}<span>${name}</span></a>
        ${this.publicNames.value?.includes(name) ? badge('Public', 'warn') : nothing}</th>
      ${
        counted
          ? html`<td class="extra muted">${bucket.owner}</td><td class="number extra">${number(bucket.objects ?? 0)}</td><td class="number">${size(bucket.bytes ?? 0)}</td>
              <td class="number extra">${older}</td>
              <td class="number extra">${history ? html`<a href=${link('history', name)}>${size(history.bytes)}</a>` : '–'}</td>
              <td class="number extra">${bucket.uploads || '–'}</td>`
          : html`<td class="extra muted">${date(bucket.created ?? '')}</td>`
      }
      <td class="number">${menuButton(`More for ${name}`, choices)}</td>
    </tr>`;
  }
}
customElements.define('flare-buckets', Buckets);

/** Lists the buckets with their usage and the names of their owners. The root user has an empty id. @param {AbortSignal} signal */
async function withSpace(signal) {
  const buckets = await adminList('space?limit=10000&', 'buckets', signal);
  const users = buckets.some((bucket) => bucket.owner) ? await allUsers(signal) : [];
  const names = new Map([['', 'root'], ...users.map((user) => /** @type {const} */ ([user.id, user.name]))]);
  return buckets.map((bucket) => ({ ...bucket, owner: names.get(bucket.owner ?? '') ?? 'a removed user' }));
}
