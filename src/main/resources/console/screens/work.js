import { html, nothing } from 'lit';
import { admin } from '../api.js';
import { ago, count, duration, number, sentence, size } from '../format.js';
import { WORKERS } from '../health.js';
import { badge, bar, heading, note, trouble, waiting } from '../parts/blocks.js';
import '../parts/checks.js';
import '../parts/open-uploads.js';
import { Part, Poll } from '../parts/part.js';
import { tell } from '../parts/toast.js';

/** What the cluster does by itself: how far it is, and how to hurry or pause it. */
class Work extends Part {
  static properties = { busy: { state: true } };

  busy = '';
  status = new Poll(this, (signal) => admin('status', { signal }), 4);
  repair = new Poll(this, (signal) => admin('repair', { signal }), 4);
  scrub = new Poll(this, (signal) => admin('scrub', { signal }), 4);
  lifecycle = new Poll(this, (signal) => admin('lifecycle', { signal }), 8);
  balance = new Poll(this, (signal) => admin('rebalance', { signal }), 8);

  firstUpdated() {
    document.title = 'Work – Flare';
  }

  /** @param {string} path @param {string} done @param {Poll<any>} shows */
  async order(path, done, shows) {
    this.busy = path;
    try {
      await admin(path, { method: 'POST' });
      tell(done);
    } catch (failure) {
      tell(sentence(failure));
    }
    this.busy = '';
    shows.now();
  }

  async reclaim() {
    this.busy = 'reclaim';
    try {
      const result = await admin('reclaim', { method: 'POST' });
      const deleted = count(result.copiesDeleted + result.orphansDeleted, 'copy', 'copies');
      tell(result.complete ? `Done: ${deleted} deleted.` : `${deleted} deleted. ${result.left.map(sentence).join(' ')}`);
    } catch (failure) {
      tell(sentence(failure));
    }
    this.busy = '';
  }

  render() {
    return html`${heading('Work')}
      <div class="stack wide">
        ${trouble(this.status.failure)}
        <div class="jobs">${this.repairing()} ${this.scrubbing()} ${this.balancing()} ${this.expiring()} ${this.space()}</div>
        ${this.workers()}
        <flare-open-uploads></flare-open-uploads>
        <flare-checks></flare-checks>
      </div>`;
  }

  /** @param {string} title @param {unknown} state @param {unknown} words @param {unknown} actions */
  job(title, state, words, actions) {
    return html`<section class="card job" aria-label=${title}>
      <header><h2>${title}</h2>${state}</header>
      <div class="card-body stack">${words}<div class="actions">${actions}</div></div>
    </section>`;
  }

  /** @param {string} label @param {string} path @param {string} done @param {Poll<any>} shows */
  button(label, path, done, shows) {
    return html`<button class="button" ?disabled=${this.busy !== ''} @click=${() => this.order(path, done, shows)}>${label}</button>`;
  }

  repairing() {
    const repair = this.repair.value;
    if (!repair) {
      return this.job('Copies', nothing, waiting(2), nothing);
    }
    const heal = repair.workers.find((/** @type {any} */ each) => each.name === 'heal');
    const left = heal?.secondsLeft ? `, about ${duration(heal.secondsLeft)} left` : '';
    const paused = repair.state === 'paused';
    return this.job(
      'Copies',
      paused ? badge('Paused', 'warn') : repair.lacking > 0 ? badge('Being made', 'warn') : badge('Complete', 'good'),
      repair.lacking > 0
        ? html`<p>${count(repair.lacking, 'piece')} of data ${repair.lacking === 1 ? 'lacks' : 'lack'} copies${left}.</p>${heal ? bar(heal.done, heal.done + heal.left, 'Copies made') : nothing}`
        : html`<p class="muted">All data has as many copies as it should have.</p>`,
      paused
        ? this.button('Resume', 'repair/resume', 'Copies are made again.', this.repair)
        : this.button('Pause', 'repair/pause', 'Paused: no copies are made.', this.repair),
    );
  }

  scrubbing() {
    const scrub = this.scrub.value;
    if (!scrub) {
      return this.job('Scrub', nothing, waiting(2), nothing);
    }
    const { pass, last } = scrub;
    const paused = scrub.state === 'paused';
    const left = pass && scrub.bytesPerSecond > 0 ? Math.max(0, scrub.heldBytes - pass.bytes) / scrub.bytesPerSecond : 0;
    const words = pass
      ? html`<p>${size(pass.bytes)} of ${size(scrub.heldBytes)} read${left > 0 ? `, about ${duration(left)} left` : ''}.</p>${bar(pass.bytes, scrub.heldBytes, 'Read so far')}${findings(pass)}`
      : html`<p class="muted">${last ? `Last one ended ${ago(last.ended)}.` : 'A scrub reads every copy to find silent disk corruption.'}</p>${last ? findings(last) : nothing}`;
    return this.job(
      'Scrub',
      paused ? badge('Paused', 'warn') : pass ? badge('Under way', 'warn') : badge('Waiting', ''),
      words,
      html`${paused ? this.button('Resume', 'scrub/resume', 'The scrub continues.', this.scrub) : nothing}
        ${pass && !paused ? this.button('Pause', 'scrub/pause', 'The scrub is paused.', this.scrub) : nothing}
        ${pass ? nothing : this.button('Scrub now', 'scrub/start', 'Every copy is being read.', this.scrub)}`,
    );
  }

