import { html, nothing } from 'lit';
import { forConsole } from '../advice.js';
import { admin } from '../api.js';
import { ago, count, duration, number, sentence, size } from '../format.js';
import { dataLoss, healsNothing, WORKERS } from '../health.js';
import { badge, bar, errorNote, heading, ifMayChange, note, waiting } from '../parts/blocks.js';
import '../parts/checks.js';
import '../parts/open-uploads.js';
import { Part, Poll } from '../parts/part.js';
import { toast } from '../parts/toast.js';

/** Shows the progress of background jobs, with controls to start and pause them. */
class Work extends Part {
  static properties = Part.reactive('busy');

  busy = '';
  status = new Poll(this, (signal) => admin('status', { signal }), 4);
  repair = new Poll(this, (signal) => admin('repair', { signal }), 4);
  scrub = new Poll(this, (signal) => admin('scrub', { signal }), 4);
  lifecycle = new Poll(this, (signal) => admin('lifecycle', { signal }), 8);
  balance = new Poll(this, (signal) => admin('rebalance', { signal }), 8);

  /** @param {string} path @param {string | ((result: any) => string)} done @param {Poll<any>} shows */
  async request(path, done, shows) {
    this.busy = path;
    try {
      const result = await admin(path, { method: 'POST' });
      toast(typeof done === 'string' ? done : done(result));
    } catch (failure) {
      toast(sentence(failure));
    }
    this.busy = '';
    shows.now();
  }

  render() {
    if (!this.status.value && this.status.failure) {
      return html`${heading('Background jobs')}${errorNote(this.status.failure)}`;
    }
    return html`${heading('Background jobs')}
      <div class="stack wide">
        ${errorNote(this.status.failure)}
        <div class="jobs">${this.repairing()} ${this.scrubbing()} ${this.balancing()} ${this.expiring()} ${this.space()}</div>
        ${this.workers()}
        <flare-open-uploads></flare-open-uploads>
        <flare-checks></flare-checks>
      </div>`;
  }

  /** @param {string} title @param {unknown} state @param {unknown} description @param {unknown} actions */
  job(title, state, description, actions) {
    return html`<section class="card job" aria-label=${title}>
      <header><h2>${title}</h2>${state}</header>
      <div class="card-body stack">${description}<div class="actions">${actions}</div></div>
    </section>`;
  }

  /** @param {string} title @param {Poll<any>} poll */
  unloaded(title, poll) {
    return this.job(title, nothing, poll.failure ? errorNote(poll.failure) : waiting(2), nothing);
  }

  /** @param {string} label @param {string} path @param {Parameters<Work['request']>[1]} done @param {Poll<any>} shows */
  button(label, path, done, shows) {
    return ifMayChange(
      html`<button class="button" ?disabled=${this.busy !== ''} @click=${() => this.request(path, done, shows)}>${label}</button>`,
    );
  }

  repairing() {
    const repair = this.repair.value;
    if (!repair) {
      return this.unloaded('Healing', this.repair);
    }
    const heal = repair.workers.find((/** @type {any} */ each) => each.name === 'heal');
    const left = heal?.secondsLeft && !healsNothing(heal) ? `, about ${duration(heal.secondsLeft)} left` : '';
    const paused = repair.state === 'paused';
    const working = dataLoss(repair) ? badge('Cannot finish', 'bad') : badge(healsNothing(heal) ? 'Waiting' : 'In progress', 'warn');
    return this.job(
      'Healing',
      paused ? badge('Paused', 'warn') : repair.lacking > 0 ? working : badge('Complete', 'good'),
      repair.lacking > 0
        ? html`<p>${count(repair.lacking, 'chunk')} ${repair.lacking === 1 ? 'is' : 'are'} missing copies${left}.</p>${heal ? bar(heal.done, heal.done + heal.left, 'Copies healed') : nothing}`
        : html`<p class="muted">No copies are missing.</p>`,
      paused
        ? this.button('Resume', 'repair/resume', 'Healing resumed.', this.repair)
        : this.button('Pause', 'repair/pause', 'Healing paused.', this.repair),
    );
  }

  scrubbing() {
    const scrub = this.scrub.value;
    if (!scrub) {
      return this.unloaded('Scrub', this.scrub);
    }
    const { pass, last } = scrub;
    const paused = scrub.state === 'paused';
    const left = pass && scrub.bytesPerSecond > 0 ? Math.max(0, scrub.heldBytes - pass.bytes) / scrub.bytesPerSecond : 0;
    const description = pass
      ? html`<p>${size(pass.bytes)} of ${size(scrub.heldBytes)} read${left > 0 ? `, about ${duration(left)} left` : ''}.</p>${bar(pass.bytes, scrub.heldBytes, 'Read so far')}${findings(pass)}`
      : html`<p class="muted">${last ? `The last scrub ended ${ago(last.ended)}.` : 'A scrub reads every copy to find silent disk corruption.'}</p>${last ? findings(last) : nothing}`;
    return this.job(
      'Scrub',
      paused ? badge('Paused', 'warn') : pass ? badge('In progress', 'warn') : badge('Idle', ''),
      description,
      html`${paused ? this.button('Resume', 'scrub/resume', 'Scrub resumed.', this.scrub) : nothing}
        ${pass && !paused ? this.button('Pause', 'scrub/pause', 'Scrub paused.', this.scrub) : nothing}
        ${pass ? nothing : this.button('Scrub now', 'scrub/start', 'Scrub started.', this.scrub)}`,
    );
  }

