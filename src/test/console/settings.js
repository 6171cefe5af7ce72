/** Buckets and their settings. */
import assert from 'node:assert/strict';
import { assertFitsAndIsAccessible } from './accessibility.js';
import { Server } from './server.js';
import { dialogSays, submit } from './store.js';
import { newBucket, open, openLoaded, server, visit, visitLong } from './world.js';

visit('creates a bucket using only the keyboard, and restores the focus', async (page) => {
  await open(page, 'buckets');
  const button = page.getByRole('button', { name: 'New bucket' });
  await button.focus();
  await page.keyboard.press('Enter');
  await page.keyboard.press('Escape');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  assert.ok(await button.evaluate((element) => element === document.activeElement));
  await page.keyboard.press('Enter');
  const name = `keyboard-${Date.now()}`;
  await page.keyboard.type(name);
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name }).waitFor();
  assert.match(String(await server.s3('GET', `${name}?versioning`)), /Enabled/);
});

visit('shows the server’s error message for an invalid policy', async (page) => {
  const bucket = await newBucket();
  await openLoaded(page, `bucket/${bucket}`);
  const panel = page.getByRole('region', { name: 'Policy' });
  await panel.getByLabel('Policy, as JSON').fill('{"Statement": [{"Effect": "Perhaps"}]}');
  await panel.getByRole('button', { name: 'Save' }).click();
  const response = await fetch(`${server.objects}/${bucket}?policy`, { method: 'PUT', body: '{"Statement": [{"Effect": "Perhaps"}]}' });
  const sentence = /<Message>(.*)<\/Message>/
    .exec(await response.text())?.[1]
    .replaceAll('&quot;', '"')
    .replaceAll('&apos;', "'");
  assert.match((await panel.getByRole('alert').textContent()) ?? '', new RegExp(String(sentence?.slice(1, 30)), 'i'));
});

visit('saves each setting, and shows it after a reload', async (page) => {
  const bucket = await newBucket();
  await openLoaded(page, `bucket/${bucket}`);
  const panel = (/** @type {string} */ name) => page.getByRole('region', { name });
  const save = async (/** @type {string} */ name) => {
    await panel(name).getByRole('button', { name: 'Save' }).click();
    await panel(name).getByRole('button', { name: 'Save' }).waitFor({ state: 'detached' });
  };
  await panel('Versioning')
    .getByRole('radio', { name: /^Enabled/ })
    .check();
  await save('Versioning');
  await panel('Tags').getByRole('button', { name: 'Add tag' }).click();
  await page.getByLabel('Name of tag 1').fill('team');
  await page.getByLabel('Value of tag 1').fill('<b>&"ü"</b>');
  await save('Tags');
  await panel('CORS').getByRole('button', { name: 'Insert an example' }).click();
  // Saving one panel reloads the others, which must keep their unsaved edits.
  await panel('Block public access')
    .getByRole('checkbox', { name: /Block new public bucket policies/ })
    .check();
  await save('CORS');
  await save('Block public access');

  await page.reload();
  assert.equal(await page.getByLabel('Value of tag 1').inputValue(), '<b>&"ü"</b>');
  assert.match(await panel('CORS').getByRole('textbox').inputValue(), /www\.example\.com/);
  assert.ok(await panel('Versioning').getByRole('radio').first().isChecked());
  assert.ok(await panel('Block public access').getByRole('checkbox').first().isChecked());
  // Block Public Access makes the server reject the policy, and the panel shows the error.
  await panel('Permissions')
    .getByRole('radio', { name: /anyone can read objects/ })
    .check();
  await panel('Permissions').getByRole('button', { name: 'Save' }).click();
  await panel('Permissions').getByRole('alert').waitFor();
});

visit('encrypts new objects when default encryption is enabled', async (page) => {
  const bucket = await newBucket();
  await openLoaded(page, `bucket/${bucket}`);
  const panel = page.getByRole('region', { name: 'Encryption' });
  const put = () =>
    fetch(`${server.objects}/${bucket}/x`, { method: 'PUT', body: 'x' }).then((response) =>
      response.headers.get('x-amz-server-side-encryption'),
    );
  const choose = async (/** @type {RegExp} */ name) => {
    await panel.getByRole('radio', { name }).check();
    await panel.getByRole('button', { name: 'Save' }).click();
    await panel.getByRole('button', { name: 'Save' }).waitFor({ state: 'detached' });
  };
  assert.equal(await put(), null);
  await choose(/Encrypt new objects/);
  assert.equal(await put(), 'AES256');
  await choose(/Only if the client/);
  assert.equal(await put(), null);
});