  balancing() {
    const balance = this.balance.value;
    if (!balance) {
      return this.job('Rebalance', nothing, waiting(2), nothing);
    }
    const moving = balance.state === 'moving';
    return this.job(
      'Rebalance',
      { balanced: badge('Balanced', 'good'), moving: badge('Moving', 'warn'), called_off: badge('Stopped', 'warn') }[String(balance.state)],
      html`<p class="muted">${moving ? 'Copies move until each node has its share.' : 'Each node holds its share of the data, by its weight.'}</p>`,
      moving
        ? this.button('Stop', 'rebalance/cancel', 'Nothing more moves.', this.balance)
        : this.button('Rebalance now', 'rebalance/start', 'Copies move to where they should be.', this.balance),
    );
  }

  expiring() {
    const lifecycle = this.lifecycle.value;
    if (!lifecycle) {
      return this.job('Lifecycle rules', nothing, waiting(2), nothing);
    }
    const { state, buckets, last } = lifecycle;
    const deleted = last ? last.objects + last.noncurrent + last.deleteMarkers + last.uploads : 0;
    const badges = { paused: badge('Paused', 'warn'), restored: badge('Paused', 'warn'), expiring: badge('Under way', 'warn') };
    return this.job(
      'Lifecycle rules',
      badges[/** @type {keyof typeof badges} */ (state)] ?? badge('Waiting', ''),
      html`<p class="muted">${buckets === 0 ? 'No bucket has lifecycle rules.' : `${count(buckets, 'bucket has', 'buckets have')} lifecycle rules.`}
        ${last ? `The last run ended ${ago(last.ended)} and deleted ${count(deleted, 'item')}.` : nothing}</p>`,
      state === 'paused'
        ? this.button('Resume', 'lifecycle/resume', 'What is due is deleted again.', this.lifecycle)
        : buckets > 0 && state !== 'restored'
          ? this.button('Pause', 'lifecycle/pause', 'Paused: no rule deletes anything.', this.lifecycle)
          : nothing,
    );
  }

  space() {
    const freed = this.status.value?.space?.raw.freedBytes ?? 0;
    const trash = this.status.value?.space?.raw.trashBytes ?? 0;
    return this.job(
      'Space of deleted objects',
      nothing,
      html`<p class="muted">${freed + trash > 0 ? `${size(freed + trash)} will be free in a while.` : 'All of it is free again.'}</p>`,
      html`<button class="button" ?disabled=${this.busy !== ''} @click=${this.reclaim}>${this.busy === 'reclaim' ? 'One moment…' : 'Free it now'}</button>`,
    );
  }

  workers() {
    const workers = this.status.value?.workers ?? [];
    const busy = workers.filter((/** @type {any} */ each) => ['busy', 'failing'].includes(each.state) || each.alarm);
    return busy.length === 0
      ? nothing
      : html`<section class="card" aria-label="Under way">
          <header><h2>Under way</h2></header>
          <table>
            <thead><tr><th>What</th><th class="number">Left</th><th class="number extra">A second</th><th class="number">Time left</th></tr></thead>
            <tbody>${busy.map(
              (/** @type {any} */ each) => html`<tr>
                <th scope="row">${WORKERS[each.name] ?? each.name}<div class="small muted">${each.alarm ? note(sentence(each.alarm), 'bad') : each.note}</div></th>
                <td class="number">${each.left < 0 ? '–' : number(each.left)}</td>
                <td class="number extra">${number(Math.round(each.perSecond))}</td>
                <td class="number">${each.secondsLeft === null ? '–' : duration(each.secondsLeft)}</td>
              </tr>`,
            )}</tbody>
          </table>
        </section>`;
  }
}
customElements.define('flare-work', Work);

/** @param {any} pass of a scrub */
function findings(pass) {
  const bad = pass.corrupt + pass.missing;
  if (pass.damaged > 0) {
    return note(
      `${count(pass.damaged, 'piece')} of data ${pass.damaged === 1 ? 'has' : 'have'} no good copy left. The log names them.`,
      'bad',
    );
  }
  return bad > 0
    ? note(`${count(bad, 'bad copy', 'bad copies')} found and made anew from good ones.`, 'good')
    : html`<p class="muted">No damage found in ${count(pass.copies, 'chunk copy', 'chunk copies')}.</p>`;
}
