/** Tests how the overview shows whole-store backups. */
import assert from 'node:assert/strict';
import { open, server, visit } from './world.js';

visit('shows the age, destination, failure and progress of backups, and the pause after a restore', async (page) => {
  const card = page.getByRole('region', { name: 'Last good backup' });
  await open(page, '');
  await page.getByRole('region', { name: 'State' }).waitFor();
  assert.equal(await card.count(), 0);

  const destination = '/mnt/nas/flare';
  /** @type {object} */
  let backup = {
    schedule: { destination, intervalSeconds: 86400 },
    lastGood: { destination, ageSeconds: 7500 },
    failure: { destination, time: '2027-01-02T03:04:05Z', error: 'no space left on device' },
    running: { destination, doneBytes: 1024, totalBytes: 4096 },
  };
  const status = await (await server.callAdmin('status')).json();
  await page.route('**/console/admin/status', (route) => route.fulfill({ json: { ...status, backup: { ...status.backup, ...backup } } }));
  await page.reload();
  await card.getByRole('progressbar', { name: 'Backup progress' }).waitFor();
  assert.match(await card.innerText(), /2 h 5 min old\s+At \/mnt\/nas\/flare, every 24 h.*Failed.*No space left.*1(\.0)? KiB of 4/s);

  backup = { rehearsal: true };
  await page.reload();
  await card.getByText('This store was restored').waitFor();
  assert.match(await card.innerText(), /None yet/);
});
