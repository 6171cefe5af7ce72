import { html, nothing } from 'lit';
import { has, Unreachable } from '../api.js';
import { dropped, picked } from '../dropped.js';
import { lastPart, number, sentence } from '../format.js';
import { listDeleted, listObjects } from '../objects.js';
import { errorNote, heading, historyButton, waitingRows } from '../parts/blocks.js';
import { DeleteDialog } from '../parts/delete-dialog.js';
import { icon } from '../parts/icon.js';
import { keyedList } from '../parts/keyed-list.js';
import { menuButton } from '../parts/menu.js';
import { NewFolderDialog } from '../parts/object-dialogs.js';
import { nothingHere, objectRow, sortedBy, zipAddress, zipButton } from '../parts/object-rows.js';
import { Screen, whenLate } from '../parts/part.js';
import '../parts/path.js';
import { toast } from '../parts/toast.js';
import { UndeleteDialog } from '../parts/undelete-dialog.js';
import { go, link } from '../routes.js';
import { searchNames } from '../search.js';
import { undelete } from '../undelete.js';
import { uploads } from '../uploads.js';

/** @import { Item } from '../objects.js' */

const TYPING_MILLIS = 200;
const AGAIN_MILLIS = 3000;
const FIRST_RELOAD_MILLIS = 500;
const NEXT_RELOAD_MILLIS = 2000;
/** Number of rows rendered first. The remaining rows follow in the next frame. */
const FIRST_ROWS = 100;

/** Shows a folder of a bucket. The view state is kept in the URL parameters "find", "within", "page" and "deleted". */
class Browse extends Screen {
  static properties = Screen.reactive('items', 'chosen', 'sort', 'over', 'shown');

  /** Undefined while loading. @type {Item[] | undefined} */
  items = undefined;
  next = '';
  /** The selected keys. @type {Set<string>} */
  chosen = new Set();
  sort = 'name';
  over = false;
  shown = FIRST_ROWS;
  #request = new AbortController();
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #retryTimer;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #typingTimer;
  /** True if an upload has finished since the last reload started. */
  #stale = false;
  #reloading = false;

  connectedCallback() {
    super.connectedCallback();
    uploads.addEventListener('stored', this.stored);
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    uploads.removeEventListener('stored', this.stored);
    this.#request.abort();
    clearTimeout(this.#retryTimer);
    clearTimeout(this.#typingTimer);
  }

  /** Reloads the listing after an upload into this folder. Reloads are throttled, because thousands of files may be uploading. */
  stored = async (/** @type {Event} */ event) => {
    const { bucket, key } = /** @type {CustomEvent<import('../uploads.js').Upload>} */ (event).detail;
    this.#stale ||= bucket === this.route.name && key.startsWith(this.route.path);
    if (this.#reloading) {
      return;
    }
    this.#reloading = true;
    for (let delay = FIRST_RELOAD_MILLIS; this.#stale; delay = NEXT_RELOAD_MILLIS) {
      await new Promise((resolve) => setTimeout(resolve, delay));
      this.#stale = false;
      if (this.isConnected) {
        await this.load();
      }
    }
    this.#reloading = false;
  };

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('route')) {
      const before = /** @type {import('../routes.js').Route | undefined} */ (changed.get('route'));
      if (before?.name !== this.route.name || before.path !== this.route.path) {
        this.items = undefined;
      }
      this.chosen = new Set();
      document.title = `${lastPart(this.route.path).replace(/\/$/, '') || this.route.name} – Flare`;
      void this.load(true);
    }
  }

  updated() {
    if (this.items && this.shown < this.items.length) {
      requestAnimationFrame(() => {
        this.shown = this.items?.length ?? 0;
      });
    }
  }

