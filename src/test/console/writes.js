/** Tests that creating, moving and editing change only what the user chose. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { dialogSays, head, read, rowAction, setVersioning, submit, upload } from './store.js';
import { choose, newBucket, open, openLoaded, server, visit } from './world.js';

/** @param {import('./world.js').Page} page @param {string} name */
async function createBucket(page, name) {
  await open(page, 'buckets');
  await page.getByRole('button', { name: 'New bucket' }).click();
  await page.getByRole('dialog').getByRole('textbox').fill(name);
  await submit(page, 'Create bucket');
}

visit('rejects a bucket name that contains a key', async (page) => {
  const path = `${await newBucket()}/report.txt`;
  await server.s3('PUT', path, 'content');
  await createBucket(page, path);
  await dialogSays(page, /Invalid bucket name/);
  assert.equal(await read(path), 'content');
});

visit('does not create a bucket that exists', async (page) => {
  const bucket = await newBucket();
  await createBucket(page, bucket);
  await dialogSays(page, /already exists/);
  assert.doesNotMatch(await read(`${bucket}?versioning`), /Enabled/);
});

visit('does not create a folder that clients would resolve to another path', async (page) => {
  const bucket = await newBucket();
  await open(page, `browse/${bucket}`);
  await rowAction(page, 'this folder', 'New folder');
  await page.getByRole('dialog').getByLabel('Name').fill('a/..');
  await submit(page, 'Create');
  await dialogSays(page, /cannot be “\.” or “\.\.”/);
  assert.doesNotMatch(await read(bucket), /<Key>/);
});

visit('tells a bucket that never had versioning from a suspended one', async (page) => {
  const bucket = await newBucket();
  await openLoaded(page, `bucket/${bucket}`);
  const panel = page.getByRole('region', { name: 'Versioning' });
  assert.doesNotMatch(await panel.innerText(), /suspended/i);
  await setVersioning(bucket, 'Suspended');
  await page.reload();
  await panel.getByRole('radio', { name: /Suspended/, checked: true }).waitFor();
});

visit('moves an object into a folder, and never overwrites a name', async (page) => {
  const bucket = await newBucket();
  await Promise.all(['mv.txt', 'taken', 'full/'].map((key) => server.s3('PUT', `${bucket}/${key}`, key)));
  await open(page, `browse/${bucket}`);
  await rowAction(page, 'mv.txt', 'Rename or move');
  await page.getByLabel('New path').fill('dir/');
  await submit(page, 'Move');
  await page.getByRole('link', { name: 'dir', exact: true }).waitFor();
  assert.equal(await read(`${bucket}/dir/mv.txt`), 'mv.txt');

  await rowAction(page, 'this folder', 'New folder');
  await page.getByRole('dialog').getByLabel('Name').fill('full');
  await submit(page, 'Create');
  await dialogSays(page, '“full/” already exists');
  assert.equal(await read(`${bucket}/full/`), 'full/');
});

visit('reports an existing target and a changed source of a move', async (page) => {
  const bucket = await newBucket();
  await Promise.all(['a', 'taken'].map((key) => server.s3('PUT', `${bucket}/${key}`, key)));
  await open(page, `browse/${bucket}`);
  await rowAction(page, 'a', 'Rename or move');
  await page.getByLabel('New path').fill('taken');
  await submit(page, 'Move');
  await dialogSays(page, '“taken” already exists');
  await server.s3('PUT', `${bucket}/a`, 'changed');
  await page.getByLabel('New path').fill('free');
  await submit(page, 'Move');
  await dialogSays(page, 'Someone else has changed');
  assert.equal(await read(`${bucket}/a`), 'changed');
});

visit('keeps the ACL and the other headers of an object that is edited and moved', async (page) => {
  const bucket = `acl-${await newBucket()}`;
  await server.s3('PUT', bucket, undefined, { 'x-amz-object-ownership': 'ObjectWriter' });
  await server.s3('PUT', `${bucket}?versioning`, '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>');
  const headers = { 'x-amz-acl': 'public-read', 'Cache-Control': 'max-age=60', 'x-amz-website-redirect-location': '/b' };
  await server.s3('PUT', `${bucket}/a`, 'x', headers);
  const grants = async (/** @type {string} */ key) => (await read(`${bucket}/${key}?acl`)).match(/<Grant>.*?<\/Grant>/g)?.sort();
  const acl = await grants('a');
  assert.equal(acl?.length, 2);
  await open(page, `object/${bucket}/a`);
  await page.getByRole('button', { name: 'Edit' }).click();
  await page.getByRole('dialog').getByLabel('Type').fill('text/markdown');
  await submit(page, 'Save');
  await page.getByRole('region', { name: 'About this object' }).getByText('text/markdown').waitFor();
  assert.deepEqual(await grants('a'), acl);

  await rowAction(page, 'this object', 'Rename or move');
  await page.getByLabel('New path').fill('moved');
  await submit(page, 'Move');
  await page.getByRole('heading', { name: 'moved', exact: true }).waitFor();
  assert.deepEqual(await grants('moved'), acl);
  const moved = await head(`${bucket}/moved`);
  assert.deepEqual([moved.get('cache-control'), moved.get('x-amz-website-redirect-location')], ['max-age=60', '/b']);
});

