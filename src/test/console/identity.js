/** Tests for named policies, groups, trust rules, keys with limits and the access check. They use the server of users.js. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { closed, logIn, makeBucket, ROOT } from './users.js';
import { browser, open, visit, visitLong } from './world.js';

/** @typedef {import('playwright-core').Page} Page */
/** @typedef {{ access: string, secret: string }} Credentials */

/** Creates a user through the admin API. @param {string} name @param {string[]} policies @returns {Promise<Credentials>} */
async function addUser(name, ...policies) {
  const user = { access: `${name}-key`, secret: `the secret key of ${name}` };
  const headers = { 'Content-Type': 'application/json' };
  const body = JSON.stringify({ accessKey: user.access, secretKey: user.secret });
  assert.ok((await closed.callAdmin(`users/${name}`, { method: 'PUT', headers, body })).ok);
  for (const policy of policies) {
    assert.ok((await closed.callAdmin(`users/${name}/attached-policies/${policy}`, { method: 'PUT' })).ok);
  }
  return user;
}

/** Returns the status of a signed S3 request. @param {Credentials} user @param {string} method @param {string} path */
function status({ access, secret }, method, path) {
  const signature = [
    '--aws-sigv4',
    'aws:amz:us-east-1:s3',
    '--user',
    `${access}:${secret}`,
    '-H',
    'x-amz-content-sha256: UNSIGNED-PAYLOAD',
  ];
  const request = ['-X', method, ...(method === 'PUT' ? ['-d', ''] : []), `${closed.objects}/${path}`];
  return Number(execFileSync('curl', ['-s', '-o', '/dev/null', '-w', '%{http_code}', ...signature, ...request]));
}

/** @param {Page | import('playwright-core').Locator} within @param {string} name */
const press = (within, name) => within.getByRole('button', { name, exact: true }).click();

/** Chooses a name in the open dialog and submits it. @param {Page} page @param {string} name @param {string} action */
async function choose(page, name, action) {
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('combobox').selectOption(name);
  await press(dialog, action);
  await page.getByRole('link', { name, exact: true }).waitFor();
}

/** @param {Page} page @param {string} action @param {string} resource @param {RegExp} answer */
async function check(page, action, resource, answer) {
  const card = page.getByRole('region', { name: 'Check access' });
  await card.getByLabel('Action').fill(action);
  await card.getByLabel('Resource').fill(resource);
  await press(card, 'Check');
  await card.getByText(answer).waitFor();
}

visit('gives a user a named policy through a group, and explains the decision', async (page) => {
  const gina = await addUser('gina');
  await open(page, '', closed);
  await logIn(page, ROOT);
  await makeBucket(page, 'reports');
  await page.getByRole('link', { name: 'Users' }).click();
  await page.getByRole('link', { name: 'Policies' }).click();
  await press(page, 'New policy');
  const Statement = [
    { Effect: 'Allow', Action: 's3:*', Resource: 'arn:aws:s3:::reports/*' },
    { Sid: '<b>Keep</b>', Effect: 'Deny', Action: 's3:DeleteObject', Resource: '*' },
  ];
  await page.getByLabel('Policy, as JSON').fill(JSON.stringify({ Version: '2012-10-17', Statement }));
  await page.getByLabel('Policy name').fill('readonly');
  await press(page, 'Create policy');
  await page.getByText('is built in and cannot be replaced').waitFor();
  await page.getByLabel('Policy name').fill('archive');
  await press(page, 'Create policy');
  await page.getByText('denies s3:DeleteObject, but not s3:DeleteObjectVersion').waitFor();
  await press(page.getByRole('dialog'), 'Close');
  await page.getByText('No user or group has this policy').waitFor();

  await open(page, 'groups', closed);
  await press(page, 'New group');
  await page.getByLabel('Name').fill('analysts');
  await press(page, 'Create group');
  await press(page, 'Attach policy');
  await choose(page, 'archive', 'Attach');
  assert.equal(status(gina, 'PUT', 'reports/a'), 403);
  await press(page, 'Add member');
  await choose(page, 'gina', 'Add');
  assert.equal(status(gina, 'PUT', 'reports/a'), 200);
  await press(page, 'Delete');
  await press(page, 'Delete group');
  await page
    .getByRole('alert')
    .getByText(/analysts/)
    .waitFor();
  await press(page, 'Cancel');

  await page.getByRole('link', { name: 'gina' }).click();
  await check(page, 's3:GetObject', 'reports/a', /Allowed by statement 1 of policy 'archive' of group 'analysts'/);
  await check(page, 's3:DeleteObject', 'reports/a', /Denied by statement 2 \(<b>Keep<\/b>\) of policy 'archive'/);
  await check(page, 's3:GetObjekt', 'reports/a', /Unknown action/);
  await press(page, 'Remove from analysts');
  await page.getByText('This user is in no group').waitFor();
  assert.equal(status(gina, 'GET', 'reports/a'), 403);
  await press(page, 'Attach policy');
  await choose(page, 'archive', 'Attach');
  assert.equal(status(gina, 'GET', 'reports/a'), 200);
});

