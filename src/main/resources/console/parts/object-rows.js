/** Table rows for the objects in a folder, and their actions. */
import { html } from 'lit';
import { has } from '../api.js';
import { date, lastPart, size } from '../format.js';
import { link } from '../routes.js';
import { address } from '../s3.js';
import { empty } from './blocks.js';
import { icon } from './icon.js';
import { menuButton } from './menu.js';
import { CopyDialog, ShareDialog } from './object-dialogs.js';
import { toast } from './toast.js';

/** @import { Item } from '../objects.js' */

/**
 * @typedef {object} Folder the screen that shows the folder
 * @property {import('../routes.js').Route} route
 * @property {Set<string>} chosen
 * @property {(key: string) => void} choose
 * @property {(keys: string[]) => Promise<void>} delete
 * @property {(item: Item) => Promise<void>} restore
 * @property {(keys: string[]) => Promise<void>} restoreAll
 * @property {() => Promise<void>} load
 */

/** Sorts the items, keeping folders before objects. @param {Item[]} items @param {string} by */
export function sortedBy(items, by) {
  if (by === 'name') {
    return items;
  }
  const value = (/** @type {Item} */ item) => (by === 'size' ? item.size : Date.parse(item.modified));
  return [...items].sort((one, other) => Number(other.folder) - Number(one.folder) || (one.folder ? 0 : value(other) - value(one)));
}

/** @param {Folder} folder @param {Item} item */
export function objectRow(folder, item) {
  const { name: bucket, path } = folder.route;
  // Search results can be in subfolders, so they show their relative path.
  const name = (folder.route.query.within ? item.key.slice(path.length) : lastPart(item.key)).replace(/(?<=[^/])\/$/, '');
  const content = html`${icon(item.folder ? 'folder' : 'file', item.folder ? 'folder' : '')}<span>${name}</span>`;
  const href = item.folder
    ? link('browse', bucket, item.key, folder.route.query.deleted ? { deleted: 'yes' } : {})
    : link('object', bucket, item.key);
  return html`<tr>
    <td class="tick"><input type="checkbox" aria-label="Select ${name}" .checked=${folder.chosen.has(item.key)} @change=${() => folder.choose(item.key)} /></td>
    <th scope="row"><a class="name" href=${href}>${content}</a></th>
    <td class="number">${item.folder || item.marker ? '' : size(item.size)}</td>
    <td class="extra muted">${date(item.modified)}</td>
    <td class="number">${
      folder.route.query.deleted
        ? html`<button class="button" aria-label="Restore ${name}" @click=${() => (item.folder ? folder.restoreAll([item.key]) : folder.restore(item))}>Restore</button>`
        : menuButton(`More for ${name}`, () => choices(folder, item))
    }</td>
  </tr>`;
}

/** @param {Folder} folder @param {Item} item @returns {import('./menu.js').Choices} */
function choices(folder, item) {
  const bucket = folder.route.name;
  const { key } = item;
  const remove = /** @type {const} */ ({ label: 'Delete', icon: 'trash', dangerous: true, onAction: () => void folder.delete([key]) });
  if (item.folder) {
    return [has('zip') && { label: 'Download as ZIP', icon: 'download', href: zipAddress(bucket, key), download: '' }, remove];
  }
  const copy = async (/** @type {boolean} */ moves) => {
    await new CopyDialog().ask({ bucket, key, etag: item.etag, moves });
    await folder.load();
  };
  return [
    { label: 'Download', icon: 'download', href: address(bucket, key), download: lastPart(key) },
    { label: 'Share', icon: 'share', onAction: () => void new ShareDialog().ask({ bucket, key }) },
    { label: 'Rename or move', icon: 'edit', onAction: () => void copy(true) },
    { label: 'Copy', icon: 'copy', onAction: () => void copy(false) },
    remove,
  ];
}

/** The maximum length of a ZIP download URL. The server rejects URLs longer than 8 KiB. */
const MAX_ADDRESS_LENGTH = 8000;

/** @param {string} bucket @param {string} prefix @param {string[]} [keys] the keys to include, or empty for the whole folder */
export function zipAddress(bucket, prefix, keys = []) {
  const names = keys.map((key) => ['name', key.slice(prefix.length)]);
  return `zip?${new URLSearchParams([['bucket', bucket], ['prefix', prefix], ...names])}`;
}

/** @param {string} bucket @param {string} prefix @param {string[]} keys */
export function zipButton(bucket, prefix, keys) {
  const href = zipAddress(bucket, prefix, keys);
  const content = html`${icon('download')}Download as ZIP`;
  const explain = () => toast('The selection is too large for one download. Select fewer objects, or download the whole folder.');
  return href.length <= MAX_ADDRESS_LENGTH
    ? html`<a class="button" href=${href} download>${content}</a>`
    : html`<button class="button" @click=${explain}>${content}</button>`;
}

/**
 * Renders the empty state of a folder or a search.
 * @param {import('../routes.js').Route} route
 * @param {boolean} more true if there are more pages
 */
export function nothingHere({ name, query, path }, more) {
  if (more) {
    return empty('search', 'Nothing found', 'No matches so far. Go to the next page to continue the search.');
  }
  if (query.within) {
    return empty('search', 'Nothing found', `No name here contains “${query.within}”.`);
  }
  if (query.find) {
    const what = query.deleted ? 'deleted object' : 'name';
    return empty('search', 'Nothing found', `No ${what} in this ${path ? 'folder' : 'bucket'} begins with “${query.find}”.`);
  }
  if (query.deleted) {
    return empty(
      'restore',
      'Nothing to restore',
      'Deleted objects appear here if versioning is enabled. Administrators can also restore objects from the bucket’s history, if it has one.',
    );
  }
  return empty(
    'upload',
    path ? 'This folder is empty' : 'This bucket is empty',
    'Drop files and folders here, or upload them with the buttons above.',
    html`<a href=${link('browse', name, path, { deleted: 'yes' })}>Look for deleted objects</a>`,
  );
}
