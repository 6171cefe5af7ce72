import { html } from 'lit';
import { has, me } from '../api.js';
import { PANELS } from '../panels/index.js';
import { crumbs, errorNote, heading, historyButton } from '../parts/blocks.js';
import { deleteBucket, emptyBucket } from '../parts/bucket-dialogs.js';
import { icon } from '../parts/icon.js';
import { Part } from '../parts/part.js';
import { go, link } from '../routes.js';
import { requireBucket } from '../settings.js';

/** Shows the bucket settings that this server supports. */
class Bucket extends Part {
  static properties = { route: { attribute: false }, turn: { state: true }, missing: { state: true } };

  /** @type {import('../routes.js').Route} */
  route = { screen: 'bucket', name: '', path: '', query: {} };
  turn = 0;
  /** The error if the bucket does not exist. @type {unknown} */
  missing = undefined;

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    const { route } = this;
    if (changed.has('route')) {
      this.missing = undefined;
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
    const steps = [
      { name: 'Buckets', href: link('buckets') },
      { name, href: link('browse', name) },
    ];
    if (this.missing) {
      return html`${heading(crumbs(steps, 'Settings'))} ${errorNote(this.missing)}`;
    }
    // Reload all panels, because several of them show parts of the policy.
    const saved = () => {
      this.turn++;
    };
    return html`${heading(crumbs(steps, 'Settings'), html`<a class="button" href=${link('browse', name)}>${icon('folder')}Objects</a>${historyButton(name)}`)}
      <div class="stack panels" @saved=${saved}>
        ${PANELS.filter(
          (panel) => (!panel.feature || has(panel.feature)) && (!panel.administrators || (me().administrator && !me().viewOnly)),
        ).map((panel) => panel.show(name, this.turn))}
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
