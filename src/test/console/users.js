/** Tests for login, users and access keys. They use a separate server with root credentials. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before } from 'node:test';
import { Server } from './server.js';
import { browser, choose, open, openLoaded, skip, visit, visitLong } from './world.js';

export const ROOT = { access: 'console-root', secret: 'console/root+secret=key' };

/** @type {Server} */
export let closed;
const directory = mkdtempSync(join(tmpdir(), 'flare-users-'));

before(async () => {
  closed = await Server.start({ FLARE_ROOT_ACCESS_KEY: ROOT.access, FLARE_ROOT_SECRET_KEY: ROOT.secret });
});
after(async () => {
  await closed?.stop();
  rmSync(directory, { recursive: true, force: true });
});

/** @param {import('playwright-core').Page} page @param {{ access: string, secret: string }} pair */
export async function logIn(page, { access, secret }) {
  await page.getByLabel('Access key').fill(access);
  await page.getByLabel('Secret key').fill(secret);
  await page.getByRole('button', { name: 'Log in' }).click();
}

/** @param {import('playwright-core').Page} page @param {string} name */
export async function makeBucket(page, name) {
  await page.getByRole('link', { name: 'Buckets', exact: true }).first().click();
  await page.getByRole('button', { name: 'New bucket' }).click();
  await page.getByLabel('Name').fill(name);
  await page.getByRole('button', { name: 'Create bucket' }).click();
  await page.getByText('This bucket is empty').waitFor();
}

/**
 * Creates a user with access to one bucket, and returns the dialog that shows the credentials.
 * @param {import('playwright-core').Page} page
 * @param {string} name
 * @param {string} bucket
 */
async function makeUser(page, name, bucket) {
  await page.getByRole('link', { name: 'Users' }).click();
  await page.getByRole('button', { name: 'New user' }).click();
  await page.getByLabel('Name', { exact: true }).fill(name);
  await page.getByLabel('Bucket', { exact: true }).fill(bucket);
  await page.getByRole('button', { name: 'Create user' }).click();
  return page.getByRole('dialog');
}

/** Runs a curl command from the console, and returns the response status. @param {string} command */
function status(command) {
  const script = command.trim().replace(/^curl /, 'curl -s -o /dev/null -w "%{http_code}" ');
  return execFileSync('sh', ['-c', script], { encoding: 'utf8' });
}

visit('rejects a wrong secret, and logs root in and out', async (page) => {
  await open(page, 'buckets', closed);
  await logIn(page, { access: ROOT.access, secret: 'wrong' });
  await page.getByRole('alert').getByText('Invalid or disabled credentials').waitFor();
  await logIn(page, ROOT);
  await page.getByRole('heading', { name: 'Buckets', exact: true }).waitFor();
  await page.reload();
  await page.getByRole('button', { name: /theme and account/ }).click();
  await page.getByRole('button', { name: 'Log out' }).click();
  await page.getByRole('heading', { name: 'Log in' }).waitFor();
});

visitLong('creates a user whose key gives access to one bucket until the user is disabled', async (page) => {
  const file = join(directory, 'file.txt');
  writeFileSync(file, 'x');
  await open(page, '', closed);
  await logIn(page, ROOT);
  await makeBucket(page, 'hers');
  await makeBucket(page, 'theirs');
  const dialog = await makeUser(page, 'ada', 'hers');
  const access = String(await dialog.getByRole('group', { name: 'Access key' }).textContent());
  const secret = String(await dialog.getByRole('group', { name: 'Secret key' }).textContent());
  await dialog.getByLabel('Set up a client').selectOption('curl');
  const shown = String(await dialog.getByRole('group', { name: 'Configuration' }).textContent()).replace('FILE', file);
  assert.ok(shown.includes(closed.objects), shown);
  assert.equal(status(shown), '200');
  assert.equal(status(shown.replace('/hers/', '/theirs/')), '403');
  await dialog.getByRole('button', { name: 'Close' }).click();
  await page.getByRole('heading', { name: 'ada' }).waitFor();
  assert.ok(!(await page.content()).includes(secret));

  // The user sees her own bucket and its contents, but nothing about the cluster.
  const context = await browser.newContext();
  const hers = await context.newPage();
  await open(hers, '', closed);
  await logIn(hers, { access, secret });
  await hers.getByRole('heading', { name: 'Buckets', exact: true }).waitFor();
  assert.equal(await hers.getByRole('link', { name: 'Nodes' }).count(), 0);
  await hers.getByRole('link', { name: 'hers', exact: true }).waitFor();
  assert.equal(await hers.getByRole('link', { name: 'theirs' }).count(), 0);
  await hers.getByRole('link', { name: 'hers', exact: true }).click();
  await hers.getByRole('link', { name: 'KEY', exact: true }).waitFor();
  await open(hers, 'browse/theirs', closed);
  await hers.locator('main .note.warn').waitFor();
  assert.equal(await hers.locator('.waits').count(), 0);

  await page.getByRole('button', { name: 'Disable' }).click();
  await page.getByText('This user is disabled').waitFor();
  assert.equal(status(shown), '403');
  await hers.reload();
  await hers.getByRole('heading', { name: 'Log in' }).waitFor();
  await context.close();
});

