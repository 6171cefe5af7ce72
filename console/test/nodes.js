/** Nodes and background work, and where an object's bytes are. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { seededBytes } from './bytes.js';
import { Server } from './server.js';
import { newBucket, open, server, visit, visitLong } from './world.js';

const MIB = 1024 * 1024;

/** @param {string} path of the admin port */
async function order(path) {
  const response = await fetch(`${server.admin}/admin/${path}`, { method: 'POST' });
  assert.ok(response.ok, await response.text());
}

/** What is chosen for the cluster takes a moment to be followed. @param {string} bucket @param {string} key @param {number} count */
async function hasCopies(bucket, key, count) {
  for (let copies = 0; copies !== count; ) {
    const { pieces } = await (await fetch(`${server.admin}/admin/objects/locate?bucket=${bucket}&key=${key}`)).json();
    copies = pieces[0].copies.filter((/** @type {{ state: string }} */ copy) => copy.state === 'located').length;
    await new Promise((resolve) => setTimeout(resolve, 300));
  }
}

visit('tells where an object is, and that its copies are sound', async (page) => {
  const bucket = await newBucket();
  await server.s3('PUT', `${bucket}/x.bin`, new Uint8Array(seededBytes(2 * MIB)));
  await open(page, `object/${bucket}/x.bin`);
  const where = page.getByRole('region', { name: 'Where it is' });
  await where.getByRole('button', { name: 'Show' }).click();
  await where
    .getByText(/^Node [1-3]/)
    .first()
    .waitFor();
  await where.getByRole('button', { name: 'Check the copies' }).click();
  await where.getByText('Sound').first().waitFor();
});

visit('warns that one copy on one disk is not redundant, and shows the free space of that disk once', async (page) => {
  await open(page, '');
  await page.getByText('One copy on one disk: if this disk fails, the data is lost.').waitFor();
  assert.equal(await page.getByText('All is well').count(), 0);
  for (const address of ['', 'nodes']) {
    await open(page, address);
    await page.getByRole('heading', { name: address ? 'Nodes' : 'Overview', exact: true }).waitFor();
    await page.getByRole('row', { name: /^Node 3.*Same disk as node 1/ }).waitFor();
    assert.equal(await page.getByText('Same disk as node 1').count(), 2);
  }
  await page.getByRole('row', { name: /^Node 1.*\d chunks?\b.* free/ }).waitFor();
});

visitLong('finds and heals a flipped byte', async (page) => {
  await order('settings?copies=2');
  const bucket = await newBucket();
  const content = new Uint8Array(seededBytes(MIB));
  await server.s3('PUT', `${bucket}/precious.bin`, content);
  await hasCopies(bucket, 'precious.bin', 2);
  const files = readdirSync(join(server.directory, 'data'), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath ?? entry.path, entry.name));
  const part = Buffer.from(content.subarray(5000, 5100));
  const copy = files.find((path) => /data-|node|chunks/.test(path) && readFileSync(path).includes(part));
  assert.ok(copy, 'no file holds the bytes');
  const damaged = readFileSync(copy);
  damaged[damaged.indexOf(part) + 7] ^= 1;
  writeFileSync(copy, damaged);

  await open(page, 'work');
  const check = page.getByRole('region', { name: 'Scrub' });
  await check.getByRole('button', { name: 'Scrub now' }).click();
  await check.getByText('1 bad copy found and made anew').waitFor({ timeout: 90_000 });
  await open(page, `object/${bucket}/precious.bin`);
  const where = page.getByRole('region', { name: 'Where it is' });
  await where.getByRole('button', { name: 'Check the copies' }).click();
  await where.getByText('Sound').nth(1).waitFor();
  assert.equal(await where.getByText('Damaged').count(), 0);
});

/** What a time left, as it is shown, is in seconds. @param {string} shown */
function seconds(shown) {
  const [, amount, unit] = /about (\d+) (s|min)$/.exec(shown) ?? [];
  return Number(amount) * (unit === 'min' ? 60 : 1);
}

