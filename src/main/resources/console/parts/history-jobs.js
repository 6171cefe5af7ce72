/** The progress and the results of restores, forks and purges. */
import { html, nothing } from 'lit';
import { count, moment, number } from '../format.js';
import { describeAuthor, isActive } from '../history.js';
import { link } from '../routes.js';
import { badge, bar, ifMayChange, note } from './blocks.js';
import { keyProblems } from './key-problems.js';
import { keyedList } from './keyed-list.js';

/** @import { Job } from '../history.js' */
/** @typedef {{ bucket: string, cancel: (job: Job) => void, undo: (job: Job) => void }} Screen */

const STATES = {
  running: badge('Running'),
  canceling: badge('Canceling', 'warn'),
  done: badge('Done', 'good'),
  canceled: badge('Canceled', 'warn'),
};
const OUTCOMES = /** @type {const} */ (['recovered', 'reverted', 'deleted', 'kept', 'skipped', 'rejected']);

/** @param {Screen} screen @param {Job[]} jobs newest first */
export function historyJobs(screen, jobs) {
  const list = (/** @type {Job[]} */ some) => keyedList(some, ['id'], (job) => jobEntry(screen, job));
  return jobs.length === 0
    ? nothing
    : html`<section class="card pad stack" aria-label="Jobs">
        ${list(jobs.slice(0, 1))}
        ${jobs.length > 1 ? html`<details><summary>${count(jobs.length - 1, 'earlier job')}</summary><div class="stack wide">${list(jobs.slice(1))}</div></details>` : nothing}
      </section>`;
}

/** @param {Screen} screen @param {Job} job */
function jobEntry(screen, job) {
  const { totals } = job;
  const fork = job.destination === screen.bucket ? 'Recovery' : `Fork to ${job.destination}`;
  const selection = job.key || job.prefix;
  const author = describeAuthor(job.user, job.accessKey);
  return html`<div class="stack">
    <div class="history-job">
      <div>
        <h2>${{ restore: 'Restore', purge: 'Purge', fork }[job.kind]} ${STATES[job.state]}</h2>
        <p class="muted">Started ${moment(job.started)}${selection ? html` for <bdi class="key mono">${selection}</bdi>` : nothing}${author && `, only the changes ${author}`}</p>
        <p role="status">${summary(job)}</p>
      </div>
      ${actions(screen, job)}
    </div>
    ${isActive(job) && job.expected > 0 ? bar(job.examined, job.expected, 'Progress') : nothing}
    ${totals.unencrypted > 0 ? note(`${count(totals.unencrypted, 'object')} came back unencrypted, although the bucket encrypts new objects.`, 'warn') : nothing}
    ${totals.restricted > 0 ? note(`${count(totals.restricted, 'object')} came back without the grants that the bucket no longer allows.`, 'warn') : nothing}
    ${keyProblems(job.problems, totals.skipped + totals.rejected)}
  </div>`;
}

/** @param {Job} job */
function summary({ kind, state, examined, totals }) {
  if (kind === 'fork') {
    return state === 'canceled' ? 'The new bucket was removed.' : `${count(totals.recovered, 'object')} in the new bucket.`;
  }
  const outcomes = OUTCOMES.filter((name) => totals[name] > 0).map((name) => `${number(totals[name])} ${name}`);
  return `${[`${number(examined)} examined`, ...outcomes].join(', ')}.`;
}

/** @param {Screen} screen @param {Job} job */
function actions(screen, job) {
  if (job.kind === 'purge') {
    return nothing;
  }
  if (isActive(job)) {
    return ifMayChange(
      html`<button class="button" ?disabled=${job.state === 'canceling'} @click=${() => screen.cancel(job)}>Cancel</button>`,
    );
  }
  const selection = job.key || job.prefix || '';
  const folder = link('browse', job.destination || screen.bucket, selection.slice(0, selection.lastIndexOf('/') + 1));
  return html`${job.state === 'done' ? html`<a class="button" href=${folder}>Show objects</a>` : nothing}
    ${job.kind === 'restore' ? ifMayChange(html`<button class="button" @click=${() => screen.undo(job)}>Undo</button>`) : nothing}`;
}
