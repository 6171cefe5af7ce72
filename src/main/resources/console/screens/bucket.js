import { html } from 'lit';
import { createPanels } from '../panels/index.js';
import { crumbs, errorNote, heading, historyButton, stepsTo } from '../parts/blocks.js';
import { deleteBucket, emptyBucket } from '../parts/bucket-dialogs.js';
import { icon } from '../parts/icon.js';
import { Screen } from '../parts/part.js';
import { go, link } from '../routes.js';
import { pinBucket, requireBucket } from '../settings.js';

/** Shows the bucket settings that this server supports. */
class Bucket extends Screen {
  static properties = Screen.reactive('turn', 'missing');

  turn = 0;
  panels = createPanels();
  /** The error if the bucket does not exist. @type {unknown} */
  missing = undefined;

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    const { route } = this;
    if (changed.has('route')) {
      this.missing = undefined;
      this.verify = pinBucket(route.name);
      requireBucket(route.name).catch((missing) => route === this.route && Object.assign(this, { missing }));
    }
    document.title = `${this.route.name} settings – Flare`;
  }

  async delete() {
    if (await deleteBucket(this.route.name)) {
      go(link('buckets'));
    }
  }

  render() {
    const { name } = this.route;
    if (this.missing) {
      return html`${heading(crumbs(stepsTo(name), 'Settings'))} ${errorNote(this.missing)}`;
    }
    // Reload all panels, because several of them show parts of the policy.
    const saved = () => {
      this.turn++;
    };
    return html`${heading(crumbs(stepsTo(name), 'Settings'), html`<a class="button" href=${link('browse', name)}>${icon('folder')}Objects</a>${historyButton(name)}`)}
      <div class="stack panels" @saved=${saved}>
        ${this.panels.map((panel) => Object.assign(panel, { bucket: name, turn: this.turn, verify: this.verify }))}
        <section class="card" aria-label="Empty or delete">
          <header><h2>Empty or delete</h2></header>
          <div class="card-body stack">
            <p class="muted">Only an empty bucket can be deleted.</p>
            <div class="actions">
              <button class="button" @click=${() => emptyBucket(name)}>Empty the bucket</button>
              <button class="button danger" @click=${this.delete}>Delete the bucket</button>
            </div>
          </div>
        </section>
      </div>`;
  }
}
customElements.define('flare-bucket', Bucket);
