/** Tests for nodes, background jobs and object locations. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assertFitsAndIsAccessible } from './accessibility.js';
import { seededBytes } from './bytes.js';
import { Server } from './server.js';
import { newBucket, open, openLoaded, server, visit, visitLong } from './world.js';

const MIB = 1024 * 1024;

/** @param {Server} own @param {string} path relative to /admin/ */
async function post(own, path) {
  const response = await fetch(`${own.admin}/admin/${path}`, { method: 'POST' });
  assert.ok(response.ok, await response.text());
}

/**
 * Waits until the object has this many copies. A changed setting takes a moment to apply.
 * @param {Server} own
 * @param {string} bucket
 * @param {string} key
 * @param {number} count
 */
async function hasCopies(own, bucket, key, count) {
  for (let copies = 0; copies !== count;) {
    const { pieces } = await (await fetch(`${own.admin}/admin/objects/locate?bucket=${bucket}&key=${key}`)).json();
    copies = pieces[0].copies.filter((/** @type {{ state: string }} */ copy) => copy.state === 'located').length;
    await new Promise((resolve) => setTimeout(resolve, 300));
  }
}

visit('shows where an object is stored, and verifies its copies', async (page) => {
  const bucket = await newBucket();
  await server.s3('PUT', `${bucket}/x.bin`, new Uint8Array(seededBytes(2 * MIB)));
  await open(page, `object/${bucket}/x.bin`);
  const where = page.getByRole('region', { name: 'Location' });
  await where.getByRole('button', { name: 'Show' }).click();
  await where
    .getByText(/^Node [1-3]/)
    .first()
    .waitFor();
  await where.getByRole('button', { name: 'Verify copies' }).click();
  await where.getByText('Intact').first().waitFor();
});

visitLong('shows the stripe of an erasure-coded object, and its state after a node is lost', async (page) => {
  const own = await Server.start({ JAVA_TOOL_OPTIONS: '-Dflare.coding=2+1' });
  try {
    await own.s3('PUT', 'coded');
    await own.s3('PUT', 'coded/x.bin', new Uint8Array(seededBytes(2 * MIB)));
    await open(page, 'object/coded/x.bin', own);
    const where = page.getByRole('region', { name: 'Location' });
    await where.getByRole('button', { name: 'Show' }).click();
    await where.getByText('Shard of a healthy 2+1 stripe: 1 spare shard').nth(1).waitFor();

    const response = await fetch(`${own.admin}/admin/nodes/1/lost?force=true`, { method: 'POST' });
    assert.ok(response.ok, await response.text());
    await where.getByRole('button', { name: 'Verify copies' }).click();
    await where.getByText('Shard of a degraded 2+1 stripe: 0 spare shards').nth(1).waitFor();
  } finally {
    await own.stop();
  }
});

visitLong('shows a tile for each disk, a failed disk, and the rebuild after its replacement', async (page) => {
  const root = mkdtempSync(join(tmpdir(), 'flare-disks-'));
  const disks = [1, 2, 3, 4].map((number) => join(root, `disk${number}`));
  for (const disk of disks) {
    mkdirSync(disk);
  }
  const own = await Server.start({
    FLARE_DATA_PORT: '0',
    JAVA_TOOL_OPTIONS: `${disks.map((disk, index) => `-Dflare.disks.${index}=${disk}`).join(' ')} -Dflare.repair.rate=1MiB`,
  });
  try {
    page.setDefaultTimeout(120_000);
    await own.s3('PUT', 'coded');
    for (let n = 0; n < 20; n++) {
      await own.s3('PUT', `coded/${n}`, new Uint8Array(seededBytes(2 * MIB)));
    }
    await open(page, '', own);
    const tiles = page.getByRole('region', { name: 'Disks' }).getByRole('listitem');
    await tiles.filter({ hasText: 'Healthy' }).nth(3).waitFor();
    await tiles.filter({ hasText: 'Voter' }).nth(2).waitFor();
    await page.getByText(/available of .* usable, with 2\+2/).waitFor();

    renameSync(disks[3], join(root, 'pulled'));
    // A file keeps the server from creating a new directory in the disk's place.
    writeFileSync(disks[3], '');
    await tiles.filter({ hasText: disks[3] }).getByText('Failed').waitFor();
    await page.getByText(`${disks[3]} failed at`).first().waitFor();

    rmSync(disks[3]);
    const rebuild = page.getByRole('region', { name: 'Rebuild' });
    await rebuild.getByText(/ of 20(\.0)? MiB, .*\/s, about .* left/).waitFor();
    await rebuild.getByText(/^Finished .*: 20(\.0)? MiB in /).waitFor();
    await tiles.filter({ hasText: 'Healthy' }).nth(3).waitFor();

    await fetch(`${own.admin}/admin/settings?coding=2%2B1`, { method: 'POST' });
    await fetch(`${own.admin}/admin/recode/start`, { method: 'POST' });
    await page
      .getByRole('region', { name: 'Recode to 2+1' })
      .getByText(/ of 40(\.0)? MiB/)
      .waitFor();
  } finally {
    await own.stop();
    rmSync(root, { recursive: true, force: true });
  }
});