visit('lets a user who may not list buckets open one by its name', async (page) => {
  await open(page, '', closed);
  await logIn(page, ROOT);
  await makeBucket(page, 'unlisted');
  const Statement = [
    { Effect: 'Allow', Action: 's3:ListBucket', Resource: 'arn:aws:s3:::unlisted' },
    { Effect: 'Deny', Action: 's3:ListAllMyBuckets', Resource: '*' },
  ];
  const user = { access: 'cleo-key', secret: 'the secret key of cleo' };
  for (const [path, body] of [
    ['users/cleo', { accessKey: user.access, secretKey: user.secret }],
    ['users/cleo/policies/own', { Version: '2012-10-17', Statement }],
  ]) {
    const headers = { 'Content-Type': 'application/json' };
    const response = await closed.callAdmin(String(path), { method: 'PUT', headers, body: JSON.stringify(body) });
    assert.ok(response.ok, await response.text());
  }
  await page.context().clearCookies();
  await open(page, 'buckets', closed);
  await page.reload();
  await logIn(page, user);
  await page.getByRole('heading', { name: 'You don’t have permission to list buckets' }).waitFor();
  assert.equal(await page.locator('.waits').count(), 0);
  await page.getByLabel('Bucket name').fill(' Unlisted ');
  await page.getByRole('button', { name: 'Open' }).click();
  await page.getByText('This bucket is empty').waitFor();
});

visit('shows the warnings about a saved policy', async (page) => {
  await open(page, '', closed);
  await logIn(page, ROOT);
  await makeBucket(page, 'warned');
  await (await makeUser(page, 'dora', 'warned')).getByRole('button', { name: 'Close' }).click();
  const save = async (/** @type {string} */ Action) => {
    await page.getByRole('button', { name: /^Edit / }).click();
    const field = page.getByLabel('Policy, as JSON');
    await page.waitForFunction(() => document.querySelector('textarea')?.value);
    await field.fill(JSON.stringify({ Statement: { Effect: 'Allow', Action, Resource: '*' } }));
    await page.getByRole('button', { name: 'Save' }).click();
    await field.waitFor({ state: 'detached' });
  };
  const warning = page.getByText(/Flare has no action 's3:GetObjekt'/);
  await save('s3:GetObjekt');
  await warning.waitFor();
  await save('s3:GetObject');
  await warning.waitFor({ state: 'detached' });
});

/**
 * Writes the configuration files that the console showed, and returns the output of an AWS CLI listing.
 * @param {string} text
 * @param {string} bucket
 */