visit('lets a user create a limited key, which cannot manage keys itself', async (page) => {
  const hugo = await addUser('hugo', 'owner');
  assert.equal(status(hugo, 'PUT', 'hugos'), 200);
  await open(page, '', closed);
  await logIn(page, hugo);
  await page.getByRole('link', { name: 'My keys' }).click();
  await press(page, 'New key');
  await page.getByLabel('Name').fill('nightly <i>report</i>');
  await page.getByLabel('Expires').selectOption('7d');
  await page.getByRole('radio', { name: /^Read only/ }).check();
  await press(page, 'Create key');
  const access = String(await page.getByRole('group', { name: 'Access key' }).textContent());
  const secret = String(await page.getByRole('group', { name: 'Secret key' }).textContent());
  await page.getByText('The key expires on').waitFor();
  await press(page, 'Close');
  await page.getByRole('row', { name: /nightly <i>report<\/i>.*Limited/ }).waitFor();
  assert.deepEqual([status({ access, secret }, 'GET', 'hugos'), status({ access, secret }, 'PUT', 'hugos/a')], [200, 403]);
  await press(page, `More for the key ${access}`);
  await press(page, 'Show limit');
  await page.getByRole('group', { name: 'Limit' }).getByText('s3:GetObject').waitFor();
  await press(page, 'Close');

  await page.context().clearCookies();
  await page.reload();
  await logIn(page, { access, secret });
  await page.getByText('cannot manage access keys').waitFor();
  assert.equal(await page.getByRole('link', { name: 'My keys' }).count(), 0);

  await page.context().clearCookies();
  await page.reload();
  await logIn(page, hugo);
  await press(page, `More for the key ${access}`);
  await press(page, 'Delete');
  await press(page, 'Delete key');
  await page.getByRole('row', { name: /nightly/ }).waitFor({ state: 'detached' });
  assert.equal(status({ access, secret }, 'GET', 'hugos'), 403);
});

visitLong('adds and removes a trust rule, and rejects one that matches every token', async (page) => {
  await addUser('backup');
  await open(page, 'user/backup', closed);
  await logIn(page, ROOT);
  await press(page, 'Add rule');
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Provider').fill('k8s');
  await dialog.getByLabel('Value of claim 1').fill('*');
  await press(dialog, 'Add rule');
  await dialog.getByRole('alert').waitFor();
  await dialog.getByLabel('Value of claim 1').fill('system:serviceaccount:db:postgres');
  await press(dialog, 'Add rule');
  await page.getByText('sub = system:serviceaccount:db:postgres').waitFor();
  await page.getByRole('button', { name: /^Remove the rule for k8s/ }).click();
  await press(page, 'Remove rule');
  await page.getByText('A trust rule lets').waitFor();
});

