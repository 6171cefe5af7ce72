import { html, nothing } from 'lit';
import { badge, empty } from '../parts/blocks.js';
import { EventsScreen } from '../parts/events-screen.js';
import { icon } from '../parts/icon.js';
import { keyedList } from '../parts/keyed-list.js';
import { addTarget, editTarget, removeTarget, testTarget } from '../parts/target-dialogs.js';
import { link } from '../routes.js';
import { allTargets, KINDS, OPTIONS } from '../targets.js';

/** @import { Target } from '../targets.js' */

/** Lists the targets of notifications and replication. @extends {EventsScreen<Target[]>} */
class Targets extends EventsScreen {
  constructor() {
    super('targets', allTargets);
  }

  actions() {
    return html`<button class="button primary" @click=${() => this.reloadAfter(addTarget())}>${icon('plus')}New target</button>`;
  }

  /** @param {Target[]} targets */
  content(targets) {
    const description = 'A target is a webhook or a message broker that receives events, or another store that receives replicas.';
    return targets.length === 0
      ? html`<div class="card">${empty('send', 'No targets yet', description)}</div>`
      : html`<div class="jobs">${keyedList(targets, ['name'], (target) => this.card(target))}</div>`;
  }

  /** @param {Target} target */
  card(target) {
    const { name, kind, options } = target;
    const listed = [...target.buckets, ...target.pairs].join(', ').replaceAll(':', ' to ');
    const allowed = target.buckets.includes('*') ? 'All buckets' : listed || 'Buckets of root';
    const users = target.usedBy.map((bucket, index) => html`${index > 0 ? ', ' : ''}<a href=${link('bucket', bucket)}>${bucket}</a>`);
    const shown = Object.keys(options).filter((option) => option in OPTIONS && !OPTIONS[option].type);
    return html`<section class="card job" aria-label=${name}>
      <header><h2>${name}</h2>${badge(KINDS[kind]?.label ?? kind)}</header>
      <div class="card-body stack">
        <dl class="facts">
          <dt>Address</dt><dd>${options.url}</dd>
          ${shown.map((option) => html`<dt>${OPTIONS[option].label}</dt><dd>${options[option]}</dd>`)}
          <dt>Allows</dt><dd>${allowed}</dd>
          <dt>Used by</dt><dd>${users.length > 0 ? users : 'No bucket'}</dd>
          <dt>ARN</dt><dd>${target.arns.map((arn) => html`<div><code>${arn}</code></div>`)}</dd>
        </dl>
        <div class="actions">
          ${this.button('Test', () => testTarget(name))} ${kind in KINDS ? this.button('Edit', () => editTarget(name)) : nothing}
          ${this.button('Remove…', () => removeTarget(name))}
        </div>
      </div>
    </section>`;
  }
}
customElements.define('flare-targets', Targets);
