import { html, nothing } from 'lit';
import { forConsole } from '../advice.js';
import { admin, has } from '../api.js';
import { sharedDisk } from '../disks.js';
import { count, number, sentence, size } from '../format.js';
import { concerns, dataLoss, hasStripes, repair } from '../health.js';
import { listHistories } from '../history.js';
import { bar, errorNote, heading, note, waiting } from '../parts/blocks.js';
import { line } from '../parts/chart.js';
import { icon } from '../parts/icon.js';
import { nodeState } from '../parts/node-state.js';
import { Part, Poll } from '../parts/part.js';
import { backupState, diskTiles, hasListedDisks, rebuildProgress, recodeProgress } from '../parts/protection.js';
import { RATES, rates } from '../rates.js';

/** Shows the cluster's health, storage usage, free space and request rates. */
class Overview extends Part {
  status = new Poll(this, (signal) => admin('status', { signal }), 5);
  healing = new Poll(this, (signal) => admin('repair', { signal }), 5);
  space = new Poll(this, (signal) => admin('space?limit=10000', { signal }), 30);
  bucketHistories = new Poll(this, listHistories, 30);
  history = new Poll(this, (signal) => (has('figures') ? admin(`figures?since=${anHourAgo()}`, { signal }) : null), 10);

  render() {
    const status = this.status.value && { ...this.status.value, isHealingPaused: this.healing.value?.state === 'paused' };
    if (!status && this.status.failure) {
      return html`${heading('Overview')}${errorNote(this.status.failure)}`;
    }
    return html`${heading('Overview')}
      <div class="stack wide">
        ${errorNote(this.status.failure ?? this.space.failure ?? this.history.failure)} ${status ? this.state(status) : html`<div class="card pad">${waiting(2)}</div>`}
        <div class="metrics">${status && !status.space ? nothing : this.storage(status?.space)} ${this.objects()} ${this.survives(status)}</div>
        ${rebuildProgress(status?.rebuild, status?.isHealingPaused)} ${recodeProgress(status?.recode)} ${backupState(status?.backup)}
        ${status && hasListedDisks(status) ? diskTiles(status) : nothing}
        ${this.load()}
        ${status && !hasListedDisks(status) ? this.nodes(status.nodes) : nothing}
      </div>`;
  }

  /** @param {any} status */
  state(status) {
    const found = concerns(status);
    const repairing = repair(status);
    const worst = found[0]?.kind ?? '';
    const complete = hasStripes(status) ? 'Every object has all of its copies and shards.' : 'Every object has all of its copies.';
    const { title, more } = {
      bad: { title: dataLoss(status) ? 'Some data cannot be rebuilt' : 'Something needs your attention', more: 'See the details below.' },
      warn: { title: 'Healthy, with warnings', more: 'See below for the risks and how to address them.' },
      '': { title: repairing ? 'Healing missing copies' : 'All data is healthy', more: complete },
    }[worst];
    return html`<section class="card state ${worst}" aria-label="State">
        ${icon(worst === '' ? 'check' : 'alert')}
        <div>
          <h2>${title}</h2>
          <p class="muted">${repairing || more}</p>
        </div>
      </section>
      ${found.map((each) => note(html`<h3>${each.href ? html`<a href=${each.href}>${each.title}</a>` : each.title}</h3>${sentence(each.description)}`, each.kind))}`;
  }

  /** @param {any} space */
  storage(space) {
    if (!space) {
      return this.metric('Stored', '', waiting(2));
    }
    const historyBytes = (this.bucketHistories.value ?? []).reduce((sum, each) => sum + each.bytes, 0);
    const stored = space.stored.objectBytes + space.stored.olderBytes + space.stored.uploadBytes + historyBytes;
    const all = stored + space.room.freeBytes;
    const copies = space.room.codingScheme
      ? `with ${space.room.codingScheme} erasure coding`
      : `with ${count(space.room.copies, 'copy', 'copies')} of each object`;
    return this.metric(
      'Stored',
      space.counted ? size(stored) : 'Counting…',
      html`${bar(stored, all, 'Used space')}
        <p>${size(space.room.freeBytes)} available of ${size(space.room.totalBytes)} usable, ${copies}</p>
        ${historyBytes > 0 ? html`<p>Includes ${size(historyBytes)} of <a href="#/buckets">bucket history</a></p>` : nothing}`,
    );
  }

  /** Renders the number of failures that the stored data survives, and the causes that limit it. @param {any} status */
  survives(status) {
    if (!status) {
      return this.metric('Survives', '', waiting(2));
    }
    if (!status.survives) {
      return nothing;
    }
    const [, failures, normal, causes] = /^(.*?)(?: \((normally .*?)\))?(?:: (.*))?$/.exec(status.survives.summary) ?? [];
    const details = [normal, causes].filter(Boolean).map((detail) => html`<p>${sentence(detail)}</p>`);
    return this.metric('Survives', forConsole(failures ?? ''), details);
  }

  objects() {
    const space = this.space.value;
    if (!space) {
      return this.space.failure ? nothing : this.metric('Objects', '', waiting(2));
    }
    const sum = (/** @type {string} */ field) =>
      space.buckets.reduce((/** @type {number} */ all, /** @type {any} */ each) => all + each[field], 0);
    const more = space.next ? 'more than ' : '';
    return this.metric(
      'Objects',
      `${more}${number(sum('objects'))}`,
      html`<p>in <a href="#/buckets">${more}${count(space.buckets.length, 'bucket')}</a></p>
        ${sum('olderVersions') > 0 ? html`<p>and ${count(sum('olderVersions'), 'older version')}</p>` : nothing}`,
    );
  }

  /** Renders this server's requests, transfers, latency and errors for the last hour. */
  load() {
    if (has('figures') && this.history.value === undefined) {
      return this.history.failure
        ? nothing
        : html`<div class="metrics charts">${RATES.map(([, title]) => this.metric(title, '', waiting(4)))}</div>`;
    }
    const metrics = rates(this.history.value);
    return metrics.length === 0
      ? nothing
      : html`<div class="metrics charts">${metrics.map((rate) =>
          this.metric(rate.title, rate.now, html`${line(rate.values, `${rate.title} over the last ${rate.span}`)}<p>last ${rate.span}</p>`),
        )}</div>`;
  }

  /** @param {string} title @param {string} value @param {unknown} more */
  metric(title, value, more) {
    return html`<section class="card metric"><h2>${title}</h2>${value ? html`<strong>${value}</strong>` : nothing}${more}</section>`;
  }

  /** @param {any[]} nodes */
  nodes(nodes) {
    const present = nodes.filter((node) => node.state !== 'removed');
    return html`<section class="card">
      <header><h2>Data nodes</h2><a href="#/nodes">Manage</a></header>
      <div class="table"><table>
        <thead><tr><th>Node</th><th>State</th><th class="number">Stored</th><th class="number extra">Free disk space</th></tr></thead>
        <tbody>
          ${present.map(
            (node) => html`<tr>
              <th scope="row">Node ${node.id}${node.zone ? html` <span class="muted">in ${node.zone}</span>` : nothing}</th>
              <td>${nodeState(node)}</td>
              <td class="number">${size(node.bytes)}</td>
              <td class="number extra">${sharedDisk(node, present) || size(node.freeBytes)}</td>
            </tr>`,
          )}
        </tbody>
      </table></div>
    </section>`;
  }
}
customElements.define('flare-overview', Overview);

function anHourAgo() {
  return new Date(Date.now() - 3600_000).toISOString();
}
