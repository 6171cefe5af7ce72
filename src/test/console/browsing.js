/** Tests the view of deleted objects, the preview of encoded objects, and the reach of the pager. */
import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import { upload } from './store.js';
import { newBucket, open, server, visit } from './world.js';

/** Makes the server return listings in pages of this size. @param {import('./world.js').Page} page @param {number} size */
const limitPages = (page, size) =>
  page.route(/\?(versions|list-type)/, (route) => {
    const url = route.request().url().replace('&max-keys=1000', '');
    return route.continue({ url: `${url}&max-keys=${size}` });
  });

/** @param {string} bucket @param {number} count */
const fill = (bucket, count) => Promise.all(Array.from({ length: count }, (_, n) => server.s3('PUT', `${bucket}/live-${n}`, 'x')));

visit('finds a deleted object behind pages of live ones', async (page) => {
  const bucket = await newBucket({ versions: true });
  await fill(bucket, 8);
  await server.s3('DELETE', `${bucket}/live-7`);
  await limitPages(page, 2);
  await open(page, `browse/${bucket}?deleted=yes`);
  await page.getByRole('button', { name: 'Restore live-7' }).waitFor();
});

visit('stays in the view of deleted objects during a search', async (page) => {
  const bucket = await newBucket({ versions: true });
  await fill(bucket, 3);
  await Promise.all([1, 2].map((n) => server.s3('DELETE', `${bucket}/live-${n}`)));
  await open(page, `browse/${bucket}?deleted=yes`);
  await page.getByRole('button', { name: 'Restore live-1' }).waitFor();
  await page.getByRole('searchbox').fill('live-2');
  await page.getByRole('button', { name: 'Restore live-1' }).waitFor({ state: 'detached' });
  await page.getByRole('button', { name: 'Restore live-2' }).waitFor();
  assert.equal(await page.getByRole('button', { name: 'Restore all' }).count(), 0, 'it would restore objects that the search hides');
});

visit('previews a gzip-encoded object', async (page) => {
  const path = `${await newBucket()}/a.txt`;
  await server.s3('PUT', path, new Uint8Array(gzipSync('unpacked text')), { 'Content-Type': 'text/plain', 'Content-Encoding': 'gzip' });
  await open(page, `object/${path}`);
  await page.getByRole('region', { name: 'Preview' }).getByText('unpacked text').waitFor();
});

visit('keeps the pager within reach while the upload list is open', async (page) => {
  const bucket = await newBucket();
  await fill(bucket, 31);
  await limitPages(page, 30);
  await open(page, `browse/${bucket}`);
  await upload(page, 'live-0', 'other');
  await page.getByRole('button', { name: 'Skip live-0' }).waitFor();
  await page.getByRole('link', { name: 'Next page' }).click();
  await page.getByRole('link', { name: 'First page' }).waitFor();
});
