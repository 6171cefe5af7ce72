/** Reads and changes a bucket as an S3 client would, and drives the console's actions on objects. */
import { server } from './world.js';

/** @typedef {import('./world.js').Page} Page */
/** @typedef {{ key: string, id: string, etag: string, modified: string, latest: boolean, marker: boolean }} Stored */

/** @param {string} bucket @param {string} status */
export const setVersioning = (bucket, status) =>
  server.s3('PUT', `${bucket}?versioning`, `<VersioningConfiguration><Status>${status}</Status></VersioningConfiguration>`);

/** @param {string} path */
export const read = async (path) => String(await server.s3('GET', path));

/** @param {string} path */
export const head = async (path) => (await fetch(`${server.objects}/${path}`, { method: 'HEAD' })).headers;

/** Lists all versions and delete markers, newest first for each key. @param {string} bucket @returns {Promise<Stored[]>} */
export async function versionsOf(bucket) {
  return Array.from((await read(`${bucket}?versions`)).matchAll(/<(Version|DeleteMarker)>(.*?)<\/\1>/g), ([, kind, xml]) => {
    const field = (/** @type {string} */ name) => xml.match(`<${name}>([^<]*)`)?.[1] ?? '';
    const etag = field('ETag').replace(/"|&quot;/g, '');
    return {
      key: field('Key'),
      id: field('VersionId'),
      etag,
      modified: field('LastModified'),
      latest: field('IsLatest') === 'true',
      marker: kind === 'DeleteMarker',
    };
  });
}

/** Chooses an entry from the menu of a row. @param {Page} page @param {string} name @param {string} choice */
export async function rowAction(page, name, choice) {
  await page.getByRole('button', { name: `More for ${name}`, exact: true }).click();
  await page.locator('.popup').getByRole('button', { name: choice, exact: true }).click();
}

/** Chooses an entry from the menu of a version. @param {Page} page @param {number} index 0 for the newest @param {string} choice */
export async function versionAction(page, index, choice) {
  await page.getByRole('region', { name: 'Versions' }).getByRole('button').nth(index).click();
  await page.locator('.popup').getByRole('button', { name: choice, exact: true }).click();
}

/** Presses a button of the topmost dialog. @param {Page} page @param {string | RegExp} name */
export const submit = (page, name) => page.getByRole('dialog').last().getByRole('button', { name, exact: true }).click();

/** Waits until a dialog shows this text. @param {Page} page @param {string | RegExp} text */
export const dialogSays = (page, text) => page.getByRole('dialog').getByText(text).waitFor();

/** @param {Page} page @param {string} name @param {string} content */
export async function upload(page, name, content) {
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), page.getByRole('button', { name: 'Upload files' }).click()]);
  await chooser.setFiles({ name, mimeType: 'text/plain', buffer: Buffer.from(content) });
}
