/** The list of a history's changes. Bars compare the sizes of the groups, and deletions are red. */
import { html, nothing } from 'lit';
import { count, duration, moment, size } from '../format.js';
import { badge, bar } from './blocks.js';
import { keyedList } from './keyed-list.js';

/** @import { Change } from '../history.js' */

/** The number of deletions from which a row is highlighted. */
const MASS_DELETION = 10;

/** @type {Record<string, 'bad' | 'warn'>} */
const SEVERITIES = { deleted: 'bad', 'version-deleted': 'bad', overwritten: 'warn' };

/** @param {Change} group */
export const describeChange = (group) =>
  `${group.incomplete ? 'At least ' : ''}${group.change === 'version-deleted' ? `${count(group.count, 'version')} deleted` : `${count(group.count, 'object')} ${group.change}`}`;

/** @param {Change[]} groups @param {(group: Change) => void} onChoose @param {(query: Record<string, string>) => string} linkTo */
export function timeline(groups, onChoose, linkTo) {
  const largest = Math.max(...groups.map((group) => group.count));
  return html`<ol class="timeline">${keyedList(groups, ['pointBefore', 'change', 'source', 'user', 'accessKey'], (group) => {
    const severity = SEVERITIES[group.change] ?? '';
    const seconds = (Date.parse(group.last) - Date.parse(group.first)) / 1000;
    const details = [
      group.bytes > 0 && size(group.bytes),
      seconds >= 1 && `within ${duration(seconds)}`,
      group.source !== 'client' && `by ${group.source}`,
    ];
    return html`<li class="${severity} ${severity === 'bad' && group.count >= MASS_DELETION ? 'mass' : ''}">
      <time datetime=${group.first}>${moment(group.first)}</time>
      <div>${badge(describeChange(group), severity)} <span class="muted small">${details.filter(Boolean).join(', ')}</span>
        ${
          group.user
            ? html`<div class="muted small key">by <a title="Show only this user’s changes" href=${linkTo({ user: group.user })}>${group.user}</a>
          ${group.accessKey ? html`with the access key <a title="Show only the changes with this access key" href=${linkTo({ 'access-key': group.accessKey })}>${group.accessKey}</a>` : nothing}</div>`
            : nothing
        }
        ${bar(group.count, largest, 'Compared with the largest group')}</div>
      <div>${group.key === '' ? html`<span class="muted">Various keys</span>` : html`<a class="key" dir="auto" title="Show only keys that begin with this" href=${linkTo({ prefix: group.key })}>${group.key}</a>${group.count > 1 ? '…' : nothing}`}</div>
      <button class="button" @click=${() => onChoose(group)}>Restore to before<span class="sr-only"> ${describeChange(group)}, ${moment(group.first)}</span></button>
    </li>`;
  })}</ol>`;
}
