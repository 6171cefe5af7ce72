import { html, nothing } from 'lit';
import { me } from '../api.js';
import { count, duration, sentence, size, TIME_ZONE, zonedMoment } from '../format.js';
import { getHistory, isActive, listHistories, postHistory } from '../history.js';
import { crumbs, empty, errorNote, heading, ifMayChange, note, stepsTo, waiting } from '../parts/blocks.js';
import { deletedBuckets } from '../parts/deleted-buckets.js';
import { confirm } from '../parts/dialog.js';
import { ForkDialog, KeepDialog } from '../parts/history-dialogs.js';
import { historyJobs } from '../parts/history-jobs.js';
import { RestoreDialog } from '../parts/history-restore.js';
import { describeChange, timeline } from '../parts/history-timeline.js';
import { icon } from '../parts/icon.js';
import { Poll, Screen } from '../parts/part.js';
import { go, link } from '../routes.js';

/** @import { Author, Change, History, Job, Scope } from '../history.js' */

const ACTIVE_POLL_SECONDS = 0.5;
const IDLE_POLL_SECONDS = 5;
/** The timeline reloads rarely, because the server may read millions of records for one page. */
const CHANGES_POLL_SECONDS = 300;

/** Shows a bucket's history. The URL parameter "id" selects a deleted bucket, and "prefix", "user", "access-key", "group" and "page" select the changes. */
class HistoryScreen extends Screen {
  /** @type {Poll<{ all: History[], history?: History, jobs: Job[] }>} */
  status = new Poll(this, (signal) => this.loadStatus(signal), IDLE_POLL_SECONDS);
  /** @type {Poll<{ changes: Change[], next?: number } | undefined>} */
  changes = new Poll(this, (signal) => this.loadChanges(signal), CHANGES_POLL_SECONDS);
  /** The history and the last finished job for which the changes were requested. */
  #changesFor = '';

  get bucket() {
    return this.route.name;
  }

  /** Returns the history, unless it is off. */
  get history() {
    const history = this.status.value?.history;
    return history?.keepSeconds ? history : undefined;
  }

  /** @returns {Scope} */
  get scope() {
    return { bucket: this.bucket, id: this.status.value?.history?.id, prefix: this.route.query.prefix };
  }

  /** @returns {Author} */
  get author() {
    return { user: this.route.query.user, 'access-key': this.route.query['access-key'] };
  }

  /** @param {Map<string, any>} changed */
  willUpdate(changed) {
    document.title = `${this.bucket} history – Flare`;
    const before = changed.get('route');
    if (before) {
      Object.assign(this.changes, { value: undefined, failure: undefined });
      if (before.name !== this.bucket || before.query.id !== this.route.query.id) {
        this.status.value = undefined;
        this.status.now();
      }
    }
    const changesFor = `${this.history?.id} ${this.status.value?.jobs.find((job) => !isActive(job))?.id}`;
    if (before || changesFor !== this.#changesFor) {
      this.#changesFor = changesFor;
      this.changes.now();
    }
  }

  /** @param {AbortSignal} signal */
  async loadStatus(signal) {
    const { name: bucket, query } = this.route;
    const all = await listHistories(signal, bucket);
    const history = all.find((each) => (query.id ? String(each.id) === query.id : !each.deleted));
    /** @type {Job[]} */
    const jobs = history ? (await getHistory('jobs', { bucket, id: history.id }, signal)).jobs : [];
    this.status.everySeconds = jobs.some(isActive) ? ACTIVE_POLL_SECONDS : IDLE_POLL_SECONDS;
    return { all, history, jobs };
  }

  /** @param {AbortSignal} signal */
  loadChanges(signal) {
    const { group, page } = this.route.query;
    return !this.history || me().viewOnly ? undefined : getHistory('changes', { ...this.scope, ...this.author, group, next: page }, signal);
  }

  /** Shows the result of a dialog's action at the top of the page. @param {Promise<boolean | undefined>} dialog */
  async refreshAfter(dialog) {
    if (await dialog) {
      this.status.now();
      scrollTo(0, 0);
    }
  }