  balancing() {
    const balance = this.balance.value;
    if (!balance) {
      return this.unloaded('Rebalance', this.balance);
    }
    const moving = balance.state === 'moving';
    return this.job(
      'Rebalance',
      { balanced: badge('Balanced', 'good'), moving: badge('Moving', 'warn'), called_off: badge('Stopped', 'warn') }[String(balance.state)],
      html`<p class="muted">${moving ? 'Copies move until each node has its share.' : 'Rebalancing distributes the data across nodes in proportion to their weights.'}</p>`,
      moving
        ? this.button('Stop', 'rebalance/cancel', 'Rebalance stopped.', this.balance)
        : this.button('Rebalance now', 'rebalance/start', 'Rebalance started.', this.balance),
    );
  }

  expiring() {
    const lifecycle = this.lifecycle.value;
    if (!lifecycle) {
      return this.unloaded('Lifecycle rules', this.lifecycle);
    }
    const { state, buckets, last } = lifecycle;
    const deleted = last ? last.objects + last.noncurrent + last.deleteMarkers + last.uploads : 0;
    const badges = { paused: badge('Paused', 'warn'), restored: badge('Paused', 'warn'), expiring: badge('In progress', 'warn') };
    return this.job(
      'Lifecycle rules',
      badges[/** @type {keyof typeof badges} */ (state)] ?? badge('Idle', ''),
      html`<p class="muted">${buckets === 0 ? 'No bucket has lifecycle rules.' : `${count(buckets, 'bucket has', 'buckets have')} lifecycle rules.`}
        ${last ? `The last run ended ${ago(last.ended)} and deleted ${count(deleted, 'item')}.` : nothing}</p>`,
      state === 'paused'
        ? this.button('Resume', 'lifecycle/resume', 'Lifecycle rules resumed.', this.lifecycle)
        : buckets > 0 && state !== 'restored'
          ? this.button('Pause', 'lifecycle/pause', 'Lifecycle rules paused.', this.lifecycle)
          : nothing,
    );
  }

  space() {
    const freed = this.status.value?.space?.raw.freedBytes ?? 0;
    const trash = this.status.value?.space?.raw.trashBytes ?? 0;
    return this.job(
      'Reclaim space',
      nothing,
      html`<p class="muted">${freed + trash > 0 ? `${size(freed + trash)} from deleted objects will be reclaimed soon.` : 'All space from deleted objects has been reclaimed.'}</p>`,
      this.button(this.busy === 'reclaim' ? 'Please wait…' : 'Reclaim now', 'reclaim', reclaimed, this.status),
    );
  }

  workers() {
    const workers = this.status.value?.workers ?? [];
    const busy = workers.filter((/** @type {any} */ each) => ['busy', 'failing'].includes(each.state) || each.alarm);
    return busy.length === 0
      ? nothing
      : html`<section class="card" aria-label="In progress">
          <header><h2>In progress</h2></header>
          <table>
            <thead><tr><th>Job</th><th class="number">Remaining</th><th class="number extra">Per second</th><th class="number">Time left</th></tr></thead>
            <tbody>${busy.map(
              (/** @type {any} */ each) => html`<tr>
                <th scope="row">${WORKERS[each.name] ?? each.name}<div class="small muted">${each.alarm ? note(sentence(each.alarm), 'bad') : forConsole(each.note)}</div></th>
                <td class="number">${each.left < 0 ? '–' : amount(each, each.left)}</td>
                <td class="number extra">${amount(each, each.name === 'heal' && healsNothing(each) ? 0 : Math.round(each.perSecond))}</td>
                <td class="number">${each.secondsLeft === null ? '–' : duration(each.secondsLeft)}</td>
              </tr>`,
            )}</tbody>
          </table>
        </section>`;
  }
}
customElements.define('flare-work', Work);

/** @param {any} result the response of /admin/reclaim */
function reclaimed(result) {
  const deleted = count(result.copiesDeleted + result.orphansDeleted, 'copy', 'copies');
  const trash = result.trashBytes > 0 ? ` Freed ${size(result.trashBytes)} from the trash.` : '';
  return result.complete ? `Done: ${deleted} deleted.${trash}` : `${deleted} deleted.${trash} ${result.left.map(sentence).join(' ')}`;
}

/** @param {any} pass the statistics of one scrub pass */
function findings(pass) {
  const bad = pass.corrupt + pass.missing;
  if (pass.damaged > 0) {
    return note(
      `${count(pass.damaged, 'chunk')} ${pass.damaged === 1 ? 'has' : 'have'} no good copy left. See the server log for details.`,
      'bad',
    );
  }
  return bad > 0
    ? note(`${count(bad, 'bad copy', 'bad copies')} found and repaired.`, 'good')
    : html`<p class="muted">No damage found in ${count(pass.copies, 'chunk copy', 'chunk copies')}.</p>`;
}

/** Formats an amount of work. Workers that copy objects count bytes. @param {any} worker @param {number} value */
function amount(worker, value) {
  return ['recode', 'transition', 'backup'].includes(worker.name) ? size(value) : number(value);
}
