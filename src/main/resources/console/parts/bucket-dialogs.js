/** Dialogs for creating, emptying and deleting buckets. */

import { html, nothing } from 'lit';
import { count } from '../format.js';
import { listVersions } from '../objects.js';
import { children, ifAllowed, s3, text } from '../s3.js';
import { pinBucket } from '../settings.js';
import { ifStill } from '../writes.js';
import { note } from './blocks.js';
import { DeleteDialog } from './delete-dialog.js';
import { confirm, Dialog } from './dialog.js';
import { toast } from './toast.js';

/** Creates a bucket and resolves with its name. @extends {Dialog<string>} */
export class NewBucketDialog extends Dialog {
  static properties = Dialog.reactive('name', 'versions');

  heading = 'New bucket';
  action = 'Create bucket';
  name = '';
  versions = true;
  /** The bucket that an earlier attempt created before it failed to enable versioning. */
  #created = '';

  get ready() {
    return this.name !== '';
  }

  content() {
    return html`<label class="field"><span>Name</span>
        <input autofocus autocapitalize="none" .value=${this.name} @input=${this.setter('name', true)} /><small>3 to 63 lowercase letters, digits, dots and hyphens, such as family-photos.</small></label>
      <label class="choice"><input type="checkbox" .checked=${this.versions} @change=${this.setter('versions')} />Keep older versions (versioning)
        <small>Overwritten and deleted objects can be restored. Older versions take space until they are deleted.</small></label>`;
  }

  async act() {
    if (this.#created !== this.name) {
      await s3('PUT', this.name, '', { headers: ifStill() });
      this.#created = this.name;
    }
    if (this.versions) {
      const body = '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>';
      await s3('PUT', this.name, '', { query: { versioning: '' }, body });
    }
    return this.name;
  }
}
customElements.define('flare-new-bucket', NewBucketDialog);

/** Deletes all objects in the bucket after a confirmation. @param {string} bucket */
export async function emptyBucket(bucket) {
  const deleted = await new DeleteDialog().ask({ bucket, items: [{ key: '', folder: true }] });
  if (deleted) {
    toast(`${deleted} deleted from ${bucket}.`);
  }
}

/** Deletes a bucket after the user has typed its name. @extends {Dialog<boolean>} */
class DeleteBucketDialog extends Dialog {
  static properties = Dialog.reactive('typed', 'uploads');

  dangerous = true;
  action = 'Delete bucket';
  bucket = '';
  verify = async () => {};
  typed = '';
  /** The incomplete uploads in words, or empty if there are none. */
  uploads = '';

  get ready() {
    return this.typed === this.bucket;
  }

  content() {
    return html`<p>This also deletes the bucket’s settings. Other users can then reuse its name.</p>
      ${this.uploads ? note(`This aborts ${this.uploads}. The parts can’t be restored.`, 'warn') : nothing}
      <label class="field"><span>Type the bucket’s name to confirm</span>
        <input autofocus autocapitalize="none" @input=${this.setter('typed', true)} /></label>`;
  }

  async act() {
    await this.verify();
    const shown = this.uploads;
    this.uploads = await openUploads(this.bucket);
    if (this.uploads && this.uploads !== shown) {
      throw new Error('The bucket’s incomplete uploads have changed. Confirm again to abort them');
    }
    await s3('DELETE', this.bucket, '');
    return true;
  }
}
customElements.define('flare-delete-bucket', DeleteBucketDialog);

/** @param {string} bucket */
async function openUploads(bucket) {
  const root = (await ifAllowed(s3('GET', bucket, '', { query: { uploads: '', 'encoding-type': 'url' } })))?.xml?.documentElement;
  const { length } = children(root, 'Upload');
  return length > 0 ? `${text(root, 'IsTruncated') === 'true' ? 'more than ' : ''}${count(length, 'incomplete upload')}` : '';
}

/** @param {string} bucket @returns {Promise<boolean>} true if the bucket was deleted */
export async function deleteBucket(bucket) {
  const verify = pinBucket(bucket);
  // A failed check is safe, because the server deletes only empty buckets. It can fail if the user may not list versions.
  if ((await listVersions({ bucket }).catch(() => undefined))?.versions.length) {
    const description = 'Only an empty bucket can be deleted. Empty it first, with all versions of its objects.';
    await confirm({ heading: `${bucket} is not empty`, description, action: '' });
    return false;
  }
  const heading = `Delete the bucket ${bucket}?`;
  const gone = await new DeleteBucketDialog().ask({ heading, bucket, verify, uploads: await openUploads(bucket).catch(() => '') });
  if (gone) {
    toast(`${bucket} deleted.`);
  }
  return gone === true;
}
