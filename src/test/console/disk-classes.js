/** Tests the disk class of a bucket. */
import assert from 'node:assert/strict';
import { Server } from './server.js';
import { newBucket, openLoaded, visit, visitLong } from './world.js';

visit('offers no disk class in a store without classes', async (page) => {
  await openLoaded(page, `bucket/${await newBucket()}`);
  await page.getByRole('region', { name: 'Lifecycle rules' }).waitFor();
  assert.equal(await page.getByRole('region', { name: 'Disk class' }).count(), 0);
});

visitLong('sets and removes the disk class of a bucket', async (page) => {
  const server = await Server.start({ FLARE_DISKS: 'ssd{1...2} hdd{1...2}', FLARE_HDD_DISKS: 'hdd{1...2}' });
  try {
    await openLoaded(page, 'bucket/object', server);
    const panel = page.getByRole('region', { name: 'Disk class' });
    /** @param {RegExp} name */
    const save = async (name) => {
      await panel.getByRole('radio', { name }).check();
      const saved = page.waitForResponse((response) => response.request().method() !== 'GET' && response.url().includes('flare-class'));
      await panel.getByRole('button', { name: 'Save' }).click();
      await saved;
      return await (await fetch(`${server.objects}/object?flare-class`)).text();
    };
    assert.match(await save(/^Hard disks/), /<Class>hdd</);
    assert.match(await save(/^Default/), /NoSuchConfiguration/);
  } finally {
    await server.stop();
  }
});
