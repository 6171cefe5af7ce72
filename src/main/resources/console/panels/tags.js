import { html } from 'lit';
import { setTags, tags } from '../metadata.js';
import '../parts/pairs.js';
import { Panel } from '../parts/panel.js';
import { or } from '../s3.js';

/** @extends {Panel<import('../metadata.js').Pair[]>} */
class Tags extends Panel {
  heading = 'Tags';
  description = 'Key-value pairs for organizing your buckets.';

  read() {
    return or(tags(this.bucket, ''), []);
  }

  /** @param {import('../metadata.js').Pair[]} value */
  async write(value) {
    const named = value.filter((pair) => pair.name.trim() !== '');
    await setTags(this.bucket, '', named);
  }

  /** @param {import('../metadata.js').Pair[]} value */
  form(value) {
    return html`<flare-pairs what="tag" .pairs=${value} @pairs=${(/** @type {any} */ event) => {
      this.value = event.detail;
    }}></flare-pairs>`;
  }
}
customElements.define('flare-panel-tags', Tags);

export const feature = 'tags';

/** @param {string} bucket @param {number} turn */
export const show = (bucket, turn) => html`<flare-panel-tags .bucket=${bucket} .turn=${turn}></flare-panel-tags>`;
