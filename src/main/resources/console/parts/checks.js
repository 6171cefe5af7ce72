import { html, nothing } from 'lit';
import { admin, adminLines } from '../api.js';
import { count, number, sentence } from '../format.js';
import { badge, bar, ifMayChange, note } from './blocks.js';
import { problem } from './dialog.js';
import { Part } from './part.js';

/** @typedef {{ description: unknown, more: unknown[] }} Result */

/** Runs doctor and fsck on request, and shows their results. */
class Checks extends Part {
  static properties = Part.reactive('running', 'result');

  running = '';
  /** @type {Result | null} */
  result = null;
  #stop = new AbortController();

  disconnectedCallback() {
    super.disconnectedCallback();
    this.#stop.abort();
  }

  /** @param {string} name @param {() => Promise<void>} check */
  async run(name, check) {
    this.running = name;
    this.result = null;
    this.failure = undefined;
    try {
      await check();
    } catch (failure) {
      this.failure = failure;
    }
    this.running = '';
  }

  async doctor() {
    const { findings } = await admin('doctor?scope=cluster');
    const bad = findings.filter((/** @type {any} */ each) => each.severity !== 'OK');
    this.result = {
      description: bad.length === 0 ? note(`${count(findings.length, 'check')} passed.`, 'good') : `${count(bad.length, 'finding')}:`,
      more: bad.map(
        (
          /** @type {any} */ each,
        ) => html`<li class="finding">${badge(each.severity === 'FAIL' ? 'Failed' : 'Warning', each.severity === 'FAIL' ? 'bad' : 'warn')}
          <div><strong>${each.subject || each.check}</strong>: ${each.value}<br /><span class="muted">${each.wayOut && sentence(each.wayOut)}</span></div></li>`,
      ),
    };
  }

  async metadata() {
    const found = await admin('fsck', { method: 'POST' });
    const incomplete = found.incomplete ?? [];
    const outcome = incomplete.length === 0 ? 'No problems found.' : 'The check is incomplete.';
    const findings = [...found.first, ...incomplete];
    this.result = {
      description:
        found.problems === 0
          ? note(`${count(found.rows, 'row')} checked. ${outcome}`, incomplete.length === 0 ? 'good' : 'bad')
          : note(
              `${count(found.problems, 'problem')} found.${found.problems > found.first.length ? ` The first ${number(found.first.length)} are shown.` : ''}`,
              'bad',
            ),
      more: findings.map((/** @type {string} */ description) => html`<li>${sentence(description)}</li>`),
    };
  }

  async disks() {
    for await (const line of adminLines('fsck/disks', this.#stop.signal)) {
      if (line.error) {
        throw new Error(line.error);
      }
      const bad = line.missing + line.lost + line.foreign;
      this.result = {
        description: html`<p role="status">${number(line.chunks)} of ${count(line.ofChunks, 'chunk')} compared.</p>
          ${line.finished ? nothing : bar(line.chunks, line.ofChunks, 'Compared')}
          ${line.finished && bad === 0 && line.notAsked.length === 0 ? note('All copies are present.', 'good') : nothing}
          ${line.notAsked.length > 0 ? note('The check is incomplete.', 'warn') : nothing}
          ${bad > 0 ? note(`${count(line.missing, 'copy', 'copies')} missing, ${count(line.lost, 'chunk')} lost, ${count(line.foreign, 'copy', 'copies')} from another cluster.`, 'bad') : nothing}`,
        more: [...line.notAsked, ...line.first].map((description) => html`<li>${sentence(description)}</li>`),
      };
    }
  }

  render() {
    const button = (/** @type {string} */ label, /** @type {() => Promise<void>} */ check) =>
      html`<button class="button" ?disabled=${this.running !== ''} @click=${() => this.run(label, check)}>${this.running === label ? 'Please wait…' : label}</button>`;
    return html`<section class="card" aria-label="Checks">
      <header><h2>Checks</h2></header>
      <div class="card-body stack">
        <p class="muted">These checks are read-only and can run while the server is in use.</p>
        <div class="actions">
          ${button('Run doctor', () => this.doctor())} ${ifMayChange(button('Check the metadata (fsck)', () => this.metadata()))}
          ${ifMayChange(button('Check the disks (fsck)', () => this.disks()))}
        </div>
        ${problem(this.failure)} ${this.result?.description} ${this.result?.more.length ? html`<ul class="stack">${this.result.more}</ul>` : nothing}
      </div>
    </section>`;
  }
}
customElements.define('flare-checks', Checks);
