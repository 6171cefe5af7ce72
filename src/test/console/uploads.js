/** Tests for uploads: folders, unusual names, resuming after a reload, and existing keys. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { after } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { seededBytes } from './bytes.js';
import { choose, newBucket, open, saved, server, visit, visitLong } from './world.js';

const MIB = 1024 * 1024;
const directory = mkdtempSync(join(tmpdir(), 'flare-uploads-'));
after(() => rmSync(directory, { recursive: true, force: true }));

/** @param {string} name @param {string | Uint8Array} content */
function file(name, content) {
  const path = join(directory, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  return path;
}

/** @param {string} key */
const encoded = (key) => key.split('/').map(encodeURIComponent).join('/');

/** @param {Uint8Array} bytes */
const digest = (bytes) => createHash('sha256').update(bytes).digest('hex');

/**
 * Waits while the uploads make progress, and returns their summary. Only a stall times out, because the total time depends on the machine.
 * @param {import('playwright-core').Page} page
 */
async function finalSummary(page) {
  const heading = page.getByRole('region', { name: 'Uploads' }).getByRole('heading');
  const timeout = 120_000;
  let summary = await heading.innerText({ timeout });
  while (summary.startsWith('Uploading')) {
    summary = await heading.filter({ hasNotText: summary }).innerText({ timeout });
  }
  return summary;
}

/** @param {import('playwright-core').Page} page @param {number} count */
async function dropsFolder(page, count) {
  const bucket = await newBucket();
  const top = `dropped-${count}`;
  for (let n = 0; n < count; n++) {
    file(`${top}/${n % 7}/${n % 3 ? 'deep/' : ''}${n}.txt`, `file ${n}`);
  }
  await open(page, `browse/${bucket}`);
  await page.getByText('This bucket is empty').waitFor();
  const target = await page.getByRole('region', { name: 'Objects' }).boundingBox();
  assert.ok(target);
  // Dispatch the same events as a drop from the operating system.
  const devtools = await page.context().newCDPSession(page);
  const data = { items: [], files: [join(directory, top)], dragOperationsMask: 1 };
  for (const type of /** @type {const} */ (['dragEnter', 'dragOver', 'dragOver', 'drop'])) {
    await devtools.send('Input.dispatchDragEvent', { type, x: target.x + 50, y: target.y + 50, data });
  }
  assert.equal(await finalSummary(page), `${count.toLocaleString('en')} files uploaded`);
  const paths = readdirSync(join(directory, top), { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  assert.equal(paths.length, count);
  for (const entry of paths) {
    const path = join(entry.parentPath, entry.name);
    assert.deepEqual(await server.s3('GET', `${bucket}/${relative(directory, path)}`), readFileSync(path));
  }
}

visit('uploads a dropped folder of 200 files with its subfolders', (page) => dropsFolder(page, 200));
visitLong('uploads a dropped folder of 5,000 files with its subfolders', (page) => dropsFolder(page, 5000));

visit('updates and filters the listing while files are uploading', async (page) => {
  const bucket = await newBucket();
  await server.s3('PUT', `${bucket}/other.txt`, 'other');
  // Answer one upload every 100 ms, so that the uploads never pause and outlast the test.
  let turn = Promise.resolve();
  await page.route(/steady-\d+\.txt/, async (route) => {
    turn = turn.then(() => sleep(100));
    await turn;
    await route.fulfill({ status: 200 });
  });
  await open(page, `browse/${bucket}`);
  const objects = page.getByRole('region', { name: 'Objects' });
  const other = objects.getByRole('link', { name: 'other.txt', exact: true });
  await other.waitFor();
  const paths = Array.from({ length: 1000 }, (_, n) => file(`steady-${n}.txt`, 'content'));
  await choose(page, 'Upload files', paths);
  for (const name of ['new-1.txt', 'new-2.txt']) {
    await server.s3('PUT', `${bucket}/${name}`, name);
    await objects.getByRole('link', { name, exact: true }).waitFor();
  }
  await page.getByLabel('Find names that begin with').fill('new');
  await other.waitFor({ state: 'detached' });
  assert.match(await page.getByRole('region', { name: 'Uploads' }).getByRole('heading').innerText(), /^Uploading/);
  await page.unrouteAll({ behavior: 'ignoreErrors' });
});

visit('keeps the focus in a long listing when an upload reloads it', async (page) => {
  const bucket = await newBucket();
  for (let n = 100; n < 210; n++) {
    await server.s3('PUT', `${bucket}/${n}.txt`, 'content');
  }
  await open(page, `browse/${bucket}`);
  const objects = page.getByRole('region', { name: 'Objects' });
  const last = objects.getByRole('link', { name: '209.txt', exact: true });
  await page.route(/late\.txt/, async (route) => {
    await last.focus();
    await route.continue();
  });
  await choose(page, 'Upload files', file('late.txt', 'content'));
  await objects.getByRole('link', { name: 'late.txt', exact: true }).waitFor();
  assert.ok(await last.evaluate((element) => element === document.activeElement));
});

const NAMES = [
  'Bericht (endgültig) – Kopie.txt', // Windows writes accents as one character
  'Resume\u0301 Ame\u0301lie.txt', // macOS writes them as two
  'family 👩‍👩‍👧 & friends 🎉.txt',
  'a+b%20c;d=e&f#g?.txt',
  'trailing space .txt ',
  `${'ü'.repeat(100)}.txt`,
];

visit('preserves file names and content from all operating systems', async (page) => {
  const bucket = await newBucket();
  const paths = NAMES.map((name, index) => file(name, `content ${index}`));
  await open(page, `browse/${bucket}`);
  await choose(page, 'Upload files', paths);
  await page.getByText(`${NAMES.length} files uploaded`).waitFor();
  for (const [index, name] of NAMES.entries()) {
    assert.equal(String(await server.s3('GET', `${bucket}/${encoded(name)}`)), `content ${index}`, name);
    await page.getByRole('link', { name: name.trim(), exact: true }).click();
    const { path } = await saved(page, page.getByRole('link', { name: 'Download' }));
    assert.equal(readFileSync(path, 'utf8'), `content ${index}`);
    await page.goBack();
  }
});

visit('stores and opens a path of 1,024 bytes, and keys with dot or empty segments', async (page) => {
  const bucket = await newBucket();
  const top = 'é'.repeat(60);
  const folders = Array.from({ length: 8 }, () => top).join('/');
  const long = `${folders}/${'x'.repeat(1024 - Buffer.byteLength(folders) - 1)}`;
  assert.equal(Buffer.byteLength(long), 1024);
  for (const key of [long, 'a/../b', './c', 'd//e', '/f']) {
    await server.s3('PUT', `${bucket}/${encodeURIComponent(key)}`, key);
    await open(page, `object/${bucket}/${encoded(key)}`);
    await page.getByRole('region', { name: 'Preview' }).waitFor();
    const { path } = await saved(page, page.getByRole('link', { name: 'Download' }));
    assert.equal(readFileSync(path, 'utf8'), key);
  }
});

visit('asks before overwriting an object, and skips an identical file', async (page) => {
  const bucket = await newBucket();
  await server.s3('PUT', `${bucket}/a.txt`, 'theirs');
  await server.s3('PUT', `${bucket}/b.txt`, 'same');
  await page.clock.install();
  await open(page, `browse/${bucket}`);
  await choose(page, 'Upload files', [file('a.txt', 'mine'), file('b.txt', 'same')]);
  await page.getByRole('heading', { name: '1 of 2 files uploaded' }).waitFor();
  // The list stays while it needs a decision, and closes by itself afterwards.
  await page.clock.fastForward(60_000);
  assert.equal(String(await server.s3('GET', `${bucket}/a.txt`)), 'theirs');
  await page.getByRole('button', { name: 'Replace a.txt' }).click();
  await page.getByRole('heading', { name: '2 files uploaded', exact: true }).waitFor();
  assert.equal(String(await server.s3('GET', `${bucket}/a.txt`)), 'mine');
  await page.clock.fastForward(60_000);
  await page.getByRole('region', { name: 'Uploads' }).waitFor({ state: 'detached' });
});

/** @param {import('playwright-core').Page} page @param {number} mebibytes */
async function resumesUpload(page, mebibytes) {
  const bucket = await newBucket();
  const content = seededBytes(mebibytes * MIB);
  const path = file(`large-${mebibytes}.bin`, content);
  // The third part never arrives, as if the connection had failed.
  const third = (/** @type {URL} */ url) => url.searchParams.get('partNumber') === '3';
  await page.route(third, () => {});
  await open(page, `browse/${bucket}`);
  await choose(page, 'Upload files', path);
  const parts = Math.ceil(mebibytes / 16);
  for (let stored = 0; stored < parts - 1;) {
    await page.waitForTimeout(300);
    const uploads = await (await page.request.get(`${server.admin}/admin/uploads?bucket=${bucket}`)).json();
    stored = uploads.uploads[0]?.parts ?? 0;
  }
  page.once('dialog', (dialog) => dialog.accept());
  await page.reload();
  // Only after the reload: removing the route releases the request that it holds.
  await page.unroute(third);
  await page.getByText('1 upload interrupted').waitFor();
  /** @type {string[]} */
  const sent = [];
  page.on('request', (request) => {
    const number = new URL(request.url()).searchParams.get('partNumber');
    if (request.method() === 'PUT' && number) {
      sent.push(number);
    }
  });
  await page.getByLabel(`Choose large-${mebibytes}.bin again`).setInputFiles(path);
  await page.getByText('1 file uploaded').waitFor({ timeout: 120_000 });
  assert.deepEqual(sent, ['3']);
  assert.equal(digest(await server.s3('GET', `${bucket}/large-${mebibytes}.bin`)), digest(content));
}

visitLong('resumes 50 MiB after a reload, and sends only the missing part', (page) => resumesUpload(page, 50));
visitLong('resumes almost 2 GiB after a reload, and sends only the missing part', (page) => resumesUpload(page, 2047));
