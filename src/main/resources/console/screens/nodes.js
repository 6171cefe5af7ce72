import { html, nothing } from 'lit';
import { admin } from '../api.js';
import { byMachine, place, sharedDisk } from '../disks.js';
import { Eta } from '../eta.js';
import { count, duration, number, sentence, size } from '../format.js';
import { badge, bar, errorNote, heading, ifMayChange, waitingRows } from '../parts/blocks.js';
import { icon } from '../parts/icon.js';
import { keyedList } from '../parts/keyed-list.js';
import { menuButton } from '../parts/menu.js';
import { NodePlaceDialog, NodeStateDialog } from '../parts/node-dialogs.js';
import { nodeState } from '../parts/node-state.js';
import { Part, Poll } from '../parts/part.js';
import '../parts/peers.js';
import { toast } from '../parts/toast.js';

/** Lists the data nodes with their usage, problems and actions. */
class Nodes extends Part {
  nodes = new Poll(this, (signal) => this.load(signal), 3);
  shares = new Poll(this, (signal) => admin('rebalance', { signal }), 15);
  /** Time estimates for the draining nodes, by node id. @type {Map<number, Eta>} */
  #etas = new Map();

  /** @param {AbortSignal} signal @returns {Promise<any[]>} */
  async load(signal) {
    const nodes = await admin('nodes', { signal });
    for (const node of nodes) {
      if (node.state === 'draining') {
        const eta = this.#etas.get(node.id) ?? new Eta();
        this.#etas.set(node.id, eta);
        eta.see(node.bytes);
      } else {
        // Samples from before the drain started would distort the estimate.
        this.#etas.delete(node.id);
      }
    }
    return nodes;
  }

  /** @param {Promise<unknown>} dialog */
  async refreshed(dialog) {
    if (await dialog) {
      this.nodes.now();
    }
  }

  /** @param {any} node */
  async use(node) {
    try {
      await admin(`nodes/${node.id}/active`, { method: 'POST' });
      toast(`Node ${node.id} accepts new data again.`);
    } catch (failure) {
      toast(sentence(failure));
    }
    this.nodes.now();
  }

  render() {
    const nodes = this.nodes.value && byMachine(this.nodes.value);
    return html`${heading('Nodes', ifMayChange(html`<button class="button primary" @click=${() => this.refreshed(new NodePlaceDialog().ask())}>${icon('plus')}Add node</button>`))}
      <div class="stack wide">
        ${errorNote(this.nodes.failure)}
        <section class="card" aria-label="Data nodes">
          <header><h2>Data nodes</h2></header>
          <table aria-busy=${nodes === undefined}>
            <thead><tr><th>Node</th><th>State</th><th class="number">Stored</th><th class="extra">Disk</th><th><span class="sr-only">Actions</span></th></tr></thead>
            <tbody>${nodes === undefined ? waitingRows(5, this.nodes.failure, 3) : keyedList(nodes, ['id'], (node) => this.row(node, sharedDisk(node, nodes)))}</tbody>
          </table>
        </section>
        <flare-peers></flare-peers>
      </div>`;
  }

  /** @param {any} node @param {string} shared a label such as "Same disk as node 1", or empty */
  row(node, shared) {
    const share = this.shares.value?.nodes.find((/** @type {any} */ each) => each.id === node.id);
    const used = node.totalBytes - node.freeBytes;
    const trouble = [node.stuck, node.state === 'active' && !node.usable ? node.reason : null, node.lags && `Slow in ${node.lags}`].filter(
      Boolean,
    );
    return html`<tr>
      <th scope="row">Node ${node.id}${node.diskClass ? ` (${node.diskClass.toUpperCase()})` : nothing}${node.zone ? html` <span class="muted">in ${node.zone}</span>` : nothing}<span class="small muted"><br />${node.directory ? place(node) : node.url}</span></th>
      <td>${nodeState(node)} ${this.progress(node)} ${trouble.map((description) => html`<div class="small">${sentence(description)}</div>`)}</td>
      <td class="number">${size(node.bytes)}<span class="extra small muted"><br />${count(node.copies, 'chunk')}${
        share ? `, target ${size(share.shareBytes)}` : nothing
      }</span></td>
      <td class="extra">${
        shared || node.totalBytes < 0
          ? html`<span class="muted">${shared || 'Unknown'}</span>`
          : html`${bar(used, node.totalBytes, `Disk of node ${node.id}`)}<span class="small muted">${size(node.freeBytes)} of ${size(node.totalBytes)} free</span>`
      }</td>
      <td class="number">${ifMayChange(menuButton(`More for node ${node.id}`, () => this.choices(node)))}</td>
    </tr>`;
  }

  /** @param {any} node */
  progress(node) {
    if (node.state !== 'draining') {
      return nothing;
    }
    if (node.copies === 0) {
      return badge('Empty', 'good');
    }
    const left = this.#etas.get(node.id)?.secondsLeft ?? null;
    return html`<div class="small muted">${number(node.copies)} left${left === null ? '' : `, about ${duration(left)}`}</div>`;
  }

  /** @param {any} node @returns {import('../parts/menu.js').Choices} */
  choices(node) {
    const move = (/** @type {import('../parts/node-dialogs.js').State} */ state) => () =>
      void this.refreshed(new NodeStateDialog().ask({ node, state }));
    const place = /** @type {const} */ ({
      label: 'Zone and weight',
      icon: 'place',
      onAction: () => void this.refreshed(new NodePlaceDialog().ask({ node })),
    });
    const use = /** @type {const} */ ({ label: 'Reactivate', icon: 'check', onAction: () => void this.use(node) });
    const drain = /** @type {const} */ ({ label: 'Drain…', icon: 'download', onAction: move('draining') });
    return [
      place,
      node.state === 'active' ? drain : use,
      node.state !== 'lost' && { label: 'Mark as lost…', icon: 'alert', dangerous: true, onAction: move('lost') },
      { label: 'Remove…', icon: 'trash', dangerous: true, onAction: move('removed') },
    ];
  }
}
customElements.define('flare-nodes', Nodes);