visit('warns that one copy on one disk is not redundant, and shows the free space of that disk once', async (page) => {
  await open(page, '');
  await page.getByText('One copy on one disk: if this disk fails, the data is lost.').waitFor();
  assert.equal(await page.getByText('All data is healthy').count(), 0);
  for (const address of ['', 'nodes']) {
    await open(page, address);
    await page.getByRole('heading', { name: address ? 'Nodes' : 'Overview', exact: true }).waitFor();
    await page.getByRole('row', { name: /^Node 3.*Same disk as node 1/ }).waitFor();
    assert.equal(await page.getByText('Same disk as node 1').count(), 2);
  }
  await page.getByRole('row', { name: /^Node 1.*\d chunks?\b.* free/ }).waitFor();
});

visitLong('finds and heals a flipped byte', async (page) => {
  // On the shared server, a second copy would create and move files while this test searches them.
  const own = await Server.start();
  try {
    await post(own, 'settings?copies=2');
    const bucket = 'scrubbed';
    await own.s3('PUT', bucket);
    const content = new Uint8Array(seededBytes(MIB));
    await own.s3('PUT', `${bucket}/precious.bin`, content);
    await hasCopies(own, bucket, 'precious.bin', 2);
    const files = readdirSync(join(own.directory, 'data'), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name));
    const part = Buffer.from(content.subarray(5000, 5100));
    const copy = files.find((path) => /data-|node|chunks/.test(path) && readFileSync(path).includes(part));
    assert.ok(copy, 'no file holds the bytes');
    const damaged = readFileSync(copy);
    damaged[damaged.indexOf(part) + 7] ^= 1;
    writeFileSync(copy, damaged);

    await openLoaded(page, 'work', own);
    const check = page.getByRole('region', { name: 'Scrub' });
    await check.getByRole('button', { name: 'Scrub now' }).click();
    await check.getByText('1 bad copy found and repaired').waitFor({ timeout: 90_000 });
    await open(page, `object/${bucket}/precious.bin`, own);
    const where = page.getByRole('region', { name: 'Location' });
    await where.getByRole('button', { name: 'Verify copies' }).click();
    await where.getByText('Intact').nth(1).waitFor();
    assert.equal(await where.getByText('Corrupt').count(), 0);
  } finally {
    await own.stop();
  }
});

/** Parses a displayed remaining time into seconds. @param {string} shown */
function seconds(shown) {
  const [, amount, unit] = /about (\d+) (s|min)$/.exec(shown) ?? [];
  return Number(amount) * (unit === 'min' ? 60 : 1);
}