visitLong('edits a shared policy for a user with special characters in every name, and deletes it when it is unused', async (page) => {
  const [user, group, policy] = ['a+b@corp', 'r=d+ops', 'x@y+z'];
  const credentials = { access: 'ab+key', secret: 'the secret key of ab' };
  const document = (/** @type {string} */ Action) => JSON.stringify({ Statement: { Effect: 'Allow', Action, Resource: '*' } });
  await open(page, '', closed);
  await logIn(page, ROOT);
  await makeBucket(page, 'shared');
  await open(page, 'policies', closed);
  await press(page, 'New policy');
  await page.getByLabel('Policy name').fill(policy);
  await press(page, 'Create policy');
  await page.getByText('still contains the placeholder BUCKET').waitFor();
  await page.getByLabel('Policy, as JSON').fill('{"Statement": [,]}');
  await press(page, 'Create policy');
  await page.getByRole('alert').getByText('Invalid policy').waitFor();
  await page.getByLabel('Policy, as JSON').fill(document('s3:ListBucket'));
  await press(page, 'Create policy');
  await page.getByText('No user or group has this policy').waitFor();
  await open(page, 'groups', closed);
  await press(page, 'New group');
  await page.getByLabel('Name').fill(group);
  await press(page, 'Create group');
  await press(page, 'Attach policy');
  await choose(page, policy, 'Attach');

  await open(page, 'users', closed);
  await press(page, 'New user');
  await page.getByLabel('Name', { exact: true }).fill(user);
  await page.getByRole('radio', { name: /^No permissions yet/ }).check();
  await page.getByRole('checkbox', { name: /^Do not create an access key/ }).check();
  await press(page, 'Create user');
  await page.getByRole('heading', { name: 'No keys' }).waitFor();
  const body = JSON.stringify({ accessKey: credentials.access, secretKey: credentials.secret });
  const request = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body };
  assert.ok((await closed.callAdmin(`users/${user}/keys`, request)).ok);
  assert.equal(status(credentials, 'GET', 'shared'), 403);
  await press(page, 'Add to group');
  await choose(page, group, 'Add');
  assert.deepEqual([status(credentials, 'GET', 'shared'), status(credentials, 'PUT', 'shared/a')], [200, 403]);

  await page.getByRole('link', { name: group }).click();
  await page.getByRole('link', { name: policy }).click();
  await press(page, 'Edit');
  await page.getByLabel('Policy, as JSON').fill(document('s3:PutObject'));
  await press(page, 'Save');
  await page.getByRole('group', { name: 'Policy' }).getByText('s3:PutObject').waitFor();
  assert.deepEqual([status(credentials, 'GET', 'shared'), status(credentials, 'PUT', 'shared/a')], [403, 200]);
  await press(page, 'Delete');
  await press(page, 'Delete policy');
  await page.getByRole('dialog').getByRole('alert').waitFor();
  await press(page, 'Cancel');

  await page.getByRole('link', { name: group }).click();
  await press(page, `Detach ${policy}`);
  await page.getByText('This group has no policies').waitFor();
  assert.equal(status(credentials, 'PUT', 'shared/a'), 403);
  await press(page, `Remove ${user}`);
  await page.getByText('This group has no members').waitFor();
  await press(page, 'Delete');
  await press(page, 'Delete group');
  await page.getByText(`${group} deleted.`).waitFor();
  await open(page, `policy/${encodeURIComponent(policy)}`, closed);
  await press(page, 'Delete');
  await press(page, 'Delete policy');
  await page.getByText(`${policy} deleted.`).waitFor();
});