visit('does not save tags over those that another client has set', async (page) => {
  const path = `${await newBucket()}/a`;
  await server.s3('PUT', path, 'x', { 'x-amz-tagging': 'team=red' });
  await open(page, `object/${path}`);
  await page.getByRole('button', { name: 'Edit' }).click();
  await page.getByLabel('Value of tag 1').fill('blue');
  await server.s3('PUT', path, 'x', { 'x-amz-tagging': 'team=red&theirs=yes' });
  await submit(page, 'Save');
  await dialogSays(page, 'Someone else has changed');
  assert.match(await read(`${path}?tagging`), /theirs/);
});

visit('stores an upload without the Cache-Control header of the browser', async (page) => {
  const bucket = await newBucket();
  await open(page, `browse/${bucket}`);
  await upload(page, 'a', 'x');
  await page.getByText('1 file uploaded').waitFor();
  assert.equal((await head(`${bucket}/a`)).get('cache-control'), null);
});

const directory = mkdtempSync(join(tmpdir(), 'flare-writes-'));
after(() => rmSync(directory, { recursive: true, force: true }));
/** A file that is just large enough for a multipart upload. */
const LARGE = join(directory, 'big');
writeFileSync(LARGE, Buffer.alloc(16 * 1024 * 1024 + 1));

/** @param {import('./world.js').Page} page @param {string} bucket */
async function openUploads(page, bucket) {
  // The console aborts uploads in the background, so the check must wait for requests that it may still send.
  await page.waitForTimeout(1000);
  return (await read(`${bucket}?uploads`)).match(/<Upload>/g)?.length ?? 0;
}

visit('leaves the multipart upload of another client alone when a file is skipped', async (page) => {
  const bucket = await newBucket();
  await server.s3('PUT', `${bucket}/big`, 'x');
  await server.s3('POST', `${bucket}/big?uploads`);
  await open(page, `browse/${bucket}`);
  await choose(page, 'Upload files', LARGE);
  await page.getByRole('button', { name: 'Skip big' }).click();
  assert.equal(await openUploads(page, bucket), 1);
});

visit('aborts its multipart upload if the server refuses it', async (page) => {
  const bucket = await newBucket();
  const quota = await server.callAdmin(`buckets/quota?bucket=${bucket}&max-bytes=1000&max-objects=none`, { method: 'POST' });
  assert.ok(quota.ok, await quota.text());
  await open(page, `browse/${bucket}`);
  await choose(page, 'Upload files', LARGE);
  await page.getByRole('button', { name: 'Try again big' }).waitFor();
  assert.equal(await openUploads(page, bucket), 0);
});

visit('keeps metadata that is named like a standard header, or is not ASCII', async (page) => {
  const path = `${await newBucket()}/a`;
  const headers = { 'x-amz-meta-content-encoding': 'gzip', 'x-amz-meta-expires': 'never', 'x-amz-meta-x-amz-meta-twice': 'yes' };
  const disposition = Buffer.from('attachment; filename="Grüße.txt"').toString('latin1');
  await server.s3('PUT', path, 'x', { ...headers, 'content-disposition': disposition, 'x-amz-meta-raw': disposition });
  const stored = async () => [...(await head(path))].filter(([name]) => /meta|encoding|expires|disposition/.test(name));
  const before = await stored();
  await open(page, `object/${path}`);
  await page.getByRole('button', { name: 'Edit' }).click();
  await page.getByRole('dialog').getByLabel('Type').fill('text/markdown');
  await submit(page, 'Save');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  assert.deepEqual(await stored(), before);
  await page.getByText('Grüße.txt').first().waitFor();
});

visit('saves behind a proxy that changes the ETags of compressed responses', async (page) => {
  const bucket = await newBucket({ versions: true });
  await server.s3('PUT', `${bucket}/a`, 'x');
  await page.route(/\/s3\/[^?]+(\/a|\?versioning)$/, async (route) => {
    const method = route.request().method();
    if (!['GET', 'HEAD'].includes(method)) {
      return route.fallback();
    }
    const response = await fetch(`${server.objects}/${route.request().url().split('/s3/')[1]}`, { method });
    const headers = Object.fromEntries(response.headers);
    await route.fulfill({ body: await response.text(), headers: { ...headers, etag: `W/${headers.etag.slice(0, -1)}-gzip"` } });
  });
  await open(page, `object/${bucket}/a`);
  await rowAction(page, 'this object', 'Rename or move');
  await page.getByLabel('New path').fill('moved');
  await submit(page, 'Move');
  await page.getByRole('heading', { name: 'moved', exact: true }).waitFor();
  await openLoaded(page, `bucket/${bucket}`);
  const panel = page.getByRole('region', { name: 'Versioning' });
  await panel.getByRole('radio', { name: /^Suspended/ }).check();
  await panel.getByRole('button', { name: 'Save' }).click();
  await page.getByText('Versioning: saved').waitFor();
});

visit('sends no request for a name that the browser would resolve to another address', async (page) => {
  await open(page, 'groups');
  await page.getByRole('button', { name: 'New group' }).click();
  await page.getByRole('dialog').getByLabel('Name').fill('..');
  await submit(page, 'Create group');
  await dialogSays(page, 'cannot be used in a browser');
});