function listed(text, bucket) {
  const home = join(directory, 'aws');
  for (const [, name, content] of text.matchAll(/^# into ~\/(\S+)\n((?:(?!# ).*\n)*)/gm)) {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    writeFileSync(join(home, name), content);
  }
  const [, command] = /^# then: (.*)$/m.exec(text) ?? [];
  const { status, stdout, stderr } = spawnSync('sh', ['-c', command.replace(/s3:.*/, `s3://${bucket}`)], {
    env: { PATH: process.env.PATH, HOME: home, AWS_EC2_METADATA_DISABLED: 'true' },
    encoding: 'utf8',
  });
  return status === 0 ? stdout : stderr;
}

const withAws =
  spawnSync('sh', ['-c', 'command -v aws']).status === 0 ? visitLong : (/** @type {string} */ name) => skip(name, 'no aws on the PATH');

withAws('shows an AWS CLI configuration that lists only one bucket, until the user is disabled', async (page) => {
  await open(page, '', closed);
  await logIn(page, ROOT);
  await makeBucket(page, 'shop');
  const content = join(directory, 'prices.txt');
  writeFileSync(content, 'x');
  await choose(page, 'Upload files', content);
  await page.getByText('1 file uploaded').waitFor();
  await makeBucket(page, 'till');
  const dialog = await makeUser(page, 'eve', 'shop');
  await dialog.getByLabel('Set up a client').selectOption('aws');
  const shown = String(await dialog.getByRole('group', { name: 'Configuration' }).textContent());
  assert.match(listed(shown, 'shop'), / prices\.txt\n/);
  assert.match(listed(shown, 'till'), /AccessDenied/);
  await dialog.getByRole('button', { name: 'Close' }).click();
  await page.getByRole('button', { name: 'Disable' }).click();
  await page.getByText('This user is disabled').waitFor();
  assert.match(listed(shown, 'shop'), /AccessDenied|InvalidAccessKeyId/);
});

visit('makes a bucket public and private again, and shares an object through a link', async (page) => {
  await open(page, '', closed);
  await logIn(page, ROOT);
  await makeBucket(page, 'open');
  const content = join(directory, 'page.txt');
  writeFileSync(content, 'hello');
  await choose(page, 'Upload files', content);
  await page.getByText('1 file uploaded').waitFor();
  const address = `${closed.objects}/open/page.txt`;
  assert.equal((await fetch(address)).status, 403);

  await openLoaded(page, 'bucket/open', closed);
  const panel = page.getByRole('region', { name: 'Permissions' });
  await panel.getByRole('radio', { name: /anyone can read objects/ }).check();
  await panel.getByRole('button', { name: 'Save' }).click();
  await page.getByText('Permissions: saved.').waitFor();
  assert.equal(await (await fetch(address)).text(), 'hello');
  assert.equal((await fetch(`${closed.objects}/open`)).status, 403);

  await panel.getByRole('radio', { name: /^Private: credentials/ }).check();
  await panel.getByRole('button', { name: 'Save' }).click();
  await panel.getByRole('button', { name: 'Save' }).waitFor({ state: 'detached' });
  assert.equal((await fetch(address)).status, 403);

  await open(page, 'object/open/page.txt', closed);
  await page.getByRole('button', { name: 'Share' }).click();
  await page.getByRole('button', { name: 'Create link' }).click();
  const link = String(await page.getByRole('group', { name: 'Link' }).textContent());
  const other = await browser.newContext();
  assert.equal(await (await other.request.get(link)).text(), 'hello');
  assert.equal((await other.request.get(link.replace('page.txt', 'other.txt'))).status(), 403);
  await other.close();
});

visit('warns when a different user has logged in from another tab', async (page) => {
  await open(page, '', closed);
  await logIn(page, ROOT);
  await page.getByRole('link', { name: 'Users' }).click();
  await page.getByRole('button', { name: 'New user' }).click();
  await page.getByLabel('Name', { exact: true }).fill('bob');
  await page.getByRole('radio', { name: /Own buckets/ }).check();
  await page.getByRole('button', { name: 'Create user' }).click();
  const dialog = page.getByRole('dialog');
  const access = String(await dialog.getByRole('group', { name: 'Access key' }).textContent());
  const secret = String(await dialog.getByRole('group', { name: 'Secret key' }).textContent());
  await dialog.getByRole('button', { name: 'Close' }).click();
  await page.getByRole('button', { name: 'Disable' }).waitFor();

  const other = await page.context().newPage();
  // Shows the login form in this tab only. Clearing the cookie would also log out the first tab.
  await other.route('**/console/me', (route) => route.fulfill({ status: 401 }), { times: 1 });
  await open(other, '', closed);
  await logIn(other, { access, secret });
  await other.getByRole('heading', { name: 'Buckets', exact: true }).waitFor();
  await page.getByRole('button', { name: 'Disable' }).click();
  await page.getByText('Another user has logged in').first().waitFor();
});
