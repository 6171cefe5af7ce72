/** Every screen: usable by everybody, light and dark, wide and narrow; and the pictures of the documents. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { newBucket, open, server, visit, visitLong } from './world.js';

const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

/** @param {import('playwright-core').Page} page @param {string} where */
async function findsNothing(page, where) {
  await page.evaluate(AXE);
  const { violations } = await page.evaluate(() => /** @type {any} */ (globalThis).axe.run());
  const found = violations.map(
    (/** @type {any} */ each) => `${where}: ${each.id}: ${each.nodes.map((/** @type {any} */ node) => node.html).join(' ')}`,
  );
  assert.deepEqual(found, []);
}

/** @type {string} */
let bucket;

async function filled() {
  if (!bucket) {
    bucket = await newBucket({ versions: true });
    await server.s3('PUT', `${bucket}/folder/x.txt`, 'x');
    await server.s3('PUT', `${bucket}/notes.txt`, 'first');
    await server.s3('PUT', `${bucket}/notes.txt`, 'second');
  }
  return bucket;
}

/** Address, and a text that is there once the screen is. @returns {[string, string | RegExp][]} */
const screens = () => [
  ['', 'Data nodes'],
  ['buckets', bucket],
  [`browse/${bucket}`, 'notes.txt'],
  [`browse/${bucket}?find=nothing`, 'Nothing found'],
  [`object/${bucket}/notes.txt`, 'Versions'],
  [`bucket/${bucket}`, 'The bucket’s owner'],
  ['users', /No users yet|Enabled/],
  ['nodes', 'API nodes'],
  ['work', 'Rebalance'],
];

for (const colorScheme of /** @type {const} */ (['light', 'dark'])) {
  for (const width of [1280, 360]) {
    // A short run has each colour and each width once.
    const test = (colorScheme === 'dark') === (width === 360) ? visit : visitLong;
    test(
      `has no barriers in ${colorScheme} colours, ${width} pixels wide`,
      async (page) => {
        await filled();
        for (const [address, words] of screens()) {
          await open(page, address);
          await page.locator('main').getByText(words).first().waitFor();
          await findsNothing(page, address);
          const overflow = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
          assert.ok(overflow <= 0, `${address} is ${overflow} pixels too wide`);
        }
        await open(page, 'buckets');
        await page.getByRole('button', { name: 'New bucket' }).click();
        await findsNothing(page, 'a dialog');
        await page.keyboard.press('Escape');
        await page.getByRole('button', { name: `More for ${bucket}` }).click();
        await findsNothing(page, 'a menu');
      },
      { colorScheme, viewport: { width, height: 800 } },
    );
  }
}