visitLong('refuses to remove a node that holds data, estimates the time to drain it, and then removes it', async (page) => {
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
    await choose(3, 'Remove…');
    await page.getByRole('button', { name: 'Remove node' }).click();
    await page.getByRole('dialog').getByRole('alert').getByText('copies').waitFor();
    await page.getByRole('button', { name: 'Cancel' }).click();
    // Idle time before the drain must not affect the estimate.
    await page.waitForTimeout(20_000);

    await choose(3, 'Drain…');
    await page.getByRole('button', { name: 'Drain node' }).click();
    await row.getByText('Draining').waitFor();
    /** @type {{ at: number, copies: number, left: number }[]} */
    const samples = [];
    for (let copies = -1; copies !== 0;) {
      const node = (await (await fetch(`${own.admin}/admin/nodes`)).json())[2];
      copies = node.copies;
      const shown = await row
        .getByText(/ left/)
        .textContent({ timeout: 500 })
        .catch(() => '');
      samples.push({ at: Date.now() / 1000, copies, left: seconds(shown ?? '') });
      await page.waitForTimeout(500);
    }
    const end = Number(samples.at(-1)?.at);
    for (const part of [0.6, 0.4]) {
      const { at, left } = samples.find((each) => each.copies <= part * samples[0].copies) ?? samples[0];
      const truth = end - at;
      assert.ok(Math.abs(left - truth) <= truth / 3, `${left} s were estimated with ${part} of the copies left, and it took ${truth} s`);
    }
    await row.getByText('Empty', { exact: true }).waitFor();
    await choose(3, 'Remove…');
    // The removal is rejected until the node has deleted the copies that were moved last.
    for (let attempt = 0; attempt < 30; attempt++) {
      const [response] = await Promise.all([
        page.waitForResponse('**/nodes/3/removed'),
        page.getByRole('button', { name: 'Remove node' }).click(),
      ]);
      if (response.ok()) {
        break;
      }
      await page.waitForTimeout(1000);
    }
    await row.waitFor({ state: 'detached' });

    // Draining the last active node requires force.
    await choose(2, 'Drain…');
    await page.getByRole('button', { name: 'Drain node' }).click();
    await choose(1, 'Drain…');
    await page.getByRole('button', { name: 'Drain node' }).click();
    await page.getByRole('dialog').getByRole('alert').getByText('stops all writes').waitFor();
    await page.getByRole('button', { name: 'Drain anyway' }).click();
    await page
      .getByRole('row', { name: /^Node 1/ })
      .getByText('Draining')
      .waitFor();
    await choose(1, 'Reactivate');
    await page
      .getByRole('row', { name: /^Node 1/ })
      .getByText('Healthy')
      .waitFor();
  } finally {
    await own.stop();
  }
});

visit('runs doctor and both kinds of fsck', async (page) => {
  await openLoaded(page, 'work');
  const checks = page.getByRole('region', { name: 'Checks' });
  await checks.getByRole('button', { name: 'Check the metadata (fsck)' }).click();
  await checks.getByText(/rows checked\. No problems found/).waitFor({ timeout: 60_000 });
  await checks.getByRole('button', { name: 'Check the disks (fsck)' }).click();
  await checks.getByText(/All copies are present|missing/).waitFor({ timeout: 60_000 });
  await checks.getByRole('button', { name: 'Run doctor' }).click();
  await checks.getByText(/finding|checks? passed/).waitFor({ timeout: 60_000 });
});

visit('traces the requests to one bucket, and charts latency and errors', async (page) => {
  const bucket = await newBucket();
  await open(page, 'trace');
  const filtered = page.waitForResponse((response) => response.url().includes(`bucket=${bucket}`));
  await page.getByRole('searchbox', { name: 'Bucket' }).fill(` ${bucket}`);
  await page.keyboard.press('Enter');
  await filtered;

  await newBucket();
  await server.s3('PUT', `${bucket}/%3Cb%3E${'long'.repeat(60)}`, new Uint8Array(1));
  await page.getByText(`PutObject ${bucket}/<b>long`).waitFor();
  assert.equal(await page.getByRole('rowheader').count(), 1);
  await assertFitsAndIsAccessible(page, 'trace');

  await open(page, '');
  await page.getByRole('img', { name: /^Mean request time/ }).waitFor({ timeout: 30_000 });
  await page.getByRole('img', { name: /^Server errors/ }).waitFor();
});
