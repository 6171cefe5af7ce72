/** The server's verdict on public access, compared with real anonymous requests. These tests use the server of users.js. */
import assert from 'node:assert/strict';
import { closed, logIn, makeBucket, ROOT } from './users.js';
import { open, openLoaded, visit } from './world.js';

/** @typedef {import('playwright-core').Page} Page */

/** @param {string} bucket */
const anonymousListing = async (bucket) => (await fetch(`${closed.objects}/${bucket}`)).status;

/** @param {Page} page @param {string} name */
const panelOf = (page, name) => page.getByRole('region', { name, exact: true });

/** @param {Page} page @param {string} name */
const save = (page, name) => panelOf(page, name).getByRole('button', { name: 'Save' }).click();

/** Creates a bucket with a public statement that the console did not write. @param {Page} page @param {string} bucket */
async function pastePublicPolicy(page, bucket) {
  await open(page, '', closed);
  await logIn(page, ROOT);
  await makeBucket(page, bucket);
  await openLoaded(page, `bucket/${bucket}`, closed);
  const Resource = [`arn:aws:s3:::${bucket}`, `arn:aws:s3:::${bucket}/*`];
  const Statement = [
    { Sid: 'ConsoleKeep', Effect: 'Deny', Principal: '*', Action: 's3:DeleteObject', Resource },
    { Sid: 'PublicRead', Effect: 'Allow', Principal: { AWS: '*' }, Action: ['s3:GetObject', 's3:ListBucket'], Resource },
  ];
  await page.getByLabel('Policy, as JSON').fill(JSON.stringify({ Version: '2012-10-17', Statement }));
  await save(page, 'Bucket policy');
  await panelOf(page, 'Permissions')
    .getByRole('radio', { name: /read and list/, checked: true })
    .waitFor();
  assert.equal(await anonymousListing(bucket), 200);
}

visit('shows a pasted policy as public, and makes the bucket private or says why it is not', async (page) => {
  await pastePublicPolicy(page, 'pasted');
  const panel = panelOf(page, 'Permissions');
  await panel.getByText('Statement 2 (PublicRead) of the bucket policy').waitFor();
  await panelOf(page, 'Object ownership').getByRole('radio').last().check();
  await save(page, 'Object ownership');
  await panel.getByText('An object with a public ACL').waitFor();
  await panelOf(page, 'Access control list').getByRole('radio', { name: 'Public: anyone can list objects' }).check();
  await save(page, 'Access control list');
  await panel.getByText('The access control list grants').waitFor();

  await panel.getByRole('radio', { name: /^Private/ }).check();
  await save(page, 'Permissions');
  await page.getByRole('dialog').getByText('PublicRead').waitFor();
  await page.getByRole('dialog').getByRole('button', { name: 'Remove' }).click();
  await page.getByText('saved, but the bucket is still public').waitFor();
  assert.equal(await panel.getByRole('radio', { name: /^Private/ }).isChecked(), false);
  assert.equal(await anonymousListing('pasted'), 200);

  await open(page, 'buckets', closed);
  await page.getByRole('row', { name: 'pasted' }).getByText('Public', { exact: true }).waitFor();
  await openLoaded(page, 'bucket/pasted', closed);
  assert.match(await page.getByLabel('Policy, as JSON').inputValue(), /ConsoleKeep/);
  await panelOf(page, 'Access control list')
    .getByRole('radio', { name: /^Private/ })
    .check();
  await save(page, 'Access control list');
  await panel.getByRole('radio', { name: /^Private/, checked: true }).waitFor();
  assert.equal(await anonymousListing('pasted'), 403);
});

visit('shows a bucket as private while its public policy is ignored', async (page) => {
  await pastePublicPolicy(page, 'ignored');
  await page.getByLabel('Ignore public access granted by bucket policies').check();
  await save(page, 'Block public access');
  const panel = panelOf(page, 'Permissions');
  await panel.getByRole('radio', { name: /^Private/, checked: true }).waitFor();
  await panel.getByText(/PublicRead.*is ignored/).waitFor();
  assert.equal(await anonymousListing('ignored'), 403);
});

visit('does not show a bucket as private if an address range needs no credentials', async (page) => {
  await pastePublicPolicy(page, 'ranged');
  const Condition = { IpAddress: { 'aws:SourceIp': '127.0.0.0/8' } };
  const Statement = [{ Effect: 'Allow', Principal: '*', Action: 's3:ListBucket', Resource: 'arn:aws:s3:::ranged', Condition }];
  await page.getByLabel('Policy, as JSON').fill(JSON.stringify({ Version: '2012-10-17', Statement }));
  await save(page, 'Bucket policy');
  const panel = panelOf(page, 'Permissions');
  await panel.getByText('(PublicRead)').waitFor({ state: 'detached' });
  assert.equal(await anonymousListing('ranged'), 200);
  assert.match(await panel.innerText(), /lets anyone list objects from certain IP addresses/);
  await open(page, 'buckets', closed);
  await page.getByRole('row', { name: 'ranged' }).getByText('Public', { exact: true }).waitFor();
});