  /** @param {Partial<RestoreDialog>} values */
  restore(values) {
    void this.refreshAfter(
      new RestoreDialog().ask({ scope: this.scope, author: this.author, recovers: Boolean(this.history?.deleted), ...values }),
    );
  }

  /** @param {Change} group */
  restoreBefore(group) {
    const keys = group.count === 1 ? { prefix: '', key: group.key } : { prefix: group.key };
    const isNarrower = !this.history?.deleted && group.key !== (this.scope.prefix ?? '');
    this.restore({
      ...(isNarrower ? { scope: { ...this.scope, ...keys }, widerScope: this.scope } : {}),
      moment: { point: group.pointBefore },
      when: `Before “${describeChange(group)}”, ${zonedMoment(group.first)}`,
      warning: group.incomplete ? 'These changes may have begun earlier. To undo all of them, find their start under “Older changes”.' : '',
    });
  }

  /** @param {SubmitEvent} event */
  restoreAt(event) {
    event.preventDefault();
    const at = new Date(String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get('time'))).toISOString();
    this.restore({ moment: { at }, when: zonedMoment(at) });
  }

  /** @param {Job} job */
  undo(job) {
    this.restore({
      heading: 'Undo the restore',
      scope: { ...this.scope, prefix: job.prefix, key: job.key },
      author: {},
      moment: { point: job.id },
      when: `Before the restore of ${zonedMoment(job.started)}`,
      warning: 'This also undoes the changes that were made after the restore.',
      deleteNewer: true,
    });
  }

  /** @param {Job} job */
  cancel(job) {
    const { bucket, id } = this.scope;
    const question = {
      heading: `Cancel the ${job.kind}?`,
      description:
        job.kind === 'fork' ? `The incomplete bucket ${job.destination} is removed.` : 'Objects that are already restored stay restored.',
      action: `Stop the ${job.kind}`,
      onAction: () => postHistory('cancel', { bucket, id }),
    };
    void this.refreshAfter(confirm(question));
  }

  keep() {
    void this.refreshAfter(new KeepDialog().ask({ bucket: this.bucket, history: this.history }));
  }

  fork() {
    void this.refreshAfter(new ForkDialog().ask({ scope: this.scope }));
  }

  render() {
    const { bucket, history } = this;
    const { id } = this.route.query;
    const { value: status, failure } = this.status;
    const steps = stepsTo(bucket).slice(0, id ? 1 : 2);
    const refresh = html`<button class="button" @click=${() => this.changes.now()}>Refresh</button>`;
    const actions = html`${history ? html`<button class="button" @click=${this.keep}>Extend history</button>` : nothing}
      ${status && !id ? html`<button class="button" @click=${this.fork}>${icon('copy')}Fork</button>` : nothing}`;
    return html`${heading(crumbs(steps, id ? `History of ${bucket}` : 'History'), [history ? refresh : nothing, ifMayChange(actions)])}
      <div class="stack">
        ${errorNote(failure ?? this.changes.failure)} ${historyJobs(this, status?.jobs ?? [])}
        ${history ? this.enabled(history) : status ? this.off() : failure ? nothing : waiting()}
        ${deletedBuckets(status?.all.filter((each) => each !== history) ?? [])}
      </div>`;
  }

  off() {
    const enable = html`<button class="button primary" @click=${this.keep}>Enable history</button>`;
    const deleted = link('browse', this.bucket, '', { deleted: 'yes' });
    const purpose =
      'History keeps deleted and overwritten objects, so that you can return to any moment after you enable it. No S3 client can erase it.';
    return html`<section class="card">${
      this.route.query.id
        ? empty('restore', 'This history no longer exists', 'It has expired or was disabled.')
        : empty(
            'restore',
            'History is off',
            purpose,
            html`${ifMayChange(enable)}<p>With versioning, you can still <a href=${deleted}>restore deleted objects</a>.</p>`,
          )
    }</section>`;
  }

  /** @param {History} history */
  enabled(history) {
    const advice = this.status.value?.all.some((each) => !each.deleted)
      ? 'A bucket with its name exists again.'
      : 'To recover it, choose a moment before its objects were deleted.';
    const target = history.deleted ? `${history.bucket} --id ${history.id}` : history.bucket;
    return html`${history.deleted ? note(`This bucket was deleted on ${zonedMoment(history.deleted)}. ${advice}`) : nothing}
      ${history.warning ? note(sentence(history.warning), 'warn') : nothing}
      <div class="metrics">
        <section class="card metric"><h2>Changes are kept for</h2><strong>${duration(history.keepSeconds)}</strong>
          <p>You can restore any moment since ${zonedMoment(history.oldest)}</p></section>
        <section class="card metric"><h2>Size of the history</h2><strong>${size(history.bytes)}</strong>
          <p>for ${count(history.records, 'change')}${history.maxBytes ? `. Uploads fail above ${size(history.maxBytes)}` : ''}</p></section>
      </div>
      <section class="card" aria-label="Timeline">${me().viewOnly ? empty('restore', 'The timeline is hidden', 'It shows all keys, so it needs an access key without a limit or an expiry.') : [this.controls(), this.changeList()]}</section>
      <details class="card pad"><summary>Shorten, disable or purge the history</summary><div class="stack">
        <p>These commands need the admin token, so that a stolen access key cannot erase the history.</p>
        <dl class="facts">
          <dt>Shorten</dt><dd><code>flare history enable ${target} --keep 1d --shorten</code></dd>
          <dt>Disable</dt><dd><code>flare history disable ${target}</code></dd>
          <dt>Purge a key</dt><dd><code>flare history purge ${target} --key KEY</code></dd>
        </dl>
      </div></details>`;
  }

  /** Returns the link to another selection of changes. @param {Record<string, string>} query */
  to(query) {
    return link('history', this.bucket, '', { ...this.route.query, page: '', ...query });
  }

  controls() {
    const { group } = this.route.query;
    const filter = (/** @type {string} */ name, /** @type {string} */ label, /** @type {string} */ placeholder) =>
      html`<label class="field"><span>${label}</span>
        <input type="search" placeholder=${placeholder} autocapitalize="none" .value=${this.route.query[name] ?? ''}
          @change=${(/** @type {any} */ event) => go(this.to({ [name]: event.target.value }))} /></label>`;
    return html`<header class="timeline-controls">
      ${filter('prefix', 'Only keys that begin with', 'All keys')} ${filter('user', 'Only changes by', 'All users')}
      ${this.author['access-key'] ? filter('access-key', 'Only with the access key', 'All access keys') : nothing}
      <label class="choice"><input type="checkbox" .checked=${group === 'none'} @change=${() => go(this.to({ group: group ? '' : 'none' }))} />Show each change</label>
      <form class="actions" @submit=${this.restoreAt}>
        <label class="field"><span>Restore to a time (${TIME_ZONE})</span>
          <input type="datetime-local" name="time" step="1" max="9999-12-30T23:59" required /></label>
        <button class="button">Preview</button>
      </form>
    </header>`;
  }

  changeList() {
    if (!this.changes.value) {
      return this.changes.failure ? nothing : html`<div class="card-body">${waiting()}</div>`;
    }
    const { changes, next } = this.changes.value;
    const choose = (/** @type {Change} */ group) => this.restoreBefore(group);
    const linkTo = (/** @type {Record<string, string>} */ query) => this.to(query);
    const hasMore = typeof next === 'number';
    const hint = hasMore ? 'Go to the older changes to continue the search.' : 'Uploads and deletions of these keys appear here.';
    return html`${changes.length > 0 ? timeline(changes, choose, linkTo) : empty('work', 'No changes found', hint)}
      <div class="pager">
        <span>Newest first. Times are in ${TIME_ZONE}. A restore shows a preview first.</span>
        ${this.route.query.page ? html`<a class="button" href=${this.to({})}>Newest changes</a>` : nothing}
        ${hasMore ? html`<a class="button" href=${this.to({ page: String(next) })}>Older changes</a>` : nothing}
      </div>`;
  }
}
customElements.define('flare-history', HistoryScreen);