visit('manages a named encryption key, and keeps it when an object is renamed', async (page) => {
  const name = await newBucket();
  const url = `${server.objects}/${name}`;
  const header = 'x-amz-server-side-encryption-aws-kms-key-id';
  await open(page, 'encryption');
  await page.getByRole('button', { name: 'New key' }).click();
  await page.getByRole('dialog').getByLabel('Name').fill(name);
  await page.getByRole('button', { name: 'Create key' }).click();
  await page.getByRole('rowheader', { name }).waitFor();

  await openLoaded(page, `bucket/${name}`);
  const panel = page.getByRole('region', { name: 'Encryption' });
  await panel.getByRole('radio', { name: /named key/ }).check();
  await panel.getByLabel('Key name').fill(name);
  await panel.getByRole('button', { name: 'Save' }).click();
  await panel.getByRole('button', { name: 'Save' }).waitFor({ state: 'detached' });
  assert.equal((await fetch(`${url}/old`, { method: 'PUT', body: 'x' })).headers.get(header), name);
  await fetch(`${url}?encryption`, { method: 'DELETE' });
  await page.evaluate(async (bucket) => {
    const app = /** @type {HTMLScriptElement} */ (document.querySelector('script[type=module][src]'));
    const etag = (await fetch(`s3/${bucket}/old`)).headers.get('ETag');
    await (await import(new URL('writes.js', app.src).href)).moveObject(bucket, { key: 'old', etag }, 'new');
  }, name);

  await open(page, 'encryption');
  for (const [action, shown, status] of /** @type {const} */ ([
    ['Rotate', '2', 200],
    ['Disable', 'Disabled', 400],
    ['Enable', 'Enabled', 200],
  ])) {
    await page.getByRole('button', { name: `${action} ${name}` }).click();
    await page.getByRole('dialog').getByRole('button', { name: action }).click();
    await page.getByRole('row', { name }).getByRole('cell', { name: shown, exact: true }).waitFor();
    assert.equal((await fetch(`${url}/new`)).status, status);
  }
  await page.setViewportSize({ width: 360, height: 700 });
  await assertFitsAndIsAccessible(page, 'encryption');
});

visit('ignores a late response with a setting’s earlier value', async (page) => {
  await openLoaded(page, `bucket/${await newBucket()}`);
  const shown = await page.locator('flare-panel-versions').evaluate(async (/** @type {any} */ panel) => {
    /** @type {((result: object) => void)[]} */
    const respond = [];
    panel.read = () => new Promise((resolve) => respond.push(resolve));
    const loads = [panel.load(), panel.load()];
    respond[1]({ value: 'Enabled', etag: 'new' });
    respond[0]({ value: 'Suspended', etag: 'old' });
    await Promise.all(loads);
    return panel.value;
  });
  assert.equal(shown, 'Enabled');
});

visit('sets a bucket quota', async (page) => {
  const bucket = await newBucket();
  await openLoaded(page, `bucket/${bucket}`);
  const panel = page.getByRole('region', { name: 'Quota' });
  await panel.getByLabel('Size').fill('1');
  await panel.getByLabel('Unit').selectOption('MiB');
  await panel.getByRole('button', { name: 'Save' }).click();
  await panel.getByRole('button', { name: 'Save' }).waitFor({ state: 'detached' });
  const put = (/** @type {number} */ bytes) =>
    fetch(`${server.objects}/${bucket}/x`, { method: 'PUT', body: 'x'.repeat(bytes) }).then((response) => response.status);
  assert.equal(await put(2 ** 20 + 1), 403);
  assert.equal(await put(2 ** 20), 200);
  await page.reload();
  await panel.getByText('Current usage: 1.0 MiB').waitFor();
  assert.equal(await panel.getByLabel('Size').inputValue(), '1');
});

visit('declares a prefix with a quota, and shows the usage of its folders', async (page) => {
  const bucket = await newBucket();
  const put = (/** @type {string} */ key, /** @type {number} */ bytes) =>
    fetch(`${server.objects}/${bucket}/${key}`, { method: 'PUT', body: 'x'.repeat(bytes) }).then((response) => response.status);
  assert.equal(await put('teams/red/a', 2 ** 19), 200);
  await openLoaded(page, `bucket/${bucket}`);
  const panel = page.getByRole('region', { name: 'Prefixes' });
  const save = panel.getByRole('button', { name: 'Save' });
  await panel.getByRole('button', { name: 'Add prefix' }).click();
  await panel.getByRole('textbox').fill('teams/*');
  await panel.getByLabel('Size', { exact: true }).fill('1');
  await panel.getByLabel('Unit').selectOption('MiB');
  await save.click();
  await panel.getByRole('alert').getByText('must end with a slash').waitFor();
  await panel.getByRole('textbox').fill('teams/*/');
  await save.click();
  await panel.getByRole('row', { name: /teams\/red\/ 1 512.* KiB of 1.0 MiB/ }).waitFor();
  await assertFitsAndIsAccessible(page, 'prefixes');
  assert.equal(await put('teams/red/b', 2 ** 20), 403);
  await panel.getByRole('button', { name: 'Remove prefix 1' }).click();
  await save.click();
  await save.waitFor({ state: 'detached' });
  assert.equal(await put('teams/red/b', 2 ** 20), 200);
});

