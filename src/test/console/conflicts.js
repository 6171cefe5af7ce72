/** Changes that another client makes while a setting, a policy, a group or a target is open in the console. */
import assert from 'node:assert/strict';
import { holdWrites, newBucket, open, openLoaded, server, visit } from './world.js';

/** @typedef {import('playwright-core').Page | import('playwright-core').Locator} Scope */

const CONFLICT = /changed by someone else/;

/** @param {Scope} within @param {string} name */
const press = (within, name) => within.getByRole('button', { name, exact: true }).click();

/** @param {string} method @param {string} path @param {unknown} [json] */
async function admin(method, path, json) {
  const response = await server.callAdmin(path, { method, headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(json) });
  assert.ok(response.ok, `${method} ${path}: ${response.status}`);
  return response.text();
}

/** @param {string} Action */
const allowing = (Action) => ({ Version: '2012-10-17', Statement: [{ Effect: 'Allow', Action, Resource: '*' }] });

visit('keeps a lifecycle rule that another client has added, and the rule that was typed', async (page) => {
  const bucket = await newBucket();
  await openLoaded(page, `bucket/${bucket}`);
  const panel = page.getByRole('region', { name: 'Lifecycle rules' });
  await press(panel, 'Add rule');
  await panel.getByLabel('Key prefix').fill('mine/');
  const rule = '<ID>theirs</ID><Status>Enabled</Status><Filter><Prefix>t/</Prefix></Filter><Expiration><Days>5</Days></Expiration>';
  await server.s3('PUT', `${bucket}?lifecycle`, `<LifecycleConfiguration><Rule>${rule}</Rule></LifecycleConfiguration>`);

  // Saving another panel reloads this one, which must neither lose the input nor accept the other rule as seen.
  const versioning = page.getByRole('region', { name: 'Versioning' });
  await versioning.getByRole('radio', { name: /^Enabled/ }).check();
  await press(versioning, 'Save');
  await page.getByText('Versioning: saved').waitFor();
  await press(panel, 'Save');
  await press(page, 'Apply');
  await panel.getByRole('alert').getByText(CONFLICT).waitFor();
  assert.equal(await panel.getByLabel('Key prefix').inputValue(), 'mine/');
  assert.match(String(await server.s3('GET', `${bucket}?lifecycle`)), /theirs/);

  await press(panel, 'Discard');
  await panel.getByText('theirs').waitFor();
  await press(panel, 'Add rule');
  await panel.getByLabel('Key prefix').last().fill('mine/');
  await press(panel, 'Save');
  await press(page, 'Apply');
  await page.getByText('Lifecycle rules: saved').waitFor();
  assert.match(String(await server.s3('GET', `${bucket}?lifecycle`)), /theirs.*mine\//);
});

visit('shows a conflict in every other settings panel', async (page) => {
  const bucket = await newBucket({ versions: true });
  await openLoaded(page, `bucket/${bucket}`);
  const policy = { Statement: [{ Effect: 'Deny', Principal: '*', Action: 's3:DeleteObject', Resource: `arn:aws:s3:::${bucket}/*` }] };
  const theirs = {
    'object-lock': '<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>',
    encryption:
      '<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>aws:kms</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>',
    policy: JSON.stringify(policy),
    publicAccessBlock: '<PublicAccessBlockConfiguration><IgnorePublicAcls>true</IgnorePublicAcls></PublicAccessBlockConfiguration>',
    'flare-feed': '<ChangeFeedConfiguration><Retention>2d</Retention></ChangeFeedConfiguration>',
    tagging: '<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>',
    cors: '<CORSConfiguration><CORSRule><AllowedOrigin>*</AllowedOrigin><AllowedMethod>GET</AllowedMethod></CORSRule></CORSConfiguration>',
    ownershipControls: '<OwnershipControls><Rule><ObjectOwnership>BucketOwnerPreferred</ObjectOwnership></Rule></OwnershipControls>',
  };
  await Promise.all(Object.entries(theirs).map(([name, body]) => server.s3('PUT', `${bucket}?${name}`, body)));
  await server.s3('PUT', `${bucket}?acl`, undefined, { 'x-amz-acl': 'authenticated-read' });
  await admin('POST', `buckets/quota?bucket=${bucket}&max-objects=7`);
  await admin('PUT', `buckets/prefixes?bucket=${bucket}`, { prefixes: [{ prefix: 'theirs/' }] });
  const stored = () => Promise.all([admin('GET', `buckets/settings?bucket=${bucket}`), server.s3('GET', `${bucket}?acl`)]);
  const before = await stored();

  /** @type {Record<string, (panel: Scope) => Promise<unknown>>} */
  const edits = {
    'Object lock': (panel) => press(panel, 'Enable object lock'),
    Encryption: (panel) => panel.getByRole('radio').first().check(),
    Quota: (panel) => panel.getByLabel('Size').fill('1'),
    Prefixes: (panel) => press(panel, 'Add prefix').then(() => panel.getByRole('textbox').fill('ours/')),
    Permissions: (panel) => panel.getByRole('radio', { name: /anyone can read objects/ }).check(),
    'Block public access': (panel) => panel.getByRole('checkbox').first().check(),
    'Change feed': (panel) => panel.getByRole('textbox').fill('1d'),
    Tags: (panel) => press(panel, 'Add tag'),
    CORS: (panel) => press(panel, 'Insert an example'),
    'Bucket policy': (panel) => panel.getByRole('textbox').fill(' '),
    'Object ownership': (panel) => panel.getByRole('radio').last().check(),
    'Access control list': (panel) => panel.getByRole('radio').last().check(),
  };
  for (const [name, edit] of Object.entries(edits)) {
    const panel = page.getByRole('region', { name, exact: true });
    await edit(panel);
    await press(panel, 'Save');
    await panel.getByRole('alert').getByText(CONFLICT).waitFor();
  }
  assert.deepEqual(await stored(), before);
});

visit('neither creates a policy or a group over another, nor saves over a change', async (page) => {
  const name = await newBucket();
  const dialog = page.getByRole('dialog');
  await open(page, 'policies');
  await press(page, 'New policy');
  await dialog.getByLabel('Policy name').fill(name);
  await dialog.getByLabel('Policy, as JSON').fill(JSON.stringify(allowing('s3:*')));
  await admin('PUT', `policies/${name}`, allowing('s3:GetObject'));
  await press(dialog, 'Create policy');
  await dialog.getByText(`A policy named ${name} already exists`).waitFor();
  await press(dialog, 'Cancel');

  await open(page, `policy/${name}`);
  await press(page, 'Edit');
  const typed = JSON.stringify(allowing('s3:PutObject'));
  await dialog.getByLabel('Policy, as JSON').fill(typed);
  await admin('PUT', `policies/${name}`, allowing('s3:ListBucket'));
  await press(dialog, 'Save');
  await dialog.getByText(CONFLICT).waitFor();
  assert.equal(await dialog.getByLabel('Policy, as JSON').inputValue(), typed);
  await press(dialog, 'Cancel');
  await page.getByText('s3:ListBucket').waitFor();

  await open(page, 'groups');
  await press(page, 'New group');
  await dialog.getByLabel('Name').fill(name);
  await admin('PUT', `groups/${name}`);
  await press(dialog, 'Create group');
  await dialog.getByText(`A group named ${name} already exists`).waitFor();
});

visit('keeps a user, an inline policy and a target that another client has changed', async (page) => {
  const name = await newBucket();
  const dialog = page.getByRole('dialog');
  await admin('PUT', `users/${name}`, {});
  await admin('PUT', `users/${name}/policies/own`, allowing('s3:GetObject'));
  await open(page, `user/${name}`);
  await press(page, 'Edit own');
  await dialog.getByLabel('Policy, as JSON').fill(JSON.stringify(allowing('s3:*')));
  await admin('PUT', `users/${name}/policies/own`, allowing('s3:ListBucket'));
  await press(dialog, 'Save');
  await dialog.getByText(CONFLICT).waitFor();
  await press(dialog, 'Cancel');

  await press(page, 'Delete');
  await admin('POST', `users/${name}/keys`, {});
  await press(dialog, 'Delete user');
  await dialog.getByText(CONFLICT).waitFor();
  await press(dialog, 'Cancel');
  assert.match(await admin('GET', `users/${name}/policies/own`), /s3:ListBucket/);

  await admin('POST', `targets/${name}`, { kind: 'webhook', options: { url: `${server.objects}/${name}` }, buckets: [name] });
  await open(page, 'targets');
  await press(page.getByRole('region', { name }), 'Edit');
  await dialog.getByLabel('Allowed buckets').fill(`${name}, mine`);
  await admin('PATCH', `targets/${name}`, { buckets: [name, 'theirs'] });
  await press(dialog, 'Save');
  await dialog.getByText(CONFLICT).waitFor();
  assert.match(await admin('DELETE', `targets/${name}`), /theirs/);
});

visit('removes neither an inline policy nor a target that another client has changed', async (page) => {
  const name = await newBucket();
  const dialog = page.getByRole('dialog');
  await admin('PUT', `users/${name}`, {});
  await admin('PUT', `users/${name}/policies/own`, allowing('s3:GetObject'));
  await open(page, `user/${name}`);
  await press(page, 'Remove own');
  await dialog.waitFor();
  await admin('PUT', `users/${name}/policies/own`, allowing('s3:ListBucket'));
  await press(dialog, 'Remove policy');
  await dialog.getByText(CONFLICT).waitFor();
  await press(dialog, 'Cancel');
  assert.match(await admin('GET', `users/${name}/policies/own`), /s3:ListBucket/);

  await admin('POST', `targets/${name}`, { kind: 'webhook', options: { url: `${server.objects}/${name}` }, buckets: [name] });
  await open(page, 'targets');
  await press(page.getByRole('region', { name }), 'Remove…');
  await dialog.waitFor();
  await admin('PATCH', `targets/${name}`, { buckets: [name, 'theirs'] });
  await press(dialog, 'Remove');
  await dialog.getByText(CONFLICT).waitFor();
  assert.match(await admin('DELETE', `targets/${name}`), /theirs/);
});

visit('neither publishes nor deletes another bucket of the same name', async (page) => {
  const bucket = await newBucket();
  await openLoaded(page, `bucket/${bucket}`);
  const panel = page.getByRole('region', { name: 'Permissions' });
  const recreate = async () => {
    // The page tells the buckets apart by their creation dates, which S3 lists in whole seconds.
    await page.waitForTimeout(1100);
    await server.s3('DELETE', bucket);
    await server.s3('PUT', bucket);
  };
  await panel.getByRole('radio', { name: /anyone can read objects/ }).check();
  await recreate();
  await press(panel, 'Save');
  assert.match(await panel.getByRole('alert').or(page.locator('.toast')).innerText(), /deleted or replaced/);
  await assert.rejects(server.s3('GET', `${bucket}?policy`));

  await press(page, 'Delete the bucket');
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('textbox').fill(bucket);
  await recreate();
  await press(dialog, 'Delete bucket');
  await dialog.getByText('deleted or replaced').waitFor();
  await server.s3('HEAD', bucket);
});

visit('asks before it shortens the change feed, and disables the panel while it saves', async (page) => {
  const bucket = await newBucket();
  await server.s3('PUT', `${bucket}?flare-feed`, '<ChangeFeedConfiguration><Retention>2d</Retention></ChangeFeedConfiguration>');
  await openLoaded(page, `bucket/${bucket}`);
  const panel = page.getByRole('region', { name: 'Change feed' });
  const field = panel.getByRole('textbox');
  const release = await holdWrites(page);
  await field.fill('1h');
  await press(panel, 'Save');
  const saving = panel.getByRole('button', { name: 'Save', disabled: true });
  assert.match(await page.getByRole('dialog').or(saving).innerText(), /older than 1h are discarded/);
  await press(page, 'Continue');
  await saving.waitFor();
  assert.equal(await field.isDisabled(), true);
  release();
  await page.getByText('Change feed: saved').waitFor();
});
