/** Tests how the console shows failures: of its own download, and of a data node whose process is killed. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { seededBytes } from './bytes.js';
import { Server } from './server.js';
import { open, visit, visitLong } from './world.js';

const MIB = 1024 * 1024;
const GOOD = 'Healthy, with warnings';

/** Returns the number of chunks that the overview reports as missing copies. @param {import('playwright-core').Page} page */
async function lacking(page) {
  const description = await page.getByText(/too few copies/).textContent();
  return Number(/(\d+) chunks?/.exec(description ?? '')?.[1]);
}

visit('asks for a reload if a script could not be downloaded', async (page) => {
  await page.route('**/routes.js', (route) => route.abort(), { times: 1 });
  await open(page, 'buckets');
  const advice = page.getByText('If this message stays, reload the page.');
  assert.ok(await advice.evaluate((message) => message.getBoundingClientRect().bottom < innerHeight));
  assert.ok(await advice.isVisible());

  await page.reload();
  await page.getByRole('navigation', { name: 'Main' }).waitFor();
  assert.equal(await advice.count(), 0);
});

visit(
  'does not ask for a reload if JavaScript is disabled',
  async (page) => {
    await open(page, 'buckets');
    const advice = page.getByText('If this message stays, reload the page.');
    assert.equal(await advice.count(), 1);
    assert.equal(await advice.isVisible(), false);
  },
  { javaScriptEnabled: false },
);

visitLong('reports a killed data node within 15 seconds, and shows healing progress until it finishes', async (page) => {
  const server = await Server.start({ JAVA_TOOL_OPTIONS: '-Dflare.repair.rate=2MiB' });
  /** @type {Server | undefined} */
  let node;
  try {
    node = await Server.start({
      FLARE_CLUSTER_SECRET_FILE: join(server.directory, 'data', 'cluster-secret'),
      JAVA_TOOL_OPTIONS: '-Dflare.roles.0=data -Dflare.data.nodes=1',
    });
    await open(page, 'nodes', server);
    await page.getByRole('button', { name: 'Add node' }).click();
    await page.getByLabel('Address').fill(node.data);
    await page.getByRole('dialog').getByRole('button', { name: 'Add node' }).click();
    const row = page.getByRole('row', { name: /^Node 4/ });
    await row.getByText('Healthy').waitFor();
    await fetch(`${server.admin}/admin/settings?copies=2`, { method: 'POST' });
    await server.s3('PUT', 'kept');
    for (let n = 0; n < 60; n++) {
      await server.s3('PUT', `kept/${n}`, new Uint8Array(seededBytes(2 * MIB)));
    }
    await open(page, '', server);
    // A single API node always causes a warning.
    await page.getByText(GOOD).waitFor({ timeout: 60_000 });

    node.process.kill('SIGKILL');
    await page.getByText('Data node 4 is not accepting writes').waitFor({ timeout: 15_000 });
    await page.getByRole('link', { name: 'Nodes' }).click();
    await row.getByRole('button', { name: 'More for node 4' }).click();
    await page.getByRole('button', { name: 'Mark as lost…' }).click();
    await page.getByRole('button', { name: 'Mark node as lost' }).click();
    await row.getByText('Lost').waitFor();
    await page.getByRole('link', { name: 'Overview' }).click();
    const first = await lacking(page);
    for (let left = first; left >= first; left = await lacking(page)) {
      await page.waitForTimeout(1000);
    }
    await page.getByText(GOOD).waitFor({ timeout: 120_000 });
  } finally {
    await node?.stop();
    await server.stop();
  }
});
