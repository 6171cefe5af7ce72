/** Tests that a destructive action announces what it destroys, and destroys nothing else. */
import assert from 'node:assert/strict';
import { dialogSays, read, rowAction, setVersioning, submit, upload, versionAction, versionsOf } from './store.js';
import { newBucket, open, server, visit } from './world.js';

/** Creates a suspended bucket in which "a" has the version "kept" and the newer null version "fragile". */
async function suspendedBucket() {
  const bucket = await newBucket({ versions: true });
  await server.s3('PUT', `${bucket}/a`, 'kept');
  await setVersioning(bucket, 'Suspended');
  await server.s3('PUT', `${bucket}/a`, 'fragile');
  return bucket;
}

visit('warns that a deletion destroys an object that was written while versioning was suspended', async (page) => {
  await open(page, `browse/${await suspendedBucket()}`);
  await rowAction(page, 'a', 'Delete');
  await dialogSays(page, 'This destroys 1 live object (7 B). It can’t be undone.');
  assert.doesNotMatch(await page.getByRole('dialog').innerText(), /can be restored/);
});

visit('asks before the restore of a version destroys the current one', async (page) => {
  const bucket = await suspendedBucket();
  await open(page, `object/${bucket}/a`);
  await versionAction(page, 1, 'Restore');
  await dialogSays(page, 'This destroys 1 live object (7 B).');
  assert.equal(await read(`${bucket}/a`), 'fragile');
  await submit(page, 'Continue');
  await page.getByText(/was restored/).waitFor();
  assert.equal(await read(`${bucket}/a`), 'kept');
});

visit('asks before an upload destroys the null version of a deleted object', async (page) => {
  const bucket = await newBucket();
  await server.s3('PUT', `${bucket}/a`, 'hidden');
  await setVersioning(bucket, 'Enabled');
  await server.s3('DELETE', `${bucket}/a`);
  await setVersioning(bucket, 'Suspended');
  await open(page, `browse/${bucket}`);
  await upload(page, 'a', 'new');
  await page.getByText('destroys 1 older version (6 B).').waitFor();
  assert.equal(await read(`${bucket}/a?versionId=null`), 'hidden');
});

visit('purges only deleted objects from the view of deleted objects', async (page) => {
  const bucket = await newBucket({ versions: true });
  for (const key of ['dir/live', 'dir/live', 'dir/gone', 'gone']) {
    await server.s3('PUT', `${bucket}/${key}`, 'x');
  }
  await Promise.all(['dir/gone', 'gone'].map((key) => server.s3('DELETE', `${bucket}/${key}`)));
  await open(page, `browse/${bucket}?deleted=yes`);
  await page.getByLabel('Select gone').waitFor();
  await page.getByLabel('Select all on this page').check();
  await page.getByRole('button', { name: 'Delete', exact: true }).click();
  await dialogSays(page, 'This destroys 2 older versions (2 B).');
  await submit(page, 'Delete 4 versions');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  assert.deepEqual(
    (await versionsOf(bucket)).map(({ key }) => key),
    ['dir/live', 'dir/live'],
  );
});

visit('keeps the objects that were written after a deletion was announced, and names the history', async (page) => {
  const bucket = await newBucket();
  await server.callAdmin(`history/enable?bucket=${bucket}&keep=7d`, { method: 'POST' });
  await Promise.all(['dir/a', 'dir/b'].map((key) => server.s3('PUT', `${bucket}/${key}`, 'old')));
  await open(page, `browse/${bucket}`);
  await rowAction(page, 'dir', 'Delete');
  await dialogSays(page, /This destroys 2 live objects \(6 B\)\. .*history.* 7 days/);
  await Promise.all(['dir/b', 'dir/c'].map((key) => server.s3('PUT', `${bucket}/${key}`, 'new')));
  await submit(page, 'Delete 2 objects');
  await dialogSays(page, /1 object could not be deleted\. b: Someone else has changed/);
  assert.deepEqual(
    (await versionsOf(bucket)).map(({ key }) => key),
    ['dir/b', 'dir/c'],
  );
});