  /** @param {boolean} navigated false for a reload, which keeps all rows rendered to preserve the focus and the scroll position */
  async load(navigated = false) {
    clearTimeout(this.#retryTimer);
    this.#request.abort();
    this.#request = new AbortController();
    const { signal } = this.#request;
    const { name: bucket, path, query } = this.route;
    const wanted = { bucket, prefix: path + (query.find ?? ''), token: query.page, signal };
    const late = whenLate((description) => {
      this.failure = description;
    });
    signal.addEventListener('abort', () => clearTimeout(late));
    try {
      const page = await (query.within
        ? searchNames({ bucket, prefix: path, contains: query.within, after: query.page ?? '', signal })
        : query.deleted
          ? listDeleted(wanted)
          : listObjects(wanted));
      if (!signal.aborted) {
        this.items = page.items.filter((item) => item.key !== path);
        this.chosen = new Set(this.items.map((item) => item.key).filter((key) => this.chosen.has(key)));
        this.next = page.next;
        this.failure = undefined;
        this.shown = navigated ? FIRST_ROWS : this.items.length;
      }
    } catch (failure) {
      if (!signal.aborted) {
        this.failure = failure;
        if (failure instanceof Unreachable) {
          this.#retryTimer = setTimeout(() => this.load(navigated), AGAIN_MILLIS);
        }
      }
    }
    clearTimeout(late);
  }

  /** Returns the link to this folder with a different query. @param {Record<string, string>} query */
  to(query) {
    return link('browse', this.route.name, this.route.path, query);
  }

  /** @param {InputEvent} event */
  find(event) {
    const find = /** @type {HTMLInputElement} */ (event.target).value;
    clearTimeout(this.#typingTimer);
    this.#typingTimer = setTimeout(() => {
      // Replace the history entry instead of adding one for each keystroke.
      location.replace(this.to({ find, deleted: this.route.query.deleted ?? '' }));
    }, TYPING_MILLIS);
  }

  /** @param {import('../dropped.js').Found[]} files */
  upload(files) {
    const folder = this.route.path;
    uploads.add(
      this.route.name,
      files.map(({ file, path }) => ({ file, key: folder + path })),
    );
  }

  /** @param {DragEvent} event */
  async drop(event) {
    event.preventDefault();
    this.over = false;
    if (event.dataTransfer) {
      this.upload(await dropped(event.dataTransfer));
    }
  }

  /** @param {DragEvent} event */
  drag(event) {
    if (event.dataTransfer?.types.includes('Files')) {
      event.preventDefault();
      this.over = true;
    }
  }

  /** Handles dragleave, which also fires when the pointer moves between rows. @param {DragEvent} event */
  leave(event) {
    const card = /** @type {Element} */ (event.currentTarget);
    this.over = card.contains(/** @type {Node | null} */ (event.relatedTarget));
  }

  /** @param {string[]} keys */
  async delete(keys) {
    const items = this.items?.filter((item) => keys.includes(item.key));
    const deleted = await new DeleteDialog().ask({ bucket: this.route.name, items, kind: this.route.query.deleted ? 'purge' : 'delete' });
    if (deleted) {
      toast(`${deleted} deleted.`);
      this.chosen = new Set();
    }
    await this.load();
  }

  async newFolder() {
    const folder = await new NewFolderDialog().ask({ bucket: this.route.name, path: this.route.path });
    if (folder) {
      go(link('browse', this.route.name, folder));
    }
  }

  render() {
    const { name: bucket, path, query } = this.route;
    return html`${heading(html`<flare-path .bucket=${bucket} .path=${path}></flare-path>`, this.actions())}
      <div class="toolbar">
        <div class="find">
          ${icon('search')}
          <input type="search" aria-label="Find names that begin with" placeholder="Names that begin with…" .value=${query.find ?? ''} @input=${this.find} autocapitalize="none" />
        </div>
        ${query.find && !query.deleted && has('search') ? html`<a class="button" href=${this.to({ within: query.find })}>Search within names</a>` : nothing}
        ${query.deleted || query.within ? html`<a class="button" href=${this.to({})}>Show all objects</a>` : nothing}
        ${query.deleted && !query.find && this.items?.length && this.chosen.size === 0 ? html`<button class="button end" @click=${() => this.restoreAll([path])}>${icon('restore')}Restore all</button>` : nothing}
        ${this.chosen.size > 0 ? this.selection() : nothing}
      </div>
      ${errorNote(this.failure)}
      <section class="card drop ${this.over ? 'over' : ''}" aria-label="Objects"
        @dragenter=${this.drag} @dragover=${this.drag} @dragleave=${this.leave} @drop=${this.drop}>
        ${this.items?.length === 0 ? nothingHere(this.route, this.next !== '') : this.table()} ${this.pager()}
      </section>`;
  }