visit('edits lifecycle rules, and shows and preserves rules that it cannot edit', async (page) => {
  const bucket = await newBucket();
  const tagged =
    '<Rule><ID>by tag</ID><Status>Enabled</Status><Filter><Tag><Key>k</Key><Value>v</Value></Tag></Filter><Expiration><Days>5</Days></Expiration></Rule>';
  await server.s3('PUT', `${bucket}?lifecycle`, `<LifecycleConfiguration>${tagged}</LifecycleConfiguration>`);
  await openLoaded(page, `bucket/${bucket}`);
  const panel = page.getByRole('region', { name: 'Lifecycle rules' });
  await panel.getByText(/Tag Key\s*k\s*Tag Value\s*v.*Expiration Days\s*5/).waitFor();
  await panel.getByRole('button', { name: 'Add rule' }).click();
  await panel.getByLabel('Key prefix').fill('logs/');
  await panel.getByLabel('Delete objects').fill('');
  await panel.getByLabel('Delete older versions').fill('7');
  await panel.getByRole('button', { name: 'Save' }).click();
  await submit(page, 'Apply');
  await panel.getByRole('button', { name: 'Save' }).waitFor({ state: 'detached' });
  const kept = String(await server.s3('GET', `${bucket}?lifecycle`));
  assert.match(kept, /<Key>k<.*<Prefix>logs\/<.*<NoncurrentDays>7</);
  await page.reload();
  assert.equal(await panel.getByLabel('Delete older versions').inputValue(), '7');
  await openLoaded(page, 'work');
  const job = page.getByRole('region', { name: 'Lifecycle rules' });
  await job.getByRole('button', { name: 'Pause' }).click();
  await job.getByText('Paused', { exact: true }).waitFor();
  await job.getByRole('button', { name: 'Resume' }).click();
  await job.getByRole('button', { name: 'Pause' }).waitFor();
  await openLoaded(page, `bucket/${bucket}`);
  await panel.getByRole('button', { name: 'Remove rule 1' }).click();
  await panel.getByRole('button', { name: 'Remove rule 1' }).click();
  await panel.getByRole('button', { name: 'Save' }).click();
  await panel.getByRole('button', { name: 'Save' }).waitFor({ state: 'detached' });
  await assert.rejects(server.s3('GET', `${bucket}?lifecycle`));
});

visit('asks before it saves a new lifecycle rule for the whole bucket', async (page) => {
  const bucket = await newBucket();
  await openLoaded(page, `bucket/${bucket}`);
  const panel = page.getByRole('region', { name: 'Lifecycle rules' });
  const save = panel.getByRole('button', { name: 'Save' });
  const dialog = page.getByRole('dialog');
  await panel.getByRole('button', { name: 'Add rule' }).click();
  await save.click();
  await dialog.getByText('every object older than 30 days').waitFor();
  await dialog.getByRole('button', { name: 'Cancel' }).click();
  await dialog.waitFor({ state: 'detached' });
  await assert.rejects(server.s3('GET', `${bucket}?lifecycle`), /NoSuchLifecycleConfiguration/);

  await save.click();
  await submit(page, 'Apply');
  await save.waitFor({ state: 'detached' });
  assert.match(String(await server.s3('GET', `${bucket}?lifecycle`)), /<Days>30</);

  // The stored rule is not asked about again, unless it changes.
  await page.reload();
  await panel.getByRole('button', { name: 'Add rule' }).click();
  await panel.getByLabel('Key prefix').last().fill('logs/');
  await save.click();
  assert.doesNotMatch(await dialog.innerText(), /whole bucket/);
  await submit(page, 'Apply');
  await save.waitFor({ state: 'detached' });
  await page.reload();
  await panel.getByLabel('Delete objects').first().fill('1');
  await save.click();
  await dialog.getByText('every object older than 1 day.').waitFor();
});

