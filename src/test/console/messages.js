/** Tests that errors can be read in full, and that they name the cause and a next step in the console. */
import assert from 'node:assert/strict';
import { assertReadable, PHONE } from './readable.js';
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

visit('explains CORS rules that are not JSON objects', async (page) => {
  await openLoaded(page, `bucket/${await newBucket()}`);
  const panel = page.getByRole('region', { name: 'CORS' });
  for (const [rules, expected] of /** @type {const} */ ([
    ['[null]', /JSON array of rules/],
    ['[{', /not valid JSON/],
  ])) {
    await panel.getByLabel('Rules, as JSON').fill(rules);
    await panel.getByRole('button', { name: 'Save' }).click();
    await panel.getByRole('alert').scrollIntoViewIfNeeded();
    await assertReadable(panel.getByRole('alert'), expected);
  }
});
