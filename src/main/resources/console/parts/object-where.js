import { html, nothing } from 'lit';
import { admin } from '../api.js';
import { count, size } from '../format.js';
import { badge, errorNote, waiting } from './blocks.js';
import { Part } from './part.js';

/**
 * @typedef {{ node: number, url: string, zone: string, nodeState: string, state: string, check: string | null, note: string | null }} Copy
 */
/** @typedef {{ coding: string, state: string, spareShards: number }} Stripe */
/** @typedef {{ offset: number, length: number, chunk: string | null, copies: Copy[], stripe?: Stripe | null }} Piece */

const CHECKS = /** @type {Record<string, [string, "good" | "bad" | "warn"]>} */ ({
  sound: ['Intact', 'good'],
  corrupt: ['Corrupt', 'bad'],
  missing: ['Missing', 'bad'],
  unknown: ['Not checked', 'warn'],
});

/** @param {Stripe} stripe */
function describe({ coding, state, spareShards }) {
  if (state === 'unavailable') {
    return `Shard of an unavailable ${coding} stripe: too few shards can be read until their nodes are available again`;
  }
  const outlook = spareShards < 0 ? 'too few shards are left to rebuild it' : count(spareShards, 'spare shard');
  return `Shard of a ${state} ${coding} stripe: ${outlook}`;
}

/** Shows which nodes store an object's chunks. Verification runs only on request, because it reads every copy. */
class Where extends Part {
  static properties = Part.reactive('bucket', 'key', 'version', 'pieces', 'next', 'busy');

  bucket = '';
  key = '';
  /** @type {string | undefined} */
  version = undefined;
  /** @type {Piece[] | undefined} */
  pieces = undefined;
  /** @type {number | null} */
  next = null;
  busy = false;
  verify = false;

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('key') || changed.has('version')) {
      this.pieces = undefined;
    }
  }

  /** @param {boolean} verify @param {number} [from] */
  async load(verify, from = 0) {
    this.busy = true;
    this.failure = undefined;
    this.verify = verify;
    const query = new URLSearchParams({
      bucket: this.bucket,
      key: this.key,
      from: String(from),
      limit: verify ? '16' : '256',
      verify: String(verify),
    });
    if (this.version) {
      query.set('version', this.version);
    }
    try {
      const page = await admin(`objects/locate?${query}`);
      this.pieces = [...(from === 0 ? [] : (this.pieces ?? [])), ...page.pieces];
      this.next = page.next;
    } catch (failure) {
      this.failure = failure;
    }
    this.busy = false;
  }

  render() {
    return html`<section class="card" aria-label="Location">
      <header>
        <h2>Location</h2>
        ${this.pieces ? nothing : html`<button class="button quiet" ?disabled=${this.busy} @click=${() => this.load(false)}>Show</button>`}
        <button class="button quiet" ?disabled=${this.busy} @click=${() => this.load(true)}>Verify copies</button>
      </header>
      ${errorNote(this.failure)} ${this.busy && !this.pieces ? html`<div class="card-body">${waiting(3)}</div>` : nothing}
      ${this.pieces ? this.table(this.pieces) : nothing}
    </section>`;
  }

  /** @param {Piece[]} pieces */
  table(pieces) {
    return html`<table>
        <thead><tr><th>Bytes</th><th>Copies</th></tr></thead>
        <tbody>
          ${pieces.map(
            (piece) => html`<tr>
              <th scope="row" title="from byte ${piece.offset}">${size(piece.length)}</th>
              <td>${piece.chunk === null ? 'Stored inline in the metadata, on every API node' : this.locations(piece)}</td>
            </tr>`,
          )}
        </tbody>
      </table>
      ${
        this.next === null
          ? nothing
          : html`<div class="pager"><span>${count(pieces.length, 'chunk')} shown</span>
              <button class="button" ?disabled=${this.busy} @click=${() => this.load(this.verify, /** @type {number} */ (this.next))}>Show more</button></div>`
      }`;
  }

  /** @param {Piece} piece */
  locations({ copies, stripe }) {
    return html`${copies.length > 0 ? copies.map((copy) => this.copy(copy)) : html`<div>${badge('Missing', 'bad')}</div>`}
      ${stripe ? html`<div class="muted small">${describe(stripe)}</div>` : nothing}`;
  }

  /** @param {Copy} copy */
  copy(copy) {
    return html`<div>Node ${copy.node}${copy.zone ? ` in ${copy.zone}` : ''} ${copy.check ? badge(...CHECKS[copy.check]) : nothing}
      ${copy.note ? html`<span class="muted small">${copy.note}</span>` : nothing}</div>`;
  }
}
customElements.define('flare-where', Where);