  actions() {
    const { name: bucket, path } = this.route;
    const pick = (/** @type {boolean} */ folder) => () => {
      const input = Object.assign(document.createElement('input'), { type: 'file', multiple: true, webkitdirectory: folder });
      input.onchange = () => this.upload(picked(input.files));
      input.click();
    };
    /** @returns {import('../parts/menu.js').Choices} */
    const more = () => [
      { label: 'New folder', icon: 'folder', onAction: () => this.newFolder() },
      has('zip') && { label: 'Download as ZIP', icon: 'download', href: zipAddress(bucket, path), download: '' },
      { label: 'Show deleted objects', icon: 'restore', onAction: () => go(this.to({ deleted: 'yes' })) },
      { label: 'Bucket settings', icon: 'settings', href: link('bucket', bucket) },
    ];
    return html`<button class="button primary" @click=${pick(false)}>${icon('upload')}Upload files</button>
      <button class="button" @click=${pick(true)}>${icon('folder')}Upload folder</button>
      ${historyButton(bucket, path)}
      ${menuButton('More for this folder', more)}`;
  }

  selection() {
    return html`<div class="actions end" role="group" aria-label="Selected objects">
      <span>${number(this.chosen.size)} selected</span>
      ${this.route.query.deleted ? html`<button class="button" @click=${() => this.restoreAll([...this.chosen])}>${icon('restore')}Restore</button>` : nothing}
      ${has('zip') && !this.route.query.deleted ? zipButton(this.route.name, this.route.path, [...this.chosen]) : nothing}
      <button class="button" @click=${() => this.delete([...this.chosen])}>${icon('trash')}Delete</button>
      <button class="button quiet" @click=${() => {
        this.chosen = new Set();
      }}>Clear</button>
    </div>`;
  }

  table() {
    const items = this.items && sortedBy(this.items, this.sort);
    const all = items !== undefined && items.length > 0 && this.chosen.size === items.length;
    const choose = () => {
      this.chosen = new Set(all ? [] : items?.map((item) => item.key));
    };
    const column = (/** @type {string} */ name, /** @type {string} */ label, /** @type {string} */ kind) =>
      html`<th class=${kind} aria-sort=${this.sort === name ? (name === 'name' ? 'ascending' : 'descending') : nothing}>
        <button @click=${() => {
          this.sort = name;
        }} title=${this.next || this.route.query.page ? 'Sorts the rows of this page' : ''}>${label}${this.sort === name ? (name === 'name' ? ' ↑' : ' ↓') : ''}</button>
      </th>`;
    return html`<table aria-busy=${items === undefined}>
      <thead><tr>
        <th class="tick"><input type="checkbox" aria-label="Select all on this page" .checked=${all} @change=${choose} /></th>
        ${column('name', 'Name', '')} ${column('size', 'Size', 'number')} ${column('modified', this.route.query.deleted ? 'Deleted' : 'Last modified', 'extra')}
        <th><span class="sr-only">Actions</span></th>
      </tr></thead>
      <tbody>${items === undefined ? waitingRows(5, this.failure) : keyedList(items.slice(0, this.shown), ['key'], (item) => objectRow(this, item))}</tbody>
    </table>`;
  }

  /** @param {string} key */
  choose(key) {
    const chosen = new Set(this.chosen);
    if (!chosen.delete(key)) {
      chosen.add(key);
    }
    this.chosen = chosen;
  }

  /** @param {Item} item */
  async restore(item) {
    try {
      for await (const { restored, problems } of undelete(this.route.name, [item.key])) {
        if (problems.length > 0) {
          throw new Error(problems[0].reason);
        }
        if (restored > 0) {
          toast(`${lastPart(item.key)} was restored.`);
        }
      }
    } catch (failure) {
      toast(`Cannot restore ${lastPart(item.key)}. ${sentence(failure)}`);
    }
    await this.load();
  }

  /** @param {string[]} keys */
  async restoreAll(keys) {
    const dialog = new UndeleteDialog();
    await dialog.ask({ bucket: this.route.name, keys });
    if (dialog.progress) {
      this.chosen = new Set();
      await this.load();
    }
  }

  pager() {
    const { query } = this.route;
    if (!this.items || (!this.next && !query.page)) {
      return nothing;
    }
    return html`<div class="pager">
      <span>${number(this.items.length)} on this page${this.next ? '; more available' : ''}</span>
      ${query.page ? html`<a class="button" href=${this.to({ ...query, page: '' })}>First page</a>` : nothing}
      ${this.next ? html`<a class="button" href=${this.to({ ...query, page: this.next })}>Next page</a>` : nothing}
    </div>`;
  }
}
customElements.define('flare-browse', Browse);
