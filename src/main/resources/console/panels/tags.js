import { html } from 'lit';
import { tagsIn, tagsXml } from '../metadata.js';
import '../parts/pairs.js';
import { Panel } from '../parts/panel.js';

/** @import { Pair } from '../metadata.js' */

/** @extends {Panel<Pair[]>} */
export class Tags extends Panel {
  subresource = 'tagging';
  heading = 'Tags';
  description = 'Key-value pairs for organizing your buckets.';

  parse = tagsIn;

  /** @param {Pair[]} value */
  serialize(value) {
    return tagsXml(value.filter((pair) => pair.name.trim() !== ''));
  }

  /** @param {Pair[]} value */
  form(value) {
    return html`<flare-pairs what="tag" .pairs=${value} @pairs=${(/** @type {any} */ event) => {
      this.value = event.detail;
    }}></flare-pairs>`;
  }
}
customElements.define('flare-panel-tags', Tags);