visit('deletes nothing if versioning was suspended after the announcement', async (page) => {
  const bucket = await newBucket();
  await server.s3('PUT', `${bucket}/a`, 'only copy');
  await setVersioning(bucket, 'Enabled');
  await open(page, `browse/${bucket}`);
  await rowAction(page, 'a', 'Delete');
  await dialogSays(page, /can be restored/);
  await setVersioning(bucket, 'Suspended');
  await submit(page, 'Delete 1 object');
  await dialogSays(page, 'This destroys 1 live object');
  assert.equal(await read(`${bucket}/a`), 'only copy');
});

visit('keeps an upload that has replaced the delete marker to be removed', async (page) => {
  const bucket = await suspendedBucket();
  await server.s3('DELETE', `${bucket}/a`);
  await open(page, `object/${bucket}/a`);
  await versionAction(page, 0, 'Remove delete marker');
  await server.s3('PUT', `${bucket}/a`, 'new');
  await submit(page, 'Remove');
  await dialogSays(page, 'Someone else has changed');
  assert.equal(await read(`${bucket}/a`), 'new');
});

visit('says that deleting a bucket aborts its incomplete uploads', async (page) => {
  const bucket = await newBucket();
  await server.s3('POST', `${bucket}/big?uploads`);
  await open(page, `bucket/${bucket}`);
  await page.getByRole('button', { name: 'Delete the bucket' }).press('Enter');
  await dialogSays(page, '1 incomplete upload');
});

visit('previews a restore from history again if the bucket has changed', async (page) => {
  const bucket = await newBucket();
  await server.callAdmin(`history/enable?bucket=${bucket}&keep=7d`, { method: 'POST' });
  await server.s3('PUT', `${bucket}/a`, 'old');
  await server.s3('DELETE', `${bucket}/a`);
  await open(page, `history/${bucket}`);
  await page.getByRole('button', { name: /^Restore to before.* deleted/ }).click();
  await dialogSays(page, '1 deleted object comes back.');
  await server.s3('PUT', `${bucket}/a`, 'new');
  await submit(page, 'Restore');
  await dialogSays(page, '1 changed object is reverted.');
  assert.equal(await read(`${bucket}/a`), 'new');
});

visit('does not purge an object that was restored after the announcement', async (page) => {
  const bucket = await newBucket({ versions: true });
  await server.s3('PUT', `${bucket}/a`, 'only copy');
  await server.s3('DELETE', `${bucket}/a`);
  await open(page, `browse/${bucket}?deleted=yes`);
  await page.getByLabel('Select a', { exact: true }).check();
  await page.getByRole('button', { name: 'Delete', exact: true }).click();
  await dialogSays(page, 'This destroys 1 older version');
  await server.s3('DELETE', `${bucket}/a?versionId=${(await versionsOf(bucket))[0].id}`);
  await submit(page, 'Delete 2 versions');
  await dialogSays(page, 'nothing was deleted');
  assert.equal(await read(`${bucket}/a`), 'only copy');
});

visit('asks again if the older version to delete has become the live object', async (page) => {
  const bucket = await newBucket({ versions: true });
  await server.s3('PUT', `${bucket}/a`, 'first');
  await server.s3('PUT', `${bucket}/a`, 'second');
  await open(page, `object/${bucket}/a`);
  await versionAction(page, 1, 'Delete version');
  await dialogSays(page, 'This destroys 1 older version');
  await server.s3('DELETE', `${bucket}/a?versionId=${(await versionsOf(bucket))[0].id}`);
  await submit(page, 'Delete version');
  await dialogSays(page, 'This destroys 1 live object');
  assert.equal(await read(`${bucket}/a`), 'first');
  await submit(page, 'Delete version');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  assert.deepEqual(await versionsOf(bucket), []);
});

visit('judges a loss by the versions if the user may not read the state of versioning', async (page) => {
  const bucket = await newBucket();
  await server.s3('PUT', `${bucket}/gone`, 'hidden');
  await setVersioning(bucket, 'Enabled');
  await server.s3('DELETE', `${bucket}/gone`);
  await server.s3('PUT', `${bucket}/a`, 'x');
  await setVersioning(bucket, 'Suspended');
  await page.route(/\?versioning$/, (route) => route.fulfill({ status: 403 }));
  await open(page, `browse/${bucket}`);
  await rowAction(page, 'a', 'Copy');
  await page.getByLabel('New path').fill('gone');
  await submit(page, 'Copy');
  await dialogSays(page, 'This may destroy 1 older version (6 B).');
  await page.reload();
  await rowAction(page, 'a', 'Delete');
  await dialogSays(page, '1 object can be restored');
});
