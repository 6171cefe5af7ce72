/** Tests the history of buckets: restores, forks, and the recovery of deleted buckets. */
import assert from 'node:assert/strict';
import { assertFitsAndIsAccessible } from './accessibility.js';
import { newBucket, open, server, visit, visitLong } from './world.js';

const FOLDER = 'trip & <b>+%/';

/** @param {string} bucket @param {string} name */
const path = (bucket, name) => `${bucket}/${encodeURIComponent(FOLDER)}${name}`;

/** @param {string} object */
const read = async (object) => String(await server.s3('GET', object));

/** Uploads three objects, two of them in the folder, and deletes them. @param {string} bucket */
async function fillAndEmpty(bucket) {
  const objects = [path(bucket, 'a'), path(bucket, 'day/b'), `${bucket}/other`];
  await Promise.all(objects.map((object) => server.s3('PUT', object, 'original')));
  await Promise.all(objects.map((object) => server.s3('DELETE', object)));
}

async function bucketWithHistory() {
  const bucket = await newBucket();
  const response = await fetch(`${server.admin}/admin/history/enable?bucket=${bucket}&keep=7d`, { method: 'POST' });
  assert.ok(response.ok, await response.text());
  return bucket;
}

/** Submits the dialog. @param {import('./world.js').Page} page @param {string} name */
const submit = (page, name) => page.getByRole('dialog').getByRole('button', { name, exact: true }).click();

visit('enables history, and restores a deleted folder from it', async (page) => {
  const bucket = await newBucket();
  await open(page, `history/${bucket}`);
  await page.getByRole('button', { name: 'Enable history' }).click();
  await submit(page, 'Enable');
  await page.getByText('No changes found').waitFor();
  await fillAndEmpty(bucket);

  await open(page, `browse/${path(bucket, '')}`);
  await page.getByRole('link', { name: 'History', exact: true }).click();
  await page.getByRole('button', { name: 'Restore to before 2 objects deleted' }).click();
  await page.getByRole('rowheader', { name: `${FOLDER}day/b` }).waitFor();
  await submit(page, 'Restore');
  await page.getByRole('link', { name: 'Show objects' }).click();
  await page.getByRole('link', { name: 'day' }).waitFor();
  assert.equal(await read(path(bucket, 'a')), 'original');
  assert.equal(await read(path(bucket, 'day/b')), 'original');
  await assert.rejects(read(`${bucket}/other`));
});

visit('opens the history after a page load, and restores only the keys of the chosen change', async (page) => {
  const bucket = await bucketWithHistory();
  await Promise.all(['a/1', 'a/2', 'other'].map((key) => server.s3('PUT', `${bucket}/${key}`, 'original')));
  await Promise.all(['a/1', 'a/2'].map((key) => server.s3('DELETE', `${bucket}/${key}`)));
  await server.s3('PUT', `${bucket}/other`, 'newer');
  await open(page, `browse/${bucket}`);
  await page.reload();
  const link = page.getByRole('link', { name: 'History', exact: true });
  const [first] = await Promise.all([page.waitForRequest(/admin\/history/), link.click()]);
  assert.equal(new URL(first.url()).searchParams.get('bucket'), bucket);
  await page.getByRole('button', { name: 'Restore to before 2 objects deleted' }).click();
  await page.getByText('2 deleted objects come back. 16').waitFor();
  await submit(page, 'Include all other objects');
  await page.getByText('1 changed object is reverted').waitFor();
});