visitLong(
  'creates a key for one bucket that expires at a local time, and explains what its limit denies',
  async (page) => {
    const ida = await addUser('ida', 'readwrite');
    assert.deepEqual([status(ida, 'PUT', 'idas'), status(ida, 'PUT', 'others')], [200, 200]);
    await open(page, 'user/ida', closed);
    await logIn(page, ROOT);
    await press(page, 'New key');
    const dialog = page.getByRole('dialog');
    await dialog.getByRole('radio', { name: /^Custom policy/ }).check();
    await press(dialog, 'Create key');
    await dialog.getByText('still contains the placeholder BUCKET').waitFor();
    await dialog.getByLabel('Policy, as JSON').fill('');
    await press(dialog, 'Create key');
    await dialog.getByText('Invalid limit').waitFor();
    await dialog.getByRole('radio', { name: /^Read and write one bucket/ }).check();
    await dialog.getByLabel('Bucket', { exact: true }).fill('idas');
    await dialog.getByLabel('Expires').selectOption('date');
    await dialog.getByLabel('Local time').fill('2099-01-31T09:00');
    await press(dialog, 'Create key');
    const access = String(await page.getByRole('group', { name: 'Access key' }).textContent());
    const limited = { access, secret: String(await page.getByRole('group', { name: 'Secret key' }).textContent()) };
    await press(page, 'Close');
    const { key } = await (await closed.callAdmin(`users/ida/keys/${access}`)).json();
    assert.equal(key.expires, '2099-01-31T00:00:00Z');
    assert.deepEqual([status(limited, 'PUT', 'idas/a'), status(limited, 'PUT', 'others/a')], [200, 403]);

    await check(page, 's3:PutObject', 'others/a', /^Allowed by/);
    await page.getByLabel('With the key').selectOption(access);
    await check(page, 's3:PutObject', 'others/a', /^Denied.*limit/);
    await press(page, `More for the key ${access}`);
    await press(page.locator('[popover]'), 'Disable');
    await page.getByRole('row', { name: /Disabled/ }).waitFor();
    assert.equal(status(limited, 'PUT', 'idas/a'), 403);
  },
  { timezoneId: 'Asia/Tokyo' },
);

visitLong('removes an inline policy only after a confirmation, and ends a login', async (page) => {
  const jan = await addUser('jan');
  assert.ok((await closed.callAdmin('users/jan/policies/readonly', { method: 'PUT' })).ok);
  const context = await browser.newContext();
  const his = await context.newPage();
  await open(his, '', closed);
  await logIn(his, jan);
  await his.getByRole('heading', { name: 'Buckets', exact: true }).waitFor();

  await open(page, 'user/jan', closed);
  await logIn(page, ROOT);
  await press(page, 'Remove readonly');
  assert.equal(status(jan, 'GET', ''), 200);
  await press(page, 'Remove policy');
  await page.getByText('Applies only to this user').waitFor({ state: 'detached' });
  assert.equal(status(jan, 'GET', ''), 403);

  await press(page, 'End sessions');
  await press(page.getByRole('dialog'), 'End sessions');
  await page.getByText('The sessions have ended').waitFor();
  await his.reload();
  await his.getByRole('heading', { name: 'Log in' }).waitFor();
  await context.close();
});

visitLong('offers no changes to an administrator whose key expires', async (page) => {
  await addUser('kim', 'admin');
  assert.ok((await closed.callAdmin('users/kim/policies/readonly', { method: 'PUT' })).ok);
  const request = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{"expires": "1d"}' };
  const key = await (await closed.callAdmin('users/kim/keys', request)).json();
  await open(page, 'users', closed);
  await logIn(page, { access: key.accessKey, secret: key.secretKey });
  await page.getByText('you can only view this page').waitFor();

  const main = page.getByRole('main');
  for (const [screen, loaded, ...buttons] of [
    ['users', 'kim'],
    ['groups', 'Groups'],
    ['policies', 'own-keys'],
    ['nodes', 'Leader'],
    ['work', 'Checks', 'Run doctor'],
    ['user/kim', 'Canonical ID', 'Show', 'Add condition key', 'Check'],
  ]) {
    await open(page, screen, closed);
    await main.getByText(loaded, { exact: true }).first().waitFor();
    await main.locator('.waits').first().waitFor({ state: 'detached' });
    const labels = await main.getByRole('button').allTextContents();
    assert.deepEqual(
      labels.map((label) => label.trim()),
      buttons,
      screen,
    );
  }
  await press(page, 'Show readonly');
  assert.equal(await page.getByLabel('Policy, as JSON').isEditable(), false);
});
