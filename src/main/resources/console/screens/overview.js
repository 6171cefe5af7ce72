import { html, nothing } from 'lit';
import { admin, has } from '../api.js';
import { sharedDisk } from '../disks.js';
import { count, number, sentence, size } from '../format.js';
import { concerns, repair } from '../health.js';
import { bar, heading, note, trouble, waiting } from '../parts/blocks.js';
import { line } from '../parts/chart.js';
import { icon } from '../parts/icon.js';
import { nodeState } from '../parts/node-state.js';
import { Part, Poll } from '../parts/part.js';
import { RATES, rates } from '../rates.js';

/** Whether all is well, and if not, what to do; how much is stored, how much more fits, how busy it is. */
class Overview extends Part {
  status = new Poll(this, (signal) => admin('status', { signal }), 5);
  space = new Poll(this, (signal) => admin('space?limit=10000', { signal }), 30);
  figures = new Poll(this, (signal) => (has('figures') ? admin(`figures?since=${anHourAgo()}`, { signal }) : null), 10);

  firstUpdated() {
    document.title = 'Overview – Flare';
  }

  render() {
    const status = this.status.value;
    return html`${heading('Overview')}
      <div class="stack wide">
        ${trouble(this.status.failure)} ${status ? this.state(status) : html`<div class="card pad">${waiting(2)}</div>`}
        <div class="figures">${this.room(status?.space)} ${this.objects()}</div>
        ${this.load()}
        ${status ? this.nodes(status.nodes) : nothing}
      </div>`;
  }

  /** @param {any} status */
  state(status) {
    const found = concerns(status);
    const repairing = repair(status);
    const worst = found[0]?.kind ?? '';
    const { title, more } = {
      bad: { title: 'Something needs your attention', more: 'Below is what it is, and what to do.' },
      warn: { title: 'Works, with a risk', more: 'Below is what could go wrong, and the way out.' },
      '': { title: repairing ? 'Missing copies are being made' : 'All is well', more: 'Every object has all of its copies.' },
    }[worst];
    return html`<section class="card state ${worst}" aria-label="State">
        ${icon(worst === '' ? 'check' : 'alert')}
        <div>
          <h2>${title}</h2>
          <p class="muted">${repairing || more}</p>
        </div>
      </section>
      ${found.map((each) => note(html`<h3>${each.href ? html`<a href=${each.href}>${each.title}</a>` : each.title}</h3>${sentence(each.words)}`, each.kind))}`;
  }

  /** @param {any} space */
  room(space) {
    if (!space) {
      return this.figure('Stored', '', waiting(2));
    }
    const stored = space.stored.objectBytes + space.stored.olderBytes + space.stored.uploadBytes;
    const all = stored + space.room.freeBytes;
    const copies = `with ${count(space.room.copies, 'copy', 'copies')} of everything`;
    return this.figure(
      'Stored',
      space.counted ? size(stored) : 'Counting…',
      html`${bar(stored, all, 'Part of the space that is used')}
        <p>${size(space.room.freeBytes)} more fit, ${copies}</p>`,
    );
  }

  objects() {
    const space = this.space.value;
    if (!space) {
      return this.figure('Objects', '', waiting(2));
    }
    const sum = (/** @type {string} */ field) =>
      space.buckets.reduce((/** @type {number} */ all, /** @type {any} */ each) => all + each[field], 0);
    const more = space.next ? 'more than ' : '';
    return this.figure(
      'Objects',
      `${more}${number(sum('objects'))}`,
      html`<p>in <a href="#/buckets">${more}${count(space.buckets.length, 'bucket')}</a></p>
        ${sum('olderVersions') > 0 ? html`<p>and ${count(sum('olderVersions'), 'older version')}</p>` : nothing}`,
    );
  }

  /** What this server did in the last hour. */
  load() {
    if (has('figures') && this.figures.value === undefined) {
      return html`<div class="figures">${RATES.map(([, title]) => this.figure(title, '', waiting(4)))}</div>`;
    }
    const figures = rates(this.figures.value);
    return figures.length === 0
      ? nothing
      : html`<div class="figures">${figures.map((rate) =>
          this.figure(rate.title, rate.now, html`${line(rate.values, `${rate.title} over the last ${rate.span}`)}<p>last ${rate.span}</p>`),
        )}</div>`;
  }

  /** @param {string} title @param {string} value @param {unknown} more */
  figure(title, value, more) {
    return html`<section class="card figure"><h2>${title}</h2>${value ? html`<strong>${value}</strong>` : nothing}${more}</section>`;
  }

  /** @param {any[]} nodes */
  nodes(nodes) {
    const present = nodes.filter((node) => node.state !== 'removed');
    return html`<section class="card">
      <header><h2>Data nodes</h2><a href="#/nodes">Manage</a></header>
      <div class="table"><table>
        <thead><tr><th>Node</th><th>State</th><th class="number">Holds</th><th class="number extra">Free on its disk</th></tr></thead>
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
