/** Tests that errors can be read in full, and that they name the cause and a next step in the console. */
import assert from 'node:assert/strict';
import { assertReadable, PHONE } from './readable.js';
import { dialogSays, read, rowAction, submit, upload } from './store.js';
import { newBucket, open, openLoaded, server, visit } from './world.js';

const MIB = 1024 * 1024;

visit(
  'explains an upload over the quota with readable sizes',
  async (page) => {
    const bucket = await newBucket();
    assert.ok((await server.callAdmin(`buckets/quota?bucket=${bucket}&max-bytes=${MIB}&max-objects=none`, { method: 'POST' })).ok);
    await open(page, `browse/${bucket}`);
    const [chooser] = await Promise.all([
      page.waitForEvent('filechooser'),
      page.getByRole('button', { name: 'Upload files' }).first().click(),
    ]);
    await chooser.setFiles({ name: 'large.bin', mimeType: 'application/octet-stream', buffer: Buffer.alloc(2 * MIB) });
    const message = page.getByRole('region', { name: 'Uploads' }).getByText(/quota/);
    await assertReadable(message, /quota of 1\.0 MiB.*2\.0 MiB.*Settings/);
  },
  PHONE,
);

visit(
  'offers the console’s own button when the server advises a command-line flag',
  async (page) => {
    await open(page, 'nodes');
    await page.getByRole('button', { name: 'More for node 1' }).click();
    await page.getByRole('button', { name: 'Mark as lost…' }).click();
    // A node without copies could really be marked as lost, which would disturb the other tests.
    const error = "Node 1 is responding. Run 'flare node drain 1' to move its copies, or use --force to treat them as lost";
    await page.route('**/admin/nodes/1/lost', (route) => route.fulfill({ status: 409, json: { error } }));
    await page.getByRole('button', { name: 'Mark node as lost' }).click();
    await assertReadable(page.getByRole('alert'), /Use “Drain” on the Nodes screen to move its copies, or use the “anyway” button/);
  },
  PHONE,
);

visit('names a metadata name that is not allowed', async (page) => {
  const bucket = await newBucket();
  await server.s3('PUT', `${bucket}/a.txt`, 'x');
  await open(page, `object/${bucket}/a.txt`);
  await page.getByRole('region', { name: 'About this object' }).getByRole('button', { name: 'Edit' }).click();
  await page.getByRole('button', { name: 'Add metadata' }).click();
  await page.getByLabel('Name of metadata 1').fill('my name');
  await page.getByRole('button', { name: 'Save' }).click();
  await assertReadable(page.getByRole('dialog').getByRole('alert'), /“my name”.*letters, digits/);
});

visit('explains invalid CORS rules, and accepts the output of the AWS CLI', async (page) => {
  await openLoaded(page, `bucket/${await newBucket()}`);
  const panel = page.getByRole('region', { name: 'CORS' });
  for (const [rules, expected] of /** @type {const} */ ([
    ['[null]', /JSON array of rules/],
    ['{"CORSRules": [{"ExposedHeaders": []}]}', /“ExposedHeaders”.*ExposeHeaders/],
    ['<CORSConfiguration/>', /as JSON, not as XML/],
    ['[{', /not valid JSON/],
  ])) {
    await panel.getByLabel('Rules, as JSON').fill(rules);
    await panel.getByRole('button', { name: 'Save' }).click();
    await panel.getByRole('alert').scrollIntoViewIfNeeded();
    await assertReadable(panel.getByRole('alert'), expected);
  }
});

visit('says how many objects a partial deletion has deleted, and counts the rest again', async (page) => {
  const bucket = await newBucket();
  await Promise.all(['a', 'dir/1', 'dir/2'].map((key) => server.s3('PUT', `${bucket}/${key}`, 'old')));
  await open(page, `browse/${bucket}`);
  await page.getByLabel('Select dir').waitFor();
  await page.getByLabel('Select all on this page').check();
  await page.getByRole('button', { name: 'Delete', exact: true }).click();
  await dialogSays(page, 'This destroys 3 live objects');
  await server.s3('PUT', `${bucket}/dir/1`, 'newer');
  await submit(page, 'Delete 3 objects');
  await dialogSays(page, '2 objects were deleted. 1 object could not be deleted.');
  await dialogSays(page, 'This destroys 1 live object (5 B).');
  assert.equal(await read(`${bucket}/dir/1`), 'newer');
});

visit(
  'names the bucket of a pending replacement, and the folder “/”',
  async (page) => {
    const bucket = await newBucket();
    await Promise.all(['a.txt', '/slash'].map((key) => server.s3('PUT', `${bucket}/${key}`, 'old')));
    await open(page, `browse/${bucket}`);
    await upload(page, 'a.txt', 'newer');
    const list = page.getByRole('region', { name: 'Uploads' });
    await assertReadable(list.getByText(/already exists/), /destroys 1 live object/);
    assert.deepEqual(
      [await list.getByText(`${bucket}/a.txt`).count(), await page.getByRole('link', { name: '/', exact: true }).count()],
      [1, 1],
    );
  },
  PHONE,
);

visit('says what is uncertain if the user may read neither versions nor tags', async (page) => {
  const bucket = await newBucket();
  await server.s3('PUT', `${bucket}/a`, 'x');
  await page.route(/\?(versioning|versions|tagging)\b/, (route) => route.fulfill({ status: 403 }));
  await open(page, `object/${bucket}/a`);
  await page.getByRole('button', { name: 'Edit' }).click();
  const editing = await page.getByRole('dialog').innerText();
  assert.match(editing, /ACL is reset/);
  await submit(page, 'Cancel');
  await rowAction(page, 'this object', 'Delete');
  await dialogSays(page, 'This may destroy');
  assert.match(editing + (await page.getByRole('dialog').innerText()), /If the object has tags, saving fails.*an older version/s);
});

visit('replaces the flags in the result of a target’s test', async (page) => {
  const name = await newBucket();
  const body = JSON.stringify({ kind: 'webhook', options: { url: `${server.objects}/${name}` }, buckets: [name] });
  assert.ok((await server.callAdmin(`targets/${name}`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body })).ok);
  const checks = [{ ok: false, message: 'The certificate is not trusted. Add --ca-file' }];
  await page.route(`**/targets/${name}/test`, (route) => route.fulfill({ json: { checks } }));
  await open(page, 'targets');
  await page.getByRole('region', { name }).getByRole('button', { name: 'Test' }).click();
  await assertReadable(page.getByRole('dialog').getByText(/not trusted/), /Use the field “Certificate authority”/);
  await server.callAdmin(`targets/${name}`, { method: 'DELETE' });
});

visit('does not take a proxy’s own page for the result of a copy or a deletion', async (page) => {
  const bucket = await newBucket({ versions: true });
  await server.s3('PUT', `${bucket}/a`, 'only copy');
  await page.route(/\/(moved|.*\?delete)$/, (route) =>
    route.request().method() === 'HEAD' ? route.fallback() : route.fulfill({ body: '<html>Please log in</html>' }),
  );
  const outcome = () => page.getByRole('alert').or(page.locator('body:not(:has(dialog))')).innerText();
  await open(page, `browse/${bucket}`);
  await rowAction(page, 'a', 'Rename or move');
  await page.getByLabel('New path').fill('moved');
  await submit(page, 'Move');
  assert.match(await outcome(), /^The response is not from Flare/);
  await submit(page, 'Cancel');
  await rowAction(page, 'a', 'Delete');
  await submit(page, 'Delete 1 object');
  assert.match(await outcome(), /^The response is not from Flare/);
});
