import { html, nothing } from 'lit';
import { lastPart, moment, sentence, size } from '../format.js';
import { listVersions } from '../objects.js';
import { link } from '../routes.js';
import { address } from '../s3.js';
import { copyObject } from '../writes.js';
import { badge } from './blocks.js';
import { confirmLoss, DeleteDialog } from './delete-dialog.js';
import { keyedList } from './keyed-list.js';
import { menuButton } from './menu.js';
import { Part } from './part.js';
import { toast } from './toast.js';

/** @import { Version } from '../objects.js' */

const MAX_SHOWN = 1000;

/** Lists the versions of an object, if it has several or a delete marker. Fires "changed" after a restore or a deletion. */
class Versions extends Part {
  static properties = Part.reactive('bucket', 'key', 'facts', 'versions');

  bucket = '';
  key = '';
  /** The list is reloaded when this property changes. @type {unknown} */
  facts = undefined;
  /** @type {Version[]} */
  versions = [];

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('key') || changed.has('facts')) {
      void this.load();
    }
  }

  async load() {
    const page = await listVersions({ bucket: this.bucket, prefix: this.key }).catch(() => ({ versions: [] }));
    this.versions = page.versions.filter((each) => each.key === this.key).slice(0, MAX_SHOWN);
  }

  changed() {
    void this.load();
    this.dispatchEvent(new Event('changed'));
  }

  /** @param {Version} version */
  async restore(version) {
    const { bucket, key } = this;
    const current = { key, etag: this.versions[0].etag, size: this.versions[0].size };
    try {
      await confirmLoss({ bucket, items: [current], keeps: (each) => each.id === version.id && !each.latest });
      await copyObject(bucket, { key, etag: version.etag, version: version.id }, current);
      toast(`The version of ${moment(version.modified)} was restored.`);
    } catch (failure) {
      toast(sentence(failure));
    }
    this.changed();
  }

  /** @param {Version} version */
  async delete(version) {
    await new DeleteDialog().ask({ bucket: this.bucket, items: [version], kind: 'deleteVersions', version });
    this.changed();
  }

  render() {
    if (this.versions.length < 2 && !this.versions.some((each) => each.marker)) {
      return nothing;
    }
    return html`<section class="card" aria-label="Versions">
      <header><h2>Versions</h2></header>
      <table>
        <thead><tr><th>Last modified</th><th class="number">Size</th><th><span class="sr-only">Actions</span></th></tr></thead>
        <tbody>${keyedList(this.versions, ['id'], (each) => this.row(each))}</tbody>
      </table>
      ${this.versions.length === MAX_SHOWN ? html`<p class="pager">Newest first. At most ${MAX_SHOWN} versions are shown.</p>` : nothing}
    </section>`;
  }

  /** @param {Version} version */
  row(version) {
    const when = moment(version.modified);
    const { bucket, key } = this;
    const remove = /** @type {const} */ ({
      label: version.marker ? 'Remove delete marker' : 'Delete version',
      icon: 'trash',
      dangerous: true,
      onAction: () => void this.delete(version),
    });
    /** @returns {import('./menu.js').Choices} */
    const choices = () =>
      version.marker
        ? [remove]
        : [
            !version.latest && { label: 'Restore', icon: 'restore', onAction: () => void this.restore(version) },
            { label: 'Download', icon: 'download', href: address(bucket, key, { versionId: version.id }), download: lastPart(key) },
            remove,
          ];
    return html`<tr>
      <th scope="row">
        ${version.marker ? when : html`<a href=${link('object', bucket, key, version.latest ? {} : { version: version.id })}>${when}</a>`}
        ${version.latest ? badge('Latest', 'good') : nothing} ${version.marker ? badge('Deleted', 'warn') : nothing}
      </th>
      <td class="number">${version.marker ? '' : size(version.size)}</td>
      <td class="number">${menuButton(`More for the version of ${when}`, choices)}</td>
    </tr>`;
  }
}
customElements.define('flare-versions', Versions);