visit('counts what a lifecycle rule with a prefix deletes, and warns of a space in the prefix', async (page) => {
  const bucket = await newBucket({ versions: true });
  for (const key of ['logs/a', 'logs/a', 'logs/b', 'other', 'other']) {
    await server.s3('PUT', `${bucket}/${key}`, 'x');
  }
  await page.clock.setFixedTime(Date.now() + 40 * 86_400_000);
  await openLoaded(page, `bucket/${bucket}`);
  const panel = page.getByRole('region', { name: 'Lifecycle rules' });
  await panel.getByRole('button', { name: 'Add rule' }).click();
  await panel.getByLabel('Key prefix').fill('logs/');
  await panel.getByLabel('Delete older versions').fill('7');
  await panel.getByRole('button', { name: 'Save' }).click();
  await dialogSays(page, /2 objects can be restored.*destroys 1 older version \(1 B\)\. It can’t be undone/);
  await submit(page, 'Cancel');

  await panel.getByLabel('Delete objects').fill('50');
  await panel.getByLabel('Delete older versions').fill('50');
  await panel.getByRole('button', { name: 'Save' }).click();
  await dialogSays(page, 'Nothing is that old yet');
  await submit(page, 'Cancel');
  await panel.getByLabel('Key prefix').fill('logs/ ');
  await panel.getByText('begins or ends with a space').waitFor();
});

visit('sets a default retention, which then prevents deletion', async (page) => {
  const bucket = await newBucket({ versions: true });
  await openLoaded(page, `bucket/${bucket}`);
  const panel = page.getByRole('region', { name: 'Object lock' });
  await panel.getByRole('button', { name: 'Enable object lock' }).click();
  await panel.getByRole('radio', { name: /^Compliance mode/ }).check();
  await panel.getByLabel('Retention period', { exact: true }).fill('2');
  await panel.getByRole('button', { name: 'Save' }).click();
  await panel.getByRole('button', { name: 'Save' }).waitFor({ state: 'detached' });
  assert.match(String(await server.s3('GET', `${bucket}?object-lock`)), /COMPLIANCE.*<Days>2</);
  await server.s3('PUT', `${bucket}/kept.txt`, 'x');
  await open(page, `browse/${bucket}`);
  await page.getByRole('button', { name: 'More for kept.txt' }).click();
  await page.getByRole('button', { name: 'Delete', exact: true }).click();
  await page.getByRole('radio', { name: /Delete all versions/ }).check();
  await page.getByRole('button', { name: 'Delete 1 version' }).click();
  await page
    .getByRole('alert')
    .getByText(/could not be deleted.*Object lock card/)
    .waitFor();
  assert.equal(String(await server.s3('GET', `${bucket}/kept.txt`)), 'x');
});

visit('deletes only an empty bucket, once its name is typed', async (page) => {
  const bucket = await newBucket();
  await server.s3('PUT', `${bucket}/x`, 'x');
  await openLoaded(page, `bucket/${bucket}`);
  await page.getByRole('button', { name: 'Delete the bucket' }).click();
  await page.getByRole('heading', { name: `${bucket} is not empty` }).waitFor();
  await page.getByRole('button', { name: 'Close' }).click();
  await page.getByRole('button', { name: 'Empty the bucket' }).click();
  await page.getByRole('button', { name: 'Delete 1 object' }).click();
  await page.getByText(`1 object deleted from ${bucket}.`).waitFor();
  await page.getByRole('button', { name: 'Delete the bucket' }).click();
  const last = page.getByRole('dialog').getByRole('button', { name: 'Delete bucket' });
  assert.ok(await last.isDisabled());
  await page.getByLabel('Type the bucket’s name to confirm').fill(bucket);
  await last.click();
  await page.getByRole('heading', { name: 'Buckets', exact: true }).waitFor();
  await assert.rejects(server.s3('HEAD', bucket));
});

visitLong('lists 5,000 buckets as the page scrolls', async (page) => {
  // On the shared server, these buckets would push those of later tests out of view.
  const own = await Server.start();
  try {
    const names = Array.from({ length: 5000 }, (_, index) => `many-${String(index).padStart(4, '0')}`);
    while (names.length > 0) {
      await Promise.all(names.splice(0, 64).map((name) => own.s3('PUT', name)));
    }
    await open(page, '', own);
    await page.getByRole('link', { name: 'Manage' }).waitFor();
    await page.getByRole('link', { name: 'Buckets', exact: true }).click();
    await page.getByRole('link', { name: 'many-0000' }).waitFor();
    assert.equal(await page.getByRole('link', { name: 'many-4999' }).count(), 0, 'distant rows are not rendered yet');
    await page.getByRole('link', { name: 'many-0190' }).scrollIntoViewIfNeeded();
    await page.getByRole('link', { name: 'many-0300' }).waitFor();
    await page.getByRole('searchbox').fill('many-4321');
    await page.getByRole('link', { name: 'many-4321' }).waitFor();
    assert.equal(await page.getByRole('row').count(), 2);
  } finally {
    await own.stop();
  }
});
