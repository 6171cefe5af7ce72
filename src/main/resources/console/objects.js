/** Paginated listings of buckets, objects and versions. */
import { children, s3, text } from './s3.js';

/**
 * @typedef {object} Item an object or a subfolder in a folder listing
 * @property {string} key
 * @property {boolean} folder
 * @property {number} size
 * @property {string} modified ISO 8601; empty for a folder
 * @property {string} [etag] only for a live object
 * @property {string} [marker] the version id of the delete marker, if the object is deleted
 */

/** @typedef {{ items: Item[], next: string }} Page a page of a listing; "next" is empty on the last page */

/**
 * @typedef {object} Version
 * @property {string} key
 * @property {string} id
 * @property {boolean} latest
 * @property {boolean} marker
 * @property {number} size
 * @property {string} modified
 * @property {string} etag empty for a delete marker
 */

/** @param {AbortSignal} [signal] @param {string} [prefix] @returns {Promise<{ name: string, created: string }[]>} */
export async function listBuckets(signal, prefix) {
  const { xml } = await s3('GET', '', '', { query: { prefix }, signal });
  return children(children(xml?.documentElement, 'Buckets')[0], 'Bucket').map((bucket) => ({
    name: text(bucket, 'Name'),
    created: text(bucket, 'CreationDate'),
  }));
}

/** Reads a key. Keys are URL-encoded because XML cannot represent every character. @param {Element} element @param {string} name */
const key = (element, name) => decodeURIComponent(text(element, name));

/**
 * @param {{ bucket: string, prefix?: string, token?: string, deep?: boolean, limit?: number, signal?: AbortSignal }} wanted
 * @returns {Promise<Page>}
 */
export async function listObjects({ bucket, prefix = '', token, deep = false, limit = 1000, signal }) {
  const query = {
    'list-type': 2,
    'encoding-type': 'url',
    'max-keys': limit,
    prefix: prefix || undefined,
    delimiter: deep ? undefined : '/',
    'continuation-token': token || undefined,
  };
  const root = (await s3('GET', bucket, '', { query, signal })).xml?.documentElement;
  const folders = children(root, 'CommonPrefixes').map((each) => folder(key(each, 'Prefix')));
  const files = children(root, 'Contents').map((each) => ({
    key: key(each, 'Key'),
    folder: false,
    size: Number(text(each, 'Size')),
    modified: text(each, 'LastModified'),
    etag: text(each, 'ETag'),
  }));
  return { items: [...folders, ...files], next: text(root, 'NextContinuationToken') };
}

/** @param {string} name @returns {Item} */
function folder(name) {
  return { key: name, folder: true, size: 0, modified: '' };
}

/**
 * @param {{ bucket: string, prefix?: string, deep?: boolean, after?: string, signal?: AbortSignal }} wanted after: the "next" value of the previous page
 * @returns {Promise<{ versions: Version[], folders: string[], next: string }>}
 */
export async function listVersions({ bucket, prefix = '', deep = true, after = '', signal }) {
  const [keyMarker, idMarker] = after === '' ? [] : JSON.parse(after);
  const query = {
    versions: '',
    'encoding-type': 'url',
    prefix: prefix || undefined,
    delimiter: deep ? undefined : '/',
    'key-marker': keyMarker,
    'version-id-marker': idMarker || undefined,
  };
  const root = (await s3('GET', bucket, '', { query, signal })).xml?.documentElement;
  const versions = Array.from(root?.children ?? [])
    .filter((each) => each.localName === 'Version' || each.localName === 'DeleteMarker')
    .map((each) => ({
      key: key(each, 'Key'),
      id: text(each, 'VersionId'),
      latest: text(each, 'IsLatest') === 'true',
      marker: each.localName === 'DeleteMarker',
      size: Number(text(each, 'Size')),
      modified: text(each, 'LastModified'),
      etag: text(each, 'ETag'),
    }));
  const more = root !== undefined && text(root, 'IsTruncated') === 'true';
  return {
    versions,
    folders: children(root, 'CommonPrefixes').map((each) => key(each, 'Prefix')),
    next: more ? JSON.stringify([key(/** @type {Element} */ (root), 'NextKeyMarker'), text(root, 'NextVersionIdMarker')]) : '',
  };
}

/**
 * Yields the versions of an object, a folder or the whole bucket, one page at a time.
 * @param {string} bucket
 * @param {string} path a key, a folder that ends with "/", or empty
 * @param {AbortSignal} [signal]
 * @param {boolean} [exact] true if the path is a key
 * @returns {AsyncGenerator<Version[]>}
 */
export async function* versionPages(bucket, path, signal, exact = path !== '' && !path.endsWith('/')) {
  let next = '';
  do {
    const page = await listVersions({ bucket, prefix: path, after: next, signal });
    const wanted = exact ? page.versions.filter((each) => each.key === path) : page.versions;
    yield wanted;
    next = wanted.length < page.versions.length ? '' : page.next;
  } while (next !== '');
}

/** The number of pages that one search for deleted objects reads at most. */
const MAX_SEARCHED_PAGES = 20;

/**
 * Lists the deleted objects in a folder, and skips pages that have none. An object is deleted if its latest version is a delete marker.
 * @param {{ bucket: string, prefix: string, token?: string, signal?: AbortSignal }} wanted
 * @returns {Promise<Page>}
 */
export async function listDeleted({ bucket, prefix, token, signal }, pagesLeft = MAX_SEARCHED_PAGES) {
  const { folders, versions, next } = await listVersions({ bucket, prefix, deep: false, after: token, signal });
  const gone = versions.filter((each) => each.latest && each.marker);
  const items = gone.map((each) => ({ key: each.key, folder: false, size: 0, modified: each.modified, marker: each.id }));
  // Any folder can contain deleted objects, so a page that consists mostly of folders is shown.
  const continues = items.length === 0 && versions.length > folders.length && next !== '' && pagesLeft > 1;
  const rest = continues ? await listDeleted({ bucket, prefix, token: next, signal }, pagesLeft - 1) : { items, next };
  return { items: [...folders.map(folder), ...rest.items], next: rest.next };
}

/** @param {string} bucket @returns {Promise<"" | "Enabled" | "Suspended">} */
export async function versioning(bucket) {
  const { xml } = await s3('GET', bucket, '', { query: { versioning: '' } });
  return /** @type {"" | "Enabled" | "Suspended"} */ (text(xml?.documentElement, 'Status'));
}
