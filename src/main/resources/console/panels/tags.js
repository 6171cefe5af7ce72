import { html } from 'lit';
import { tagsIn, tagsXml } from '../metadata.js';
import '../parts/pairs.js';
import { Panel } from '../parts/panel.js';

/** @extends {Panel<import('../metadata.js').Pair[]>} */
class Tags extends Panel {
  subresource = 'tagging';
  heading = 'Tags';
  description = 'Key-value pairs for organizing your buckets.';

  parse = tagsIn;

  /** @param {import('../metadata.js').Pair[]} value */
  serialize(value) {
    return tagsXml(value.filter((pair) => pair.name.trim() !== ''));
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
