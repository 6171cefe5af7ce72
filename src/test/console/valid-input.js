/** Names of buckets and keys that do not exist, and forms that must show what they save. */
import assert from 'node:assert/strict';
import { newBucket, open, openLoaded, server, visit } from './world.js';

/** @param {import('playwright-core').Page} page @param {string} name */
async function startUser(page, name) {
  await open(page, 'users');
  await page.getByRole('button', { name: 'New user' }).click();
  await page.getByLabel('Name', { exact: true }).fill(name);
  return page.getByLabel('Bucket', { exact: true });
}

visit('shows the bucket that a new user gets, also after another choice', async (page) => {
  const bucket = await newBucket();
  const field = await startUser(page, bucket);
  await field.fill(bucket);
  await page.getByRole('radio', { name: 'Read all buckets' }).check();
  await page.getByRole('radio', { name: 'Read one bucket' }).check();
  assert.equal(await field.inputValue(), bucket);
});

visit('creates no user for a bucket that does not exist', async (page) => {
  const bucket = await newBucket();
  const field = await startUser(page, bucket);
  for (const wrong of [`${bucket}-typo`, `${bucket}/2026`]) {
    await field.fill(wrong);
    await page.getByRole('button', { name: 'Create user' }).click();
    await page.getByRole('alert').getByText(`“${wrong}” does not exist`).waitFor();
  }
  assert.equal((await server.callAdmin(`users/${bucket}`)).status, 404);
});

visit('refuses a default encryption key that does not exist or is disabled', async (page) => {
  const name = await newBucket();
  await server.callAdmin(`encryption/keys/create?name=${name}`, { method: 'POST' });
  await server.callAdmin(`encryption/keys/disable?name=${name}`, { method: 'POST' });
  await openLoaded(page, `bucket/${name}`);
  const panel = page.getByRole('region', { name: 'Encryption' });
  await panel.getByRole('radio', { name: /named key/ }).check();
  for (const [key, reason] of [
    [`${name}-typo`, 'does not exist'],
    [name, 'is disabled'],
  ]) {
    await panel.getByLabel('Key name').fill(key);
    await panel.getByRole('button', { name: 'Save' }).click();
    await panel.getByRole('alert').getByText(reason).waitFor();
  }
  await server.s3('PUT', `${name}/still-works`, 'x');
});

visit('reports that an encryption key exists, and that an object’s key is disabled', async (page) => {
  const name = await newBucket();
  await server.callAdmin(`encryption/keys/create?name=${name}`, { method: 'POST' });
  const headers = { 'x-amz-server-side-encryption': 'aws:kms', 'x-amz-server-side-encryption-aws-kms-key-id': name };
  await server.s3('PUT', `${name}/secret.txt`, 'x', headers);
  await server.callAdmin(`encryption/keys/disable?name=${name}`, { method: 'POST' });
  await open(page, 'encryption');
  await page.getByRole('button', { name: 'New key' }).click();
  await page.getByRole('dialog').getByLabel('Name').fill(name);
  const [response] = await Promise.all([page.waitForResponse(/keys\/create/), page.getByRole('button', { name: 'Create key' }).click()]);
  assert.equal(response.status(), 409);
  await page.getByRole('alert').getByText('already exists').waitFor();
  await page.getByRole('button', { name: 'Cancel' }).click();

  await open(page, `object/${name}/secret.txt`);
  await page.getByRole('region', { name: 'Preview' }).getByText('is disabled').waitFor();
});

visit('shows no settings for a bucket that does not exist', async (page) => {
  const missing = (await newBucket()).slice(0, -1);
  await open(page, `bucket/${missing}`);
  await page
    .getByText(/does not exist/)
    .first()
    .waitFor();
  await page.locator('main .waits').first().waitFor({ state: 'detached' });
  assert.equal(await page.getByText('Current usage').count(), 0);
  assert.equal(await page.getByRole('button', { name: 'Delete the bucket' }).count(), 0);
});

visit('gives a new lifecycle rule a readable title', async (page) => {
  const bucket = await newBucket();
  await openLoaded(page, `bucket/${bucket}`);
  const panel = page.getByRole('region', { name: 'Lifecycle rules' });
  await panel.getByRole('button', { name: 'Add rule' }).click();
  await panel.getByLabel('Key prefix').fill('logs/');
  await panel.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('button', { name: 'Apply' }).click();
  await page.getByText('Lifecycle rules: saved').waitFor();
  assert.equal(await panel.locator('legend').textContent(), 'Rule 1');
});
