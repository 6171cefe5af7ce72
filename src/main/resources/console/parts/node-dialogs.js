/** Dialogs for adding data nodes and changing their state, zone and weight. */
import { html, nothing } from 'lit';
import { admin, ServerError } from '../api.js';
import { count } from '../format.js';
import { Dialog } from './dialog.js';

/** @typedef {keyof typeof ACTIONS} State */

const ACTIONS = {
  draining: {
    title: 'Drain node %',
    action: 'Drain node',
    description: 'The node stops accepting new data, and its data moves to the other nodes. It serves reads until it is empty.',
    forced: 'Drain anyway',
  },
  lost: {
    title: 'Mark node % as lost',
    action: 'Mark node as lost',
    description:
      'The node is marked as lost, and its copies are rebuilt from other nodes. Use this if its machine or disk has failed permanently.',
    forced: 'Mark as lost anyway',
  },
  removed: {
    title: 'Remove node %',
    action: 'Remove node',
    description: 'The node leaves the cluster permanently. Only an empty node can be removed.',
    forced: '',
  },
};

/** Changes a node's state. The user can force a rejected change, unless it is a removal. @extends {Dialog<boolean>} */
export class NodeStateDialog extends Dialog {
  /** @type {any} */
  node = undefined;
  /** @type {State} */
  state = 'draining';
  forced = false;

  connectedCallback() {
    super.connectedCallback();
    const texts = ACTIONS[this.state];
    this.heading = `${texts.title.replace('%', this.node.id)}?`;
    this.action = texts.action;
    this.dangerous = this.state !== 'draining';
  }

  content() {
    const holds = this.node.copies > 0 ? html`<p>It currently stores ${count(this.node.copies, 'chunk')}.</p>` : nothing;
    return html`<p>${ACTIONS[this.state].description}</p>${holds}`;
  }

  async act() {
    try {
      await admin(`nodes/${this.node.id}/${this.state}${this.forced ? '?force=true' : ''}`, { method: 'POST' });
      return true;
    } catch (failure) {
      const { forced } = ACTIONS[this.state];
      if (failure instanceof ServerError && failure.status === 409 && forced !== '' && !this.forced) {
        this.forced = true;
        this.action = forced;
        this.dangerous = true;
      }
      throw failure;
    }
  }
}
customElements.define('flare-node-state', NodeStateDialog);

/** Adds a node, or changes the zone and weight of an existing one. @extends {Dialog<boolean>} */
export class NodePlaceDialog extends Dialog {
  /** Undefined when adding a node. @type {any} */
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
            <input name="url" required autofocus placeholder="http://10.0.0.7:9000" />
            <small>The URL of the node’s data port. The node must be running with this cluster’s secret.</small></label>`
    }
      <label class="field"><span>Zone</span><input name="zone" .defaultValue=${this.node?.zone ?? ''} />
        <small>The failure domain, such as a machine or a rack. Copies of a chunk are placed in different zones.</small></label>
      <label class="field"><span>Weight</span><input name="weight" type="number" min="0.000001" step="any" ?required=${Boolean(this.node)} placeholder=${this.node ? '' : 'Automatic'} .defaultValue=${String(this.node?.weight ?? '')} />
        <small>The node’s relative share of the data. Give a disk of twice the size twice the weight.</small></label>`;
  }

  async act() {
    const form = /** @type {HTMLFormElement} */ (this.querySelector('form'));
    const query = new URLSearchParams(/** @type {Record<string, string>} */ (Object.fromEntries(new FormData(form))));
    if (query.get('weight') === '') {
      query.delete('weight');
    }
    await admin(`nodes/${this.node ? `${this.node.id}/place` : 'add'}?${query}`, { method: 'POST' });
    return true;
  }
}
customElements.define('flare-node-place', NodePlaceDialog);
