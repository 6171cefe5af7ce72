/** Orders about data nodes, with what they mean. */
import { html, nothing } from 'lit';
import { admin, Refused } from '../api.js';
import { count } from '../format.js';
import { Dialog } from './dialog.js';

/** @typedef {"draining" | "lost" | "removed"} State */

const ORDERS = /** @type {Record<State, { title: string, action: string, words: string, forced: string }>} */ ({
  draining: {
    title: 'Empty',
    action: 'Empty the node',
    words: 'Nothing new is stored there, and what it has moves to the other nodes. It serves reads until then.',
    forced: 'Empty it all the same',
  },
  lost: {
    title: 'Give up',
    action: 'Give up the node',
    words: 'Its copies count as gone, and are made again from the others. For a node whose machine or disk does not come back.',
    forced: 'Give it up all the same',
  },
  removed: {
    title: 'Remove',
    action: 'Remove the node',
    words: 'It leaves the cluster for good. That is possible once it holds nothing.',
    forced: '',
  },
});

/** Where the server refuses, its reason is shown, and doing it all the same is a second step. @extends {Dialog<boolean>} */
export class NodeStateDialog extends Dialog {
  /** @type {any} */
  node = undefined;
  /** @type {State} */
  state = 'draining';
  forced = false;

  connectedCallback() {
    super.connectedCallback();
    const order = ORDERS[this.state];
    this.heading = `${order.title} node ${this.node.id}?`;
    this.action = order.action;
    this.dangerous = this.state !== 'draining';
  }

  content() {
    const holds = this.node.copies > 0 ? html`<p>It holds ${count(this.node.copies, 'chunk')} now.</p>` : nothing;
    return html`<p>${ORDERS[this.state].words}</p>${holds}`;
  }

  async act() {
    try {
      await admin(`nodes/${this.node.id}/${this.state}${this.forced ? '?force=true' : ''}`, { method: 'POST' });
      return true;
    } catch (failure) {
      const { forced } = ORDERS[this.state];
      if (failure instanceof Refused && failure.status === 409 && forced !== '' && !this.forced) {
        this.forced = true;
        this.action = forced;
        this.dangerous = true;
      }
      throw failure;
    }
  }
}
customElements.define('flare-node-state', NodeStateDialog);

/** Adds a node, or gives one another place. @extends {Dialog<boolean>} */
export class NodePlaceDialog extends Dialog {
  /** undefined: a new one. @type {any} */
  node = undefined;

  connectedCallback() {
    super.connectedCallback();
    this.heading = this.node ? `Zone and weight of node ${this.node.id}` : 'Add a data node';
    this.action = this.node ? 'Save' : 'Add node';
  }

  content() {
    return html`${
      this.node
        ? nothing
        : html`<label class="field"><span>Address</span>
            <input name="url" required autofocus placeholder="http://10.0.0.7:9000" spellcheck="false" />
            <small>Of its data port. The node must run, with the cluster’s secret.</small></label>`
    }
      <label class="field"><span>Zone</span><input name="zone" .defaultValue=${this.node?.zone ?? ''} spellcheck="false" />
        <small>What fails together, such as a machine or a rack. Copies of the same data go to different zones.</small></label>
      <label class="field"><span>Weight</span><input name="weight" type="number" min="0.01" step="any" required .defaultValue=${String(this.node?.weight ?? 1)} />
        <small>Its share of the data next to the others. Twice the disk: twice the weight.</small></label>`;
  }

  async act() {
    const form = /** @type {HTMLFormElement} */ (this.querySelector('form'));
    const query = new URLSearchParams(/** @type {Record<string, string>} */ (Object.fromEntries(new FormData(form))));
    await admin(`nodes/${this.node ? `${this.node.id}/place` : 'add'}?${query}`, { method: 'POST' });
    return true;
  }
}
customElements.define('flare-node-place', NodePlaceDialog);
