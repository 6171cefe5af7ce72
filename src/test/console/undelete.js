/** Tests the bulk restore of deleted objects in versioned buckets. */
import assert from 'node:assert/strict';
import { setVersioning } from './store.js';
import { newBucket, open, server, visit } from './world.js';

visit('restores a deleted folder of a versioned bucket, and keeps every data version', async (page) => {
  const bucket = await newBucket({ versions: true });
  const odd = `trip/day 1/${encodeURIComponent('<b>&+%\u0001.txt')}`;
  const requests = {
    'trip/a': ['PUT', 'DELETE', 'PUT', 'DELETE', 'DELETE', 'DELETE'],
    [odd]: ['PUT', 'DELETE'],
    'trip/live': ['PUT', 'DELETE', 'PUT'],
    'trip/never': ['DELETE'],
    note: ['PUT', 'DELETE'],
    notes: ['PUT', 'DELETE'],
  };
  for (const [key, methods] of Object.entries(requests)) {
    for (const [step, method] of methods.entries()) {
      await server.s3(method, `${bucket}/${key}`, method === 'PUT' ? `step ${step}` : undefined);
    }
  }
  // Small pages separate the markers from their data versions.
  await page.route(/\?versions(?!.*delimiter)/, (route) => route.continue({ url: `${route.request().url()}&max-keys=2` }));
  await open(page, `browse/${bucket}?deleted=yes`);
  await page.getByLabel('Select trip').check();
  await page.getByLabel('Select note', { exact: true }).check();
  await page.getByRole('button', { name: 'Restore', exact: true }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Restore' }).click();
  await page.getByText('3 objects restored.').waitFor();
  await page.getByText('trip/never: It has no older version').waitFor();

  assert.equal(String(await server.s3('GET', `${bucket}/trip/a`)), 'step 2');
  assert.equal(String(await server.s3('GET', `${bucket}/${odd}`)), 'step 0');
  await assert.rejects(server.s3('GET', `${bucket}/notes`));
  const listing = String(await server.s3('GET', `${bucket}?versions`));
  assert.equal(listing.match(/<Version>/g)?.length, 7);
  assert.equal(listing.match(/<DeleteMarker>/g)?.length, 4);
});

visit('restores an object that was deleted while versioning is suspended', async (page) => {
  const bucket = await newBucket({ versions: true });
  await server.s3('PUT', `${bucket}/a`, 'kept');
  await setVersioning(bucket, 'Suspended');
  await server.s3('DELETE', `${bucket}/a`);
  await open(page, `browse/${bucket}?deleted=yes`);
  await page.getByRole('button', { name: 'Restore a', exact: true }).click();
  await page.getByText('a was restored.').waitFor();
  assert.equal(String(await server.s3('GET', `${bucket}/a`)), 'kept');
});
