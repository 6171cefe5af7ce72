import { html } from 'lit';
import { listBuckets } from '../objects.js';
import { Dialog } from './dialog.js';

/** Base class for a dialog that can grant access to one bucket. @template Result @extends {Dialog<Result>} */
export class BucketChoice extends Dialog {
  static properties = Dialog.reactive('bucket', 'buckets');

  bucket = '';
  /** @type {{ name: string }[]} */
  buckets = [];

  async firstUpdated() {
    super.firstUpdated();
    // The names are only suggestions, and the user may not be allowed to list them.
    this.buckets = await listBuckets().catch(() => []);
  }

  bucketField(classes = '') {
    return html`<label class="field ${classes}"><span>Bucket</span>
      <input list="all-buckets" autocapitalize="none" .value=${this.bucket} @input=${this.setter('bucket', true)} />
      <datalist id="all-buckets">${this.buckets.map(({ name }) => html`<option value=${name}></option>`)}</datalist></label>`;
  }
}
