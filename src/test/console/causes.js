/** Tests that the administration screens name the cause of a problem. They use the server of users.js. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { assertReadable, PHONE } from './readable.js';
import { closed, logIn, makeBucket, ROOT } from './users.js';
import { open, visit } from './world.js';

/** @param {string} path @param {unknown} [json] */
async function put(path, json = {}) {
  const request = { method: 'PUT', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(json) };
  assert.ok((await closed.callAdmin(path, request)).ok, path);
}

/** Creates a user and returns its credentials. @param {string} name */
async function addUser(name) {
  const user = { access: `${name}-key`, secret: `the secret key of ${name}` };
  await put(`users/${name}`, { accessKey: user.access, secretKey: user.secret });
  return user;
}

/** Lists the buckets with a signed request. @param {{ access: string, secret: string }} user */
function list({ access, secret }) {
  const signature = ['--aws-sigv4', 'aws:amz:us-east-1:s3', '--user', `${access}:${secret}`];
  return promisify(execFile)('curl', ['-s', ...signature, '-H', 'x-amz-content-sha256: UNSIGNED-PAYLOAD', `${closed.objects}/`]);
}

/**
 * Changes the server's responses to one admin request.
 * @param {import('./world.js').Page} page
 * @param {string} path
 * @param {(json: any) => unknown} change
 */
const alter = (page, path, change) =>
  page.route(`**/console/admin/${path}`, async (route) => {
    const response = await closed.callAdmin(path);
    await route.fulfill({ json: change(await response.json()) });
  });

visit('traces the rejected requests of a user, with the key and the reason', async (page) => {
  const user = await addUser('traced');
  await put('users/traced/disable');
  await open(page, 'trace', closed);
  await logIn(page, ROOT);
  const filtered = page.waitForResponse((response) => response.url().includes('user=traced'));
  await page.getByRole('searchbox', { name: 'User' }).fill('traced');
  await page.keyboard.press('Enter');
  await filtered;
  await list(user);
  await list({ ...user, secret: 'a wrong secret' });
  await assertReadable(page.getByRole('row', { name: /User traced is disabled/ }).getByText('traced-key'), /key traced-key of traced/);
  await assertReadable(page.getByRole('row', { name: /SignatureDoesNotMatch/ }).getByText('traced-key'), /key traced-key of traced/);
});

visit('refuses the user name root, and labels the root account in the trace', async (page) => {
  await open(page, 'users', closed);
  await logIn(page, ROOT);
  await page.getByRole('button', { name: 'New user' }).click();
  await page.getByLabel('Name', { exact: true }).fill('root');
  await page.getByRole('radio', { name: /Read all buckets/ }).check();
  await page.getByRole('button', { name: 'Create user' }).click();
  await assertReadable(page.getByRole('dialog').getByRole('alert'), /reserved for the root account/);
  await page.getByRole('button', { name: 'Cancel' }).click();

  await page.getByRole('link', { name: 'Trace', exact: true }).click();
  await page.getByText('Waiting for requests').or(page.getByText('Newest first')).waitFor();
  await list(ROOT);
  await page.getByRole('row').getByText('Root account').first().waitFor();
});

visit('does not revive a login when its disabled user is enabled again', async (page) => {
  const user = await addUser('returner');
  await open(page, 'buckets', closed);
  await logIn(page, user);
  await page.getByRole('navigation', { name: 'Main' }).waitFor();
  await put('users/returner/disable');
  await put('users/returner/enable');
  await page.reload();
  await page.getByRole('heading', { name: 'Log in' }).waitFor();
});

visit('says on the overview that healing is paused', async (page) => {
  const rebuild = { state: 'waiting', doneBytes: 0, totalBytes: 1 << 20, secondsLeft: null };
  await alter(page, 'status', (status) => ({ ...status, rebuild, counts: { ...status.counts, repairs: 7 } }));
  assert.ok((await closed.callAdmin('repair/pause', { method: 'POST' })).ok);
  try {
    await open(page, '', closed);
    await logIn(page, ROOT);
    await assertReadable(page.getByRole('region', { name: 'State' }).getByText(/Healing is paused/), /7 chunks/);
    await page
      .getByRole('region', { name: 'Rebuild' })
      .getByText(/paused/)
      .waitFor();
    await page.getByRole('link', { name: 'Healing is paused' }).click();
    await page.getByRole('region', { name: 'Healing' }).getByRole('button', { name: 'Resume' }).waitFor();
  } finally {
    await closed.callAdmin('repair/resume', { method: 'POST' });
  }
});

visit(
  'shows a node’s disk and problem, and the headings of a user, on a phone',
  async (page) => {
    const reason = 'data node 0e0c6e5a-7b8f-4a52-9c3e-5d1f2a6b7c8d at http://127.0.0.1:9000 does not respond';
    await alter(page, 'nodes', ([node]) => [{ ...node, directory: '/mnt/disk1', usable: false, reason }]);
    await addUser('mobile');
    await open(page, 'user/mobile', closed);
    await logIn(page, ROOT);
    for (const width of [412, 390, 375, 360]) {
      await page.setViewportSize({ ...PHONE.viewport, width });
      const heading = await page.getByRole('heading', { name: 'Permissions' }).boundingBox();
      assert.ok(heading && heading.height < 30, `At ${width} pixels, the heading is ${heading?.height} pixels high`);
    }

    await page.getByRole('link', { name: 'Nodes' }).click();
    await assertReadable(page.getByText('/mnt/disk1'));
    await assertReadable(page.getByText(/does not respond/));
  },
  PHONE,
);

visit('names a next step for a user who may list only one folder', async (page) => {
  const Condition = { StringLike: { 's3:prefix': 'own/*' } };
  const Statement = [{ Effect: 'Allow', Action: 's3:ListBucket', Resource: 'arn:aws:s3:::folders', Condition }];
  const put = (/** @type {string} */ path, /** @type {object} */ json) =>
    closed.callAdmin(path, { method: 'PUT', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(json) });
  const key = await (await put('users/prefixed', {})).json();
  assert.ok((await put('users/prefixed/policies/own', { Version: '2012-10-17', Statement })).ok);
  await open(page, '', closed);
  await logIn(page, ROOT);
  await makeBucket(page, 'folders');
  await page.context().clearCookies();
  await page.reload();
  await logIn(page, { access: key.accessKey, secret: key.secretKey });
  await page.getByRole('navigation', { name: 'Main' }).waitFor();
  await open(page, 'browse/folders', closed);
  assert.match(await page.getByText(/not authorized/).innerText(), /type its path.*ask an administrator/);
  await open(page, 'bucket/folders', closed);
  assert.match(await page.getByRole('region', { name: 'CORS' }).getByRole('alert').innerText(), /Ask an administrator/);
});
