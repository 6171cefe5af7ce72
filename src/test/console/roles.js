/** Visits every screen and link as users with few permissions, also without a network. It uses the server of users.js. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { assertReadable } from './readable.js';
import { closed, logIn } from './users.js';
import { open, visit } from './world.js';

/** @typedef {import('./world.js').Page} Page */

const FILES = readdirSync(new URL('../../main/resources/console/screens', import.meta.url));
const SCREENS = FILES.map((file) => file.replace('.js', '')).filter((screen) => screen !== 'login');
const API = /\/console\/(admin\/|s3\/|keys|search)/;

/** @param {string} path @param {unknown} [json] */
async function put(path, json, method = 'PUT') {
  const response = await closed.callAdmin(path, { method, headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(json) });
  assert.ok(response.ok, `${path}: ${response.status}`);
  return response.json();
}

/** Creates a user with a bucket of the same name, and logs in. @param {Page} page @param {string} name @param {boolean} viewOnly */
async function logInAs(page, name, viewOnly) {
  await put(`users/${name}`, { noKey: true });
  await put(`users/${name}/attached-policies/${viewOnly ? 'admin' : 'readwrite'}`);
  const key = await put(`users/${name}/keys`, viewOnly ? { expires: '1d' } : {}, 'POST');
  await open(page, '', closed);
  await logIn(page, { access: key.accessKey, secret: key.secretKey });
  await page.getByRole('navigation', { name: 'Main' }).waitFor();
  const statuses = await page.evaluate(
    async ([bucket, accessKey]) => {
      const request = { method: 'PUT', headers: { 'X-Flare-Console': accessKey } };
      return [(await fetch(`s3/${bucket}`, request)).status, (await fetch(`s3/${bucket}/a.txt`, { ...request, body: 'x' })).status];
    },
    [name, key.accessKey],
  );
  assert.deepEqual(statuses, [200, 200]);
}

/** Opens each screen, and follows one link of each kind. @param {Page} page @param {string} name */
async function crawl(page, name) {
  const seen = new Set();
  const addresses = [...SCREENS.map((screen) => `#/${screen}/${name}${screen === 'object' ? '/a.txt' : ''}`), '#/', '#/unknown'];
  for (const address of addresses) {
    await page.evaluate((hash) => location.assign(hash), address);
    await page.waitForFunction(() => !document.querySelector('main :not(:defined)') && document.querySelector('main h1'));
    await page
      .locator('main .waits')
      .first()
      .waitFor({ state: 'detached' })
      .catch(() => assert.fail(`${address} keeps loading`));
    for (const href of await page.locator('a[href^="#/"]').evaluateAll((links) => links.map((link) => String(link.getAttribute('href'))))) {
      // Other tests add any number of users and buckets, so links that differ only in a name are of one kind.
      const kind = href.replace(/(?<=\w\/|=)[^/?&]+/g, '*');
      if (!seen.has(kind)) {
        seen.add(kind);
        addresses.push(href);
      }
    }
  }
}

for (const [role, name] of [
  ['an ordinary user', 'ordinary'],
  ['a view-only administrator', 'onlooker'],
]) {
  visit(`loads every screen and link for ${role}, also after the network fails during a save`, async (page) => {
    assert.ok(SCREENS.length > 20, String(SCREENS));
    await logInAs(page, name, name === 'onlooker');
    await crawl(page, name);
    await page.getByRole('link', { name: 'Flare', exact: true }).click();
    await page.getByRole('heading', { level: 1, name: name === 'onlooker' ? 'Overview' : 'Buckets' }).waitFor();

    await open(page, 'buckets', closed);
    await page.getByRole('button', { name: 'New bucket' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Name').fill(`${name}-cut`);
    let isCut = false;
    await page.route(API, async (route) => {
      if (!isCut && route.request().method() === 'PUT') {
        isCut = true;
        assert.equal((await route.fetch()).status(), 200, 'the request takes effect, and only its response is lost');
      }
      await (isCut ? route.abort() : route.fallback());
    });
    await dialog.getByRole('button', { name: 'Create bucket' }).click();
    await assertReadable(dialog.getByRole('alert'), /not responding/);
    assert.equal(await dialog.getByLabel('Name').inputValue(), `${name}-cut`);
    await dialog.getByRole('button', { name: 'Cancel' }).click();
    await crawl(page, name);
  });
}
