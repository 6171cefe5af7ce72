/** The retention and the legal hold of single objects. */
import assert from 'node:assert/strict';
import { newBucket, open, server, visit } from './world.js';

/** Not UTC, so that a missing conversion shows. Tokyo has no daylight saving time. */
const TOKYO = { timezoneId: 'Asia/Tokyo' };

/** Creates an object in a bucket with object lock, and returns its path. @param {Record<string, string>} [headers] */
async function lockable(headers) {
  const bucket = await newBucket({ versions: true });
  const enabled = '<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>';
  await server.s3('PUT', `${bucket}?object-lock`, enabled);
  await server.s3('PUT', `${bucket}/a.txt`, 'x', headers);
  return `${bucket}/a.txt`;
}

/** @param {import('playwright-core').Page} page */
function controls(page) {
  const dialog = page.getByRole('dialog');
  const button = dialog.getByRole('button', { name: 'Save' });
  return {
    card: page.getByRole('region', { name: 'Object lock' }),
    dialog,
    button,
    edit: () => page.getByRole('button', { name: 'Edit retention and legal hold' }).click(),
    save: async () => {
      await button.click();
      await dialog.waitFor({ state: 'detached' });
    },
  };
}

visit(
  'shows and edits the governance retention and legal hold of the version on the screen',
  async (page) => {
    const path = await lockable({
      'x-amz-object-lock-mode': 'GOVERNANCE',
      'x-amz-object-lock-retain-until-date': '2090-01-02T03:04:05Z',
      'x-amz-object-lock-legal-hold': 'ON',
    });
    const version = (await fetch(`${server.objects}/${path}`, { method: 'HEAD' })).headers.get('x-amz-version-id');
    const stored = async (/** @type {string} */ part) => String(await server.s3('GET', `${path}?${part}&versionId=${version}`));
    const { card, dialog, edit, save } = controls(page);
    await open(page, `object/${path}`);
    await card.getByText('Governance until 2 Jan 2090, 12:04').waitFor();
    await card.getByText('On', { exact: true }).waitFor();
    await server.s3('PUT', path, 'a newer version');

    await edit();
    await dialog.getByLabel('Legal hold').uncheck();
    await save();
    await card.getByText('Off', { exact: true }).waitFor();
    assert.match(await stored('legal-hold'), />OFF</);
    assert.match(await stored('retention'), /2090-01-02T03:04:05Z/);

    await edit();
    await dialog.getByLabel('Retain until').fill('2080-05-06T09:00');
    await dialog.getByText('bypasses the current governance retention').waitFor();
    await save();
    await card.getByText('until 6 May 2080').waitFor();
    assert.match(await stored('retention'), /GOVERNANCE.*2080-05-06T00:00:00Z/);
    await assert.rejects(server.s3('GET', `${path}?retention`), /NoSuchObjectLockConfiguration/);

    await edit();
    await dialog.getByRole('radio', { name: 'No retention' }).check();
    await save();
    await card.getByText('None').waitFor();
    await assert.rejects(stored('retention'), /NoSuchObjectLockConfiguration/);
  },
  TOKYO,
);

visit(
  'sets a compliance retention only after a confirmation of its date, and never shortens it',
  async (page) => {
    const path = await lockable();
    const { card, dialog, button, edit, save } = controls(page);
    const confirmation = dialog.getByLabel('I understand that nobody can delete');
    await open(page, `object/${path}`);
    await edit();
    await dialog.getByRole('radio', { name: /^Compliance/ }).check();
    await dialog.getByLabel('Retain until').fill('2091-01-01T09:00');
    await confirmation.check();
    await dialog.getByLabel('Retain until').fill('2090-01-01T09:00');
    await dialog.getByText('before 1 Jan 2090, 09:00').waitFor();
    assert.ok(await button.isDisabled());
    await confirmation.check();
    await save();
    await card.getByText('Compliance until 1 Jan 2090, 09:00').waitFor();

    await edit();
    await dialog.getByText('You can only extend the date').waitFor();
    assert.equal(await dialog.getByRole('radio').count(), 0);
    await dialog.getByLabel('Retain until').fill('2080-01-01T09:00');
    await confirmation.check();
    await button.click();
    await dialog.getByRole('alert').waitFor();
    assert.match(String(await server.s3('GET', `${path}?retention`)), /COMPLIANCE.*2090-01-01T00:00:00Z/);
  },
  TOKYO,
);

visit('does not bypass a retention that another client has extended', async (page) => {
  const path = await lockable({ 'x-amz-object-lock-mode': 'GOVERNANCE', 'x-amz-object-lock-retain-until-date': '2080-01-01T00:00:00Z' });
  const { dialog, edit, button } = controls(page);
  await open(page, `object/${path}`);
  await edit();
  await dialog.getByRole('radio', { name: 'No retention' }).check();
  const extended = '<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>2090-01-01T00:00:00Z</RetainUntilDate></Retention>';
  await server.s3('PUT', `${path}?retention`, extended);
  await button.click();
  await dialog.getByText('Someone else has changed').waitFor();
  assert.match(String(await server.s3('GET', `${path}?retention`)), /2090/);
});
