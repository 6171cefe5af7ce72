import { html, nothing } from 'lit';
import { me, ServerError } from '../api.js';
import { count, date, folderOf, lastPart, size } from '../format.js';
import { changeMetadata, facts, setTags, tags } from '../metadata.js';
import { badge, empty, errorNote, fact, heading, note, waiting } from '../parts/blocks.js';
import { confirmLoss, DeleteDialog } from '../parts/delete-dialog.js';
import { Dialog } from '../parts/dialog.js';
import { icon } from '../parts/icon.js';
import { menuButton } from '../parts/menu.js';
import { ACL_HINT, CopyDialog, ShareDialog } from '../parts/object-dialogs.js';
import '../parts/object-lock.js';
import '../parts/object-preview.js';
import '../parts/object-versions.js';
import '../parts/object-where.js';
import '../parts/pairs.js';
import { Screen } from '../parts/part.js';
import '../parts/path.js';
import { toast } from '../parts/toast.js';
import { go, link } from '../routes.js';
import { address } from '../s3.js';
import { CHANGED } from '../writes.js';

/** @import { ObjectInfo, Pair } from '../metadata.js' */

/** @type {Record<string, unknown>} */
const REPLICATION_BADGES = {
  PENDING: badge('Pending', 'warn'),
  COMPLETED: badge('Completed', 'good'),
  FAILED: badge('Failed', 'bad'),
  REPLICA: badge('Replica'),
};

/** Shows one object: its preview, metadata, versions and actions. */
class ObjectScreen extends Screen {
  static properties = Screen.reactive('facts', 'tags');

  /** @type {ObjectInfo | undefined} */
  facts = undefined;
  /** Undefined if the tags could not be read. @type {Pair[] | undefined} */
  tags = undefined;

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('route')) {
      this.facts = undefined;
      document.title = `${lastPart(this.route.path)} – Flare`;
      void this.load();
    }
  }

  async load() {
    const { name: bucket, path: key, query } = this.route;
    this.failure = undefined;
    try {
      const [known, tagged] = await Promise.all([
        facts(bucket, key, query.version),
        tags(bucket, key, query.version).catch(() => undefined),
      ]);
      this.facts = known;
      this.tags = tagged;
    } catch (failure) {
      this.facts = undefined;
      this.failure = failure;
    }
  }

  /** @param {boolean} moves */
  async copy(moves) {
    const { name: bucket, path: key } = this.route;
    const target = await new CopyDialog().ask({ bucket, key, etag: this.facts?.etag, moves });
    if (target) {
      toast(moves ? 'Moved.' : 'Copied.');
      go(link('object', bucket, target));
    } else {
      await this.load();
    }
  }

  async delete() {
    const { name: bucket, path: key } = this.route;
    if (await new DeleteDialog().ask({ bucket, items: [{ key, ...this.facts }] })) {
      toast(`${lastPart(key)} deleted.`);
      go(link('browse', bucket, folderOf(key)));
    } else {
      await this.load();
    }
  }

  async edit() {
    const { name: bucket, path: key, query } = this.route;
    if (this.facts) {
      await new MetadataDialog().ask({ bucket, key, version: query.version, facts: this.facts, tags: this.tags });
      await this.load();
    }
  }

  render() {
    const { name: bucket, path: key, query } = this.route;
    const path = html`<flare-path .bucket=${bucket} .path=${key}></flare-path>`;
    if (this.failure) {
      const gone = this.failure instanceof ServerError && this.failure.status === 404;
      return html`${heading(path)}
        ${gone ? html`<div class="card">${empty('file', 'Not found', 'This object does not exist. It may have been deleted.')}</div>` : errorNote(this.failure)}
        <flare-versions .bucket=${bucket} .key=${key} @changed=${this.load}></flare-versions>`;
    }
    return html`${heading(path, this.actions())}
      ${query.version ? note(html`This is an older version. <a href=${link('object', bucket, key)}>Show the latest version</a>`) : nothing}
      <div class="object">
        <flare-preview .bucket=${bucket} .key=${key} .version=${query.version} .facts=${this.facts}></flare-preview>
        <div class="stack">
          ${this.about()}
          <flare-object-lock .bucket=${bucket} .key=${key} .facts=${this.facts}></flare-object-lock>
          ${this.facts ? html`<flare-versions .bucket=${bucket} .key=${key} .facts=${this.facts} @changed=${this.load}></flare-versions>` : nothing}
          ${me().administrator ? html`<flare-where .bucket=${bucket} .key=${key} .version=${query.version}></flare-where>` : nothing}
        </div>
      </div>`;
  }

  actions() {
    const { name: bucket, path: key, query } = this.route;
    const { version } = query;
    /** @type {import('../parts/menu.js').Choice} */
    const edit = { label: version ? 'Tags' : 'Tags and metadata', icon: 'tag', onAction: () => void this.edit() };
    /** Actions that are offered only for the latest version. @type {import('../parts/menu.js').Choice[]} */
    const ofNewest = [
      { label: 'Rename or move', icon: 'edit', onAction: () => void this.copy(true) },
      { label: 'Copy', icon: 'copy', onAction: () => void this.copy(false) },
      { label: 'Delete', icon: 'trash', dangerous: true, onAction: () => void this.delete() },
    ];
    return html`<a class="button primary" href=${address(bucket, key, { versionId: version })} download=${lastPart(key)}>${icon('download')}Download</a>
      <button class="button" @click=${() => new ShareDialog().ask({ bucket, key, version })}>${icon('share')}Share</button>
      ${this.facts ? menuButton('More for this object', () => (version ? [edit] : [edit, ...ofNewest])) : nothing}`;
  }

  about() {
    const known = this.facts;
    if (!known) {
      return html`<div class="card pad">${waiting(5)}</div>`;
    }
    const exact = known.size >= 1024 ? html` <span class="muted">(${count(known.size, 'byte')})</span>` : nothing;
    return html`<section class="card" aria-label="About this object">
      <header><h2>About</h2><button class="button quiet" @click=${this.edit}>Edit</button></header>
      <div class="card-body"><dl class="facts">
        ${fact('Size', html`${size(known.size)}${exact}`)} ${fact('Type', known.type)} ${fact('Last modified', date(known.modified))}
        ${fact('ETag', html`<code>${known.etag.replaceAll('"', '')}</code>`)} ${fact('Checksum', known.checksum && html`<code>${known.checksum}</code>`)}
        ${fact('Replication', REPLICATION_BADGES[known.replication])}
        ${known.metadata.map((pair) => fact(pair.name, pair.value))}
        ${fact('Tags', this.tags && this.tags.length > 0 && this.tags.map((tag) => html`${badge(`${tag.name}: ${tag.value}`)} `))}
      </dl></div>
    </section>`;
  }
}
customElements.define('flare-object', ObjectScreen);

