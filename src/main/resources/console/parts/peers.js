import { html, nothing } from 'lit';
import { admin } from '../api.js';
import { number } from '../format.js';
import { badge, trouble, waitingRows } from './blocks.js';
import { confirm } from './dialog.js';
import { menuButton } from './menu.js';
import { Part, Poll } from './part.js';

/** @typedef {{ id: string, address: string, role: string, voter: boolean, lag: number }} Peer */

/** The API nodes that keep the metadata: who leads, who lags. */
class Peers extends Part {
  peers = new Poll(this, (signal) => admin('raft', { signal }), 5);

  /** @param {Peer} peer @param {"transfer" | "add" | "remove"} order */
  async order(peer, order) {
    const texts = {
      transfer: { heading: `Let ${peer.id} lead?`, words: 'Writes pause for a moment.', action: 'Let it lead' },
      add: {
        heading: `Make ${peer.id} a voter?`,
        words: 'It then counts for the majority that every write needs.',
        action: 'Make it a voter',
      },
      remove: { heading: `Remove ${peer.id}?`, words: 'It leaves the metadata’s peers for good, and its process stops.', action: 'Remove' },
    };
    const does = () => admin(`raft/${order}?peer=${encodeURIComponent(peer.id)}`, { method: 'POST' });
    if (await confirm({ ...texts[order], dangerous: order === 'remove', does })) {
      this.peers.now();
    }
  }

  render() {
    /** @type {Peer[] | undefined} */
    const peers = this.peers.value;
    return html`<section class="card" aria-label="API nodes">
      <header><h2>API nodes</h2><span class="muted">keep the metadata</span></header>
      ${this.peers.failure ? html`<div class="card-body">${trouble(this.peers.failure)}</div>` : nothing}
      <table aria-busy=${peers === undefined}>
        <thead><tr><th>Node</th><th>Role</th><th class="number extra">Behind by</th><th><span class="spoken">Actions</span></th></tr></thead>
        <tbody>${peers === undefined ? waitingRows(4, this.peers.failure, 1) : peers.map((peer) => this.row(peer, peers.length))}</tbody>
      </table>
    </section>`;
  }

  /** @param {Peer} peer @param {number} all */
  row(peer, all) {
    /** @returns {import('./menu.js').Choice[]} */
    const choices = () => [
      ...(peer.voter
        ? [{ label: 'Let it lead', icon: /** @type {const} */ ('check'), does: () => void this.order(peer, 'transfer') }]
        : [{ label: 'Make it a voter', icon: /** @type {const} */ ('plus'), does: () => void this.order(peer, 'add') }]),
      { label: 'Remove it', icon: 'trash', dangerous: true, does: () => void this.order(peer, 'remove') },
    ];
    const role = {
      leader: 'Leads',
      follower: 'Follows',
      candidate: 'Asks for votes',
      listener: 'Catches up',
      unreachable: 'Does not answer',
    }[peer.role];
    return html`<tr>
      <th scope="row">${peer.id}<br /><span class="small muted">${peer.address}</span></th>
      <td>${badge(role ?? peer.role, peer.role === 'unreachable' ? 'bad' : peer.role === 'leader' ? 'good' : '')}</td>
      <td class="number extra">${peer.lag > 0 ? `${number(peer.lag)} entries` : '–'}</td>
      <td class="number">${all > 1 ? menuButton(`More for ${peer.id}`, choices) : nothing}</td>
    </tr>`;
  }
}
customElements.define('flare-peers', Peers);
