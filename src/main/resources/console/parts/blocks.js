/** Small templates that many screens use. */
import { html, nothing } from 'lit';
import { me } from '../api.js';
import { sentence } from '../format.js';
import { link } from '../routes.js';
import { icon } from './icon.js';

/**
 * Renders the heading of a screen. It receives the focus when the screen opens. A plain text also becomes the page's title.
 * @param {unknown} title
 * @param {unknown} [actions]
 */
export function heading(title, actions = nothing) {
  if (typeof title === 'string') {
    document.title = `${title} – Flare`;
  }
  return html`<div class="heading"><div>${typeof title === 'string' ? html`<h1 tabindex="-1">${title}</h1>` : title}</div><div class="actions">${actions}</div></div>`;
}

/** Renders an entry of a description list, unless it has no value. @param {string} name @param {unknown} value */
export const fact = (name, value) => (value ? html`<dt>${name}</dt><dd>${value}</dd>` : nothing);

/** Returns the breadcrumbs that lead to a bucket. @param {string} name */
export const stepsTo = (name) => [
  { name: 'Buckets', href: link('buckets') },
  { name, href: link('browse', name) },
];

/**
 * Renders breadcrumbs that end with the current location.
 * @param {{ name: string, href: string }[]} steps
 * @param {unknown} here
 * @param {unknown} [more]
 */
export const crumbs = (steps, here, more = nothing) =>
  html`<nav class="path" aria-label="Path"><ol class="crumbs">
      ${steps.map((step) => html`<li><a href=${step.href}>${step.name}</a></li>`)}
      <li><h1 tabindex="-1">${here}</h1></li>
    </ol>${more}</nav>`;

/** @param {string} name @param {string[][]} tabs pairs of a screen and its label @param {string} current */
export const tabBar = (name, tabs, current) =>
  html`<nav class="tabs" aria-label=${name}>${tabs.map(
    ([screen, label]) => html`<a href=${link(screen)} aria-current=${screen === current ? 'page' : nothing}>${label}</a>`,
  )}</nav>`;

/**
 * Renders an empty state with suggested actions.
 * @param {import('./icon.js').IconName} shape
 * @param {string} title
 * @param {unknown} description
 * @param {unknown} [actions]
 */
export const empty = (shape, title, description, actions = nothing) =>
  html`<div class="empty">${icon(shape)}<h2>${title}</h2><p>${description}</p><div class="actions">${actions}</div></div>`;

/** Renders the link to a bucket's history, for administrators. @param {string} bucket */
export const historyButton = (bucket, prefix = '') =>
  me().administrator ? html`<a class="button" href=${link('history', bucket, '', { prefix })}>${icon('restore')}History</a>` : nothing;

/** Renders controls for administrative changes, unless the server would reject them. @param {unknown} controls */
export const ifMayChange = (controls) => (me().viewOnly ? nothing : controls);

/** @param {unknown} description @param {"" | "good" | "warn" | "bad"} [kind] */
export const badge = (description, kind = '') => html`<span class="badge ${kind}">${description}</span>`;

/** @param {unknown} description @param {"" | "good" | "warn" | "bad"} [kind] */
export const note = (description, kind = '') =>
  html`<div class="note ${kind}">${icon(kind === 'good' ? 'check' : kind === '' ? 'info' : 'alert')}<div>${description}</div></div>`;

/** Renders a warning that explains why data is stale or missing. @param {unknown} failure */
export const errorNote = (failure) =>
  failure ? html`<div class="note warn" role="status">${icon('alert')}<div>${sentence(failure)}</div></div>` : nothing;

/**
 * Renders placeholder rows while a table loads, so that the layout does not shift. Renders nothing if loading has failed.
 * @param {number} columns
 * @param {unknown} failure
 * @param {number} [rows]
 */
export const waitingRows = (columns, failure, rows = 6) =>
  Array.from(
    { length: failure ? 0 : rows },
    () =>
      html`<tr aria-hidden="true">${Array.from({ length: columns }, (_, n) => html`<td><span class="waits ${n > 0 ? 'short' : ''}"></span></td>`)}</tr>`,
  );

/** @param {number} [lines] */
export const waiting = (lines = 3) =>
  html`<div role="status"><span class="sr-only">Loading…</span>${Array.from({ length: lines }, (_, n) => html`<span class="waits ${n === lines - 1 ? 'short' : ''}"></span>`)}</div>`;

/** @param {number} done @param {number} all @param {string} label */
export const bar = (done, all, label) =>
  html`<progress max="1" .value=${all > 0 ? Math.min(1, done / all) : 0} aria-label=${label}></progress>`;