visit('undoes the changes of one user, and skips a key that someone else changed later', async (page) => {
  const bucket = await bucketWithHistory();
  // A server without credentials treats every signed request as root's.
  const asRoot = (/** @type {string} */ key, /** @type {string} */ text) =>
    server.s3('PUT', `${bucket}/${key}`, text, { Authorization: 'AWS root:signature' });
  await Promise.all(['a', 'b', 'status'].map((key) => asRoot(key, 'original')));
  await Promise.all(['a', 'b'].map((key) => server.s3('PUT', `${bucket}/${key}`, 'spam')));
  await Promise.all(['b', 'status'].map((key) => asRoot(key, 'newer')));
  await open(page, `history/${bucket}`);
  await page.getByRole('link', { name: 'anonymous' }).click();
  await page.getByRole('link', { name: 'root' }).first().waitFor({ state: 'detached' });
  await page.getByRole('button', { name: 'Restore to before 2 objects overwritten' }).click();
  await page.getByRole('row', { name: 'b Skip' }).waitFor();
  await assertFitsAndIsAccessible(page, 'the preview for one user');
  await submit(page, 'Restore');
  await page.getByText('Someone else (root) changed the key later').waitFor();
  await assertFitsAndIsAccessible(page, 'the history of one user');
  assert.deepEqual(await Promise.all(['a', 'b', 'status'].map((key) => read(`${bucket}/${key}`))), ['original', 'newer', 'newer']);
});

visitLong('deletes newer objects in a restore from history, and undoes the restore', async (page) => {
  const bucket = await bucketWithHistory();
  await fillAndEmpty(bucket);
  await server.s3('PUT', `${bucket}/newer`, 'newer');
  await open(page, `history/${bucket}`);
  await page.getByRole('button', { name: 'Restore to before 3 objects deleted' }).click();
  await page.getByText('1 newer object is kept').waitFor();
  await assertFitsAndIsAccessible(page, 'the preview');
  await page.getByLabel('Delete objects that were created later').check();
  await submit(page, 'Restore and delete 1 object');
  await page.getByRole('heading', { name: 'Restore Done' }).waitFor();
  await assert.rejects(read(`${bucket}/newer`));
  await assertFitsAndIsAccessible(page, 'the history');

  await page.getByRole('button', { name: 'Undo' }).click();
  await submit(page, 'Restore and delete 3 objects');
  await page.getByText('1 recovered, 3 deleted').waitFor();
  assert.equal(await read(`${bucket}/newer`), 'newer');
  await assert.rejects(read(`${bucket}/other`));
});

visitLong('forks and recovers a deleted bucket from its history', async (page) => {
  const bucket = await bucketWithHistory();
  await fillAndEmpty(bucket);
  await server.s3('DELETE', bucket);
  await open(page, 'buckets');
  await page.getByRole('link', { name: `Recover ${bucket}` }).click();
  const before = page.getByRole('button', { name: 'Restore to before 3 objects deleted' });
  await before.click();
  await submit(page, 'fork into a new bucket');
  await page.getByLabel('Name of the new bucket').fill(`fork-${bucket}`);
  await submit(page, 'Fork');
  await page.getByRole('link', { name: 'Show objects' }).waitFor();
  assert.equal(await read(`fork-${bucket}/other`), 'original');

  await before.click();
  await submit(page, 'Recover the bucket');
  await page.getByRole('heading', { name: 'Recovery Done' }).waitFor();
  assert.equal(await read(`${bucket}/other`), 'original');
});

visitLong(
  'extends history but cannot shorten it, and reads a typed time in the local zone',
  async (page) => {
    await open(page, `history/${await bucketWithHistory()}`);
    await page.getByRole('button', { name: 'Extend history' }).click();
    await page.getByLabel('Days to keep changes').fill('1');
    await submit(page, 'Extend');
    await page.getByRole('alert').waitFor();
    await page.getByLabel('Days to keep changes').fill('30');
    await submit(page, 'Extend');
    await page.getByText('30 days').waitFor();

    await page.getByLabel('Restore to a time (Asia/Tokyo)').fill('2020-01-31T14:05');
    const [preview] = await Promise.all([page.waitForRequest(/history\/preview/), page.getByRole('button', { name: 'Preview' }).click()]);
    assert.equal(new URL(preview.url()).searchParams.get('at'), '2020-01-31T05:05:00.000Z');
    await page.getByText('14:05:00 GMT+9').waitFor();
    await page.getByRole('alert').waitFor();
    assert.ok(await page.getByRole('button', { name: 'Restore', exact: true }).isDisabled());
  },
  { timezoneId: 'Asia/Tokyo' },
);
