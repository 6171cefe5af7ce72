import { html, nothing } from 'lit';
import { lastPart, moment, sentence, size } from '../format.js';
import { copyObject, deleteObjects, listVersions } from '../objects.js';
import { link } from '../routes.js';
import { address } from '../s3.js';
import { badge } from './blocks.js';
import { confirm } from './dialog.js';
import { keyedList } from './keyed-list.js';
import { menuButton } from './menu.js';
import { Part } from './part.js';
import { toast } from './toast.js';

/** @typedef {import('../objects.js').Version} Version */

const MAX_SHOWN = 1000;

/** Lists the versions of an object, if it has several or a delete marker. Fires "changed" after a restore or a deletion. */
class Versions extends Part {
  static properties = { bucket: {}, key: {}, facts: { attribute: false }, versions: { state: true } };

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
    this.dispatchEvent(new Event('changed'));
  }

  /** @param {Version} version */
  async restore(version) {
    const { bucket, key } = this;
    try {
      await copyObject({ bucket, key, version: version.id }, { bucket, key });
      toast(`The version of ${moment(version.modified)} was restored.`);
      this.changed();
    } catch (failure) {
      toast(sentence(failure));
    }
  }

  /** @param {Version} version */
  async delete(version) {
    const done = await confirm({
      heading: version.marker ? 'Remove this delete marker?' : 'Delete this version?',
      description: version.marker
        ? 'If it is the latest version, the previous version becomes current again.'
        : 'This can’t be undone. The other versions are kept.',
      action: version.marker ? 'Remove' : 'Delete version',
      dangerous: true,
      onAction: async () => {
        const [error] = await deleteObjects(this.bucket, [{ key: this.key, version: version.id }]);
        if (error) {
          throw new Error(error.message);
        }
      },
    });
    if (done) {
      this.changed();
    }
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
    /** @returns {import('./menu.js').Choice[]} */
    const choices = () =>
      version.marker
        ? [remove]
        : [
            ...(version.latest
              ? []
              : [{ label: 'Restore', icon: /** @type {const} */ ('restore'), onAction: () => void this.restore(version) }]),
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