visitLong('refuses to remove a node that holds data, tells how long emptying it takes, and then removes it', async (page) => {
  const own = await Server.start({ JAVA_TOOL_OPTIONS: '-Dflare.repair.rate=2MiB' });
  try {
    await own.s3('PUT', 'full');
    const body = new Uint8Array(MIB);
    for (let n = 0; n < 240; n++) {
      await own.s3('PUT', `full/${n}`, body);
    }
    await open(page, 'nodes', own);
    const choose = async (/** @type {number} */ node, /** @type {string} */ what) => {
      await page.getByRole('button', { name: `More for node ${node}` }).click();
      await page.getByRole('button', { name: what }).click();
    };
    const row = page.getByRole('row', { name: /^Node 3/ });
    await row.getByText('MiB', { exact: false }).first().waitFor();
    await choose(3, 'Remove it');
    await page.getByRole('button', { name: 'Remove the node' }).click();
    await page.getByRole('dialog').getByRole('alert').getByText('copies').waitFor();
    await page.getByRole('button', { name: 'Cancel' }).click();
    // Who looks on for a while before is told no other time.
    await page.waitForTimeout(20_000);

    await choose(3, 'Empty it');
    await page.getByRole('button', { name: 'Empty the node' }).click();
    await row.getByText('Being emptied').waitFor();
    /** @type {{ at: number, copies: number, left: number }[]} */
    const told = [];
    for (let copies = -1; copies !== 0; ) {
      const node = (await (await fetch(`${own.admin}/admin/nodes`)).json())[2];
      copies = node.copies;
      const shown = await row
        .getByText(/ left/)
        .textContent({ timeout: 500 })
        .catch(() => '');
      told.push({ at: Date.now() / 1000, copies, left: seconds(shown ?? '') });
      await page.waitForTimeout(500);
    }
    const end = Number(told.at(-1)?.at);
    for (const part of [0.6, 0.4]) {
      const { at, left } = told.find((each) => each.copies <= part * told[0].copies) ?? told[0];
      const truth = end - at;
      assert.ok(Math.abs(left - truth) <= truth / 3, `${left} s were told with ${part} of the copies left, and it took ${truth} s`);
    }
    await row.getByText('Empty', { exact: true }).waitFor();
    await choose(3, 'Remove it');
    await page.getByRole('button', { name: 'Remove the node' }).click();
    await row.waitFor({ state: 'detached' });

    // The last but one may go, the last one only if somebody insists.
    await choose(2, 'Empty it');
    await page.getByRole('button', { name: 'Empty the node' }).click();
    await choose(1, 'Empty it');
    await page.getByRole('button', { name: 'Empty the node' }).click();
    await page.getByRole('dialog').getByRole('alert').getByText('stops all writes').waitFor();
    await page.getByRole('button', { name: 'Empty it all the same' }).click();
    await page
      .getByRole('row', { name: /^Node 1/ })
      .getByText('Being emptied')
      .waitFor();
    await choose(1, 'Use it again');
    await page
      .getByRole('row', { name: /^Node 1/ })
      .getByText('Works')
      .waitFor();
  } finally {
    await own.stop();
  }
});

visit('examines the server, its metadata and its disks', async (page) => {
  await open(page, 'work');
  const checks = page.getByRole('region', { name: 'Checks' });
  await checks.getByRole('button', { name: 'Check the metadata (fsck)' }).click();
  await checks.getByText(/rows checked: they agree/).waitFor({ timeout: 60_000 });
  await checks.getByRole('button', { name: 'Check the disks (fsck)' }).click();
  await checks.getByText(/Every disk has what it should have|missing/).waitFor({ timeout: 60_000 });
  await checks.getByRole('button', { name: 'Run doctor' }).click();
  await checks.getByText(/finding|all as they should be/).waitFor({ timeout: 60_000 });
});
