/** Takes the screenshots for the docs, using a temporary server with sample data. Run by console/check --pictures. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { launch } from './chromium.js';
import { png, small } from './picture-file.js';
import { Server } from './server.js';

const FOLDER = fileURLToPath(new URL('../../../docs/images', import.meta.url));
const WIDTH = 960;
const HEIGHT = 600;

/** Draws hills at sunset, so that no third-party photograph is needed. */
function hills() {
  const rows = Buffer.alloc((WIDTH * 3 + 1) * HEIGHT);
  for (let y = 0; y < HEIGHT; y++) {
    for (let x = 0; x < WIDTH; x++) {
      const layer = [0.52, 0.66, 0.8].findLastIndex(
        (base, n) => y / HEIGHT > base + 0.05 * Math.sin(x / (90 + 40 * n) + n * 2) + 0.02 * Math.sin(x / 31 + n),
      );
      const sun = Math.hypot(x - WIDTH * 0.68, y - HEIGHT * 0.4) < 44;
      const sky = [250 - (y / HEIGHT) * 30, 178 + (y / HEIGHT) * 30, 130 + (y / HEIGHT) * 60];
      const colour =
        layer < 0
          ? sun
            ? [255, 244, 214]
            : sky
          : [
              [140, 112, 128],
              [92, 82, 112],
              [48, 52, 80],
            ][layer];
      rows.set(colour.map(Math.round), y * (WIDTH * 3 + 1) + 1 + x * 3);
    }
  }
  return png(WIDTH, rows);
}

/** @param {Server} server */
async function fill(server) {
  const versions = '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>';
  for (const bucket of ['backups', 'documents', 'photos', 'website']) {
    await server.s3('PUT', bucket);
    await server.s3('PUT', `${bucket}?versioning`, versions);
  }
  // Pad the image to the size of a real photograph. Decoders ignore trailing bytes.
  const picture = hills();
  const photo = (/** @type {number} */ bytes) => new Uint8Array(Buffer.concat([picture, Buffer.alloc(bytes)]));
  for (const [index, name] of ['harbour', 'hills', 'lighthouse', 'market', 'old town', 'waterfall'].entries()) {
    const body = photo(2_100_000 + ((index * 733_331) % 2_000_000));
    await server.s3('PUT', `photos/2026/Iceland/${encodeURIComponent(name)}.png`, body, { 'Content-Type': 'image/png' });
  }
  const headers = { 'Content-Type': 'image/png', 'x-amz-meta-camera': 'X100' };
  await server.s3('PUT', 'photos/2026/Iceland/hills.png', photo(2_400_000), headers);
  await server.s3(
    'PUT',
    'photos/2026/Iceland/hills.png?tagging',
    '<Tagging><TagSet><Tag><Key>album</Key><Value>best</Value></Tag></TagSet></Tagging>',
  );
  await server.s3('PUT', 'photos/2026/Iceland/raw/1.txt', 'x');
  for (let day = 1; day < 10; day++) {
    await server.s3('PUT', `backups/laptop/2026-12-0${day}.tar`, new Uint8Array(day * 5_000_000));
    await server.s3('PUT', `website/page-${day}.html`, '<p>Hello</p>');
    await server.s3('PUT', `documents/letter-${day}.txt`, 'Dear reader');
  }
}

/** Configures some bucket settings. @param {Server} server */
async function choose(server) {
  const rule =
    '<Rule><ID>raw</ID><Status>Enabled</Status><Filter><Prefix>raw/</Prefix></Filter><Expiration><Days>90</Days></Expiration>' +
    '<NoncurrentVersionExpiration><NoncurrentDays>30</NoncurrentDays></NoncurrentVersionExpiration></Rule>';
  await server.s3('PUT', 'photos?lifecycle', `<LifecycleConfiguration>${rule}</LifecycleConfiguration>`);
  const lock = '<Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Days>14</Days></DefaultRetention></Rule>';
  const locked = `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>${lock}</ObjectLockConfiguration>`;
  await server.s3('PUT', 'photos?object-lock', locked);
  const algorithm = '<ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault>';
  const encryption = `<ServerSideEncryptionConfiguration><Rule>${algorithm}</Rule></ServerSideEncryptionConfiguration>`;
  await server.s3('PUT', 'photos?encryption', encryption);
  await fetch(`${server.admin}/admin/buckets/quota?bucket=photos&max-bytes=${50 * 2 ** 30}`, { method: 'POST' });
}

/** Generates traffic for the overview's charts, which have one point per ten seconds. @param {Server} server */
async function visits(server) {
  for (let second = 0; second < 150; second++) {
    const some = Math.round(5 + 4 * Math.sin(second / 14) + 2 * Math.sin(second / 5));
    for (let n = 0; n < some; n++) {
      await server.s3('GET', 'photos/2026/Iceland/hills.png');
    }
    await server.s3('PUT', `backups/server/${second}.tar`, new Uint8Array(some * some * 40_000));
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
}

/**
 * File name, route, text to wait for, color scheme, and optionally the last panel to include.
 * @type {[string, string, string, "light" | "dark", string?][]}
 */
const PICTURES = [
  ['objects', 'browse/photos/2026/Iceland/', 'waterfall.png', 'light'],
  ['object', 'object/photos/2026/Iceland/hills.png', 'Versions', 'dark'],
  ['settings', 'bucket/photos', 'Current usage', 'light', 'Quota'],
  ['nodes', 'nodes', 'Leader', 'dark'],
  ['overview', '', 'Data nodes', 'light'],
];

/**
 * Returns the page area down to the end of a panel, without the navigation.
 * @param {import('playwright-core').Page} page
 * @param {string} part
 */
async function untilEndOf(page, part) {
  await page.setViewportSize({ width: 1080, height: 2400 });
  const main = await page.locator('main').boundingBox();
  const last = await page.getByRole('region', { name: part }).boundingBox();
  if (!main || !last) {
    throw new Error(`${part} is not on the page`);
  }
  return { x: main.x, y: main.y, width: main.width, height: last.y + last.height + 16 - main.y };
}

/** The screenshots to take; empty for all. */
const wanted = process.argv.slice(2);

const [server, browser] = await Promise.all([Server.start(), launch()]);
try {
  mkdirSync(FOLDER, { recursive: true });
  await fill(server);
  await choose(server);
  for (const [name, address, description, colorScheme, last] of PICTURES.filter(([each]) => wanted.length === 0 || wanted.includes(each))) {
    if (name === 'overview') {
      await visits(server);
    }
    const page = await browser.newPage({ viewport: { width: 1200, height: 750 }, colorScheme });
    await page.goto(`${server.console}#/${address}`);
    await page.locator('main').getByText(description).first().waitFor({ timeout: 60_000 });
    await page.waitForTimeout(3000); // wait for images and metrics to load
    const picture = await page.screenshot(last ? { clip: await untilEndOf(page, last) } : {});
    writeFileSync(join(FOLDER, `console-${name}.png`), await small(browser, picture));
    await page.close();
  }
} finally {
  await browser.close();
  await server.stop();
}
