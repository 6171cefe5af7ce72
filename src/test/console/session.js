/** Tests the end of a session. They use the server of users.js. */
import assert from 'node:assert/strict';
import { assertReadable } from './readable.js';
import { closed, logIn, ROOT } from './users.js';
import { open, visit } from './world.js';

visit('closes the dialog with a new secret key when the session ends', async (page) => {
  await page.clock.install();
  await open(page, 'users', closed);
  await logIn(page, ROOT);
  await page.getByRole('button', { name: 'New user' }).click();
  await page.getByLabel('Name', { exact: true }).fill('leaver');
  await page.getByRole('radio', { name: /Read all buckets/ }).check();
  await page.getByRole('button', { name: 'Create user' }).click();
  const secret = String(await page.getByRole('group', { name: 'Secret key' }).textContent());
  await page.context().clearCookies();
  await page.clock.fastForward(60_000);
  await page.locator('flare-login form').waitFor();
  assert.ok(!(await page.content()).includes(secret));
  await assertReadable(page.getByRole('heading', { name: 'Log in' }));
});

visit('centers the login form on a wide screen', async (page) => {
  await open(page, 'buckets', closed);
  const box = await page.locator('flare-login form').boundingBox();
  assert.ok(box && box.width > 300 && Math.abs(box.x + box.width / 2 - 640) < 20, JSON.stringify(box));
});

visit('says that the user is still logged in if the logout fails', async (page) => {
  await open(page, 'buckets', closed);
  await logIn(page, ROOT);
  await page.getByRole('button', { name: /theme and account/ }).click();
  await page.route('**/console/login', (route) => route.abort());
  await page.getByRole('button', { name: 'Log out' }).click();
  await assertReadable(page.getByText(/still logged in/), /not responding/);
});
