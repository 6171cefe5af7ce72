import { html, nothing } from 'lit';
import { admin } from '../api.js';
import { number } from '../format.js';
import { badge, errorNote, ifMayChange, waitingRows } from './blocks.js';
import { confirm } from './dialog.js';
import { keyedList } from './keyed-list.js';
import { menuButton } from './menu.js';
import { Part, Poll } from './part.js';

/** @typedef {{ id: string, address: string, role: string, voter: boolean, lag: number }} Peer */

/** Lists the API nodes in the Raft group, with their roles and replication lag. */
class Peers extends Part {
  peers = new Poll(this, (signal) => admin('raft', { signal }), 5);

  /** @param {Peer} peer @param {"transfer" | "add" | "remove"} action */
  async action(peer, action) {
    const texts = {
      transfer: { heading: `Transfer leadership to ${peer.id}?`, description: 'Writes pause briefly.', action: 'Transfer leadership' },
      add: {
        heading: `Make ${peer.id} a voter?`,
        description: 'The node then counts toward the quorum that every write needs.',
        action: 'Promote to voter',
      },
      remove: {
        heading: `Remove ${peer.id}?`,
        description: 'The node leaves the Raft group permanently, and its process stops.',
        action: 'Remove',
      },
    };
    const onAction = () => admin(`raft/${action}?peer=${encodeURIComponent(peer.id)}`, { method: 'POST' });
    if (await confirm({ ...texts[action], dangerous: action === 'remove', onAction })) {
      this.peers.now();
    }
  }

  render() {
    /** @type {Peer[] | undefined} */
    const peers = this.peers.value;
    return html`<section class="card" aria-label="API nodes">
      <header><h2>API nodes</h2><span class="muted">replicate the metadata</span></header>
      ${this.peers.failure ? html`<div class="card-body">${errorNote(this.peers.failure)}</div>` : nothing}
      <table aria-busy=${peers === undefined}>
        <thead><tr><th>Node</th><th>Role</th><th class="number extra">Lag</th><th><span class="sr-only">Actions</span></th></tr></thead>
        <tbody>${peers === undefined ? waitingRows(4, this.peers.failure, 1) : keyedList(peers, ['id'], (peer) => this.row(peer, peers.length))}</tbody>
      </table>
    </section>`;
  }

  /** @param {Peer} peer @param {number} all */
  row(peer, all) {
    /** @returns {import('./menu.js').Choices} */
    const choices = () => [
      peer.voter
        ? { label: 'Transfer leadership', icon: 'check', onAction: () => void this.action(peer, 'transfer') }
        : { label: 'Promote to voter', icon: 'plus', onAction: () => void this.action(peer, 'add') },
      { label: 'Remove…', icon: 'trash', dangerous: true, onAction: () => void this.action(peer, 'remove') },
    ];
    const role = {
      leader: 'Leader',
      follower: 'Follower',
      candidate: 'Candidate',
      listener: 'Catching up',
      unreachable: 'Unreachable',
    }[peer.role];
    return html`<tr>
      <th scope="row">${peer.id}<br /><span class="small muted">${peer.address}</span></th>
      <td>${badge(role ?? peer.role, peer.role === 'unreachable' ? 'bad' : peer.role === 'leader' ? 'good' : '')}</td>
      <td class="number extra">${peer.lag > 0 ? `${number(peer.lag)} entries` : '–'}</td>
      <td class="number">${all > 1 ? ifMayChange(menuButton(`More for ${peer.id}`, choices)) : nothing}</td>
    </tr>`;
  }
}
customElements.define('flare-peers', Peers);