/** Edits tags and metadata. Resolves with true after saving. @extends {Dialog<boolean>} */
class MetadataDialog extends Dialog {
  heading = 'Tags and metadata';
  wide = true;
  bucket = '';
  key = '';
  /** The version id when editing an older version. Only its tags can be changed. @type {string | undefined} */
  version = undefined;
  /** @type {ObjectInfo} */
  facts = /** @type {any} */ (undefined);
  /** @type {Pair[] | undefined} */
  tags = undefined;

  content() {
    const tagFields = this.tags
      ? html`<fieldset class="stack"><legend>Tags</legend><flare-pairs what="tag" .pairs=${this.tags}></flare-pairs></fieldset>`
      : note('The tags could not be read, so they stay unchanged. If the object has tags, saving fails unless you may read them.', 'warn');
    if (this.version) {
      return html`${note('The metadata of an older version cannot be changed. Restore the version first.')} ${tagFields}`;
    }
    return html`<label class="field"><span>Type</span><input name="type" .defaultValue=${this.facts.type} /></label>
      <fieldset class="stack"><legend>Metadata</legend><flare-pairs what="metadata" .pairs=${this.facts.metadata}></flare-pairs></fieldset>
      ${tagFields} ${ACL_HINT}`;
  }

  /** @param {string} what */
  entered(what) {
    return /** @type {import('../parts/pairs.js').Pairs} */ (this.querySelector(`flare-pairs[what=${what}]`)).value;
  }

  async act() {
    const { bucket, key, version, facts: shown } = this;
    const differs = (/** @type {unknown} */ one, /** @type {unknown} */ other) => JSON.stringify(one) !== JSON.stringify(other);
    const editable = (/** @type {ObjectInfo} */ { etag, type, metadata }) => ({ etag, type, metadata });
    const type = /** @type {HTMLInputElement | null} */ (this.querySelector('[name=type]'))?.value ?? '';
    const wanted = version ? shown : { ...shown, type, metadata: this.entered('metadata') };
    const newTags = this.tags && differs(this.entered('tag'), this.tags) ? this.entered('tag') : undefined;
    const copies = differs(wanted, shown);
    const object = { key, etag: shown.etag };
    if (copies) {
      await confirmLoss({ bucket, items: [object], keeps: (each) => each.latest });
    }
    // An ETag covers neither metadata nor tags, so a condition cannot detect their changes.
    const [current, currentTags] = await Promise.all([facts(bucket, key, version), newTags && tags(bucket, key, version)]);
    if (differs(editable(current), editable(shown)) || (newTags && differs(currentTags, this.tags))) {
      throw new Error(CHANGED);
    }
    if (copies) {
      await changeMetadata(bucket, object, { ...wanted, tags: newTags });
    } else if (newTags) {
      await setTags(bucket, key, newTags, version);
    }
    return true;
  }
}
customElements.define('flare-metadata', MetadataDialog);
