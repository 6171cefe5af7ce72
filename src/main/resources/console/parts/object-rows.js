/** Rows of a folder, and what can be done with one. */
import { html } from 'lit';
import { has } from '../api.js';
import { date, lastPart, size } from '../format.js';
import { deleteObjects } from '../objects.js';
import { link } from '../routes.js';
import { address } from '../s3.js';
import { empty } from './blocks.js';
import { icon } from './icon.js';
import { menuButton } from './menu.js';
import { CopyDialog, ShareDialog } from './object-dialogs.js';
import { tell } from './toast.js';

/** @typedef {import('../objects.js').Item} Item */

/**
 * @typedef {object} Folder the screen that shows it
 * @property {import('../routes.js').Route} route
 * @property {Set<string>} chosen
 * @property {(key: string) => void} choose
 * @property {(keys: string[]) => Promise<void>} delete
 * @property {(item: Item) => Promise<void>} restore
 * @property {() => Promise<void>} load
 */

/** Folders stay before objects. @param {Item[]} items @param {string} by */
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
  // What a search found lies deeper.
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
      item.marker
        ? html`<button class="button" aria-label="Restore ${name}" @click=${() => folder.restore(item)}>Restore</button>`
        : menuButton(`More for ${name}`, () => choices(folder, item))
    }</td>
  </tr>`;
}

/** @param {Folder} folder @param {Item} item @returns {import('./menu.js').Choice[]} */
function choices(folder, item) {
  const bucket = folder.route.name;
  const { key } = item;
  const remove = /** @type {const} */ ({ label: 'Delete', icon: 'trash', dangerous: true, does: () => void folder.delete([key]) });
  if (item.folder) {
    return [
      ...(has('zip')
        ? [{ label: 'Download as ZIP', icon: /** @type {const} */ ('download'), href: zipAddress(bucket, key), download: '' }]
        : []),
      remove,
    ];
  }
  const copy = async (/** @type {boolean} */ moves) => {
    if (await new CopyDialog().ask({ bucket, key, moves })) {
      await folder.load();
    }
  };
  return [
    { label: 'Download', icon: 'download', href: address(bucket, key), download: lastPart(key) },
    { label: 'Share', icon: 'share', does: () => void new ShareDialog().ask({ bucket, key }) },
    { label: 'Rename or move', icon: 'edit', does: () => void copy(true) },
    { label: 'Copy', icon: 'copy', does: () => void copy(false) },
    remove,
  ];
}

/** Takes the delete marker away, so that the version below it is the newest again. @param {string} bucket @param {Item} item */
export async function restored(bucket, item) {
  const [refused] = await deleteObjects(bucket, [{ key: item.key, version: item.marker }]);
  if (refused) {
    throw new Error(refused.message);
  }
}

/** The server accepts request targets of up to 8 KiB. */
const MAX_ADDRESS_LENGTH = 8000;

/** @param {string} bucket @param {string} prefix @param {string[]} [keys] a selection below the prefix; none: the whole folder */
export function zipAddress(bucket, prefix, keys = []) {
  const names = keys.map((key) => ['name', key.slice(prefix.length)]);
  return `zip?${new URLSearchParams([['bucket', bucket], ['prefix', prefix], ...names])}`;
}

/** @param {string} bucket @param {string} prefix @param {string[]} keys */
export function zipButton(bucket, prefix, keys) {
  const href = zipAddress(bucket, prefix, keys);
  const content = html`${icon('download')}Download as ZIP`;
  const explain = () => tell('The selection is too large for one download. Select fewer objects, or download the whole folder.');
  return href.length <= MAX_ADDRESS_LENGTH
    ? html`<a class="button" href=${href} download>${content}</a>`
    : html`<button class="button" @click=${explain}>${content}</button>`;
}

/**
 * Why a folder shows nothing, and what to do.
 * @param {import('../routes.js').Route} route
 * @param {boolean} more whether there are further pages
 */
export function nothingHere({ query, path }, more) {
  if (query.within) {
    return empty(
      'search',
      'Nothing found',
      more ? 'Nothing so far. The next page searches on.' : `No name here contains “${query.within}”.`,
    );
  }
  if (query.find) {
    return empty('search', 'Nothing found', `No name in this ${path ? 'folder' : 'bucket'} begins with “${query.find}”.`);
  }
  if (query.deleted) {
    return empty('restore', 'Nothing to restore', 'Deleted objects are found here if the bucket keeps older versions.');
  }
  return empty(
    'upload',
    path ? 'This folder is empty' : 'This bucket is empty',
    'Drop files and folders here, or upload them with the buttons above.',
  );
}
