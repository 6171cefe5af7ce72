/** Tests the life cycle that all dialogs share. */
import assert from 'node:assert/strict';
import { assertReadable, PHONE } from './readable.js';
import { holdWrites, newBucket, open, server, visit } from './world.js';

/** @param {import('./world.js').Page} page @param {string} name */
const press = (page, name) => page.getByRole('button', { name, exact: true }).click();

visit('keeps a dialog open while it saves, and then shows the result', async (page) => {
  await open(page, 'buckets');
  await page.getByRole('link', { name: 'Users' }).click();
  await press(page, 'New user');
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Name', { exact: true }).fill('patient');
  await dialog.getByRole('radio', { name: /Read all buckets/ }).check();
  const release = await holdWrites(page);
  await press(page, 'Create user');
  await dialog.getByText('Please wait…').waitFor();

  await page.keyboard.press('Escape');
  await page.keyboard.press('Escape');
  await page.mouse.click(5, 5);
  await dialog.getByRole('button', { name: 'Cancel' }).click({ force: true });
  await page.goBack();
  // A browser that ignores the attribute "closedby" closes the element on the second Escape.
  await dialog.evaluate((box) => /** @type {HTMLDialogElement} */ (box).close());
  await dialog.getByText('Please wait…').waitFor();
  assert.ok(await dialog.getByLabel('Name', { exact: true }).isDisabled());

  release();
  await assertReadable(page.getByRole('group', { name: 'Secret key' }));
});

visit('closes a dialog that is not saving when the user goes back', async (page) => {
  await open(page, 'work');
  await page.getByRole('link', { name: 'Buckets', exact: true }).click();
  await press(page, 'New bucket');
  await page.getByRole('dialog').waitFor();
  await page.goBack();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
});

visit('stops a long deletion on request, and stays open with the outcome', async (page) => {
  const bucket = await newBucket();
  await server.s3('PUT', `${bucket}/kept.txt`, 'x');
  await open(page, `object/${bucket}/kept.txt`);
  await press(page, 'More for this object');
  await press(page, 'Delete');
  const dialog = page.getByRole('dialog');
  await holdWrites(page);
  await dialog.getByRole('button', { name: /^Delete/ }).click();
  await press(page, 'Stop');
  await assertReadable(dialog.getByRole('alert'), /was stopped/);
});

visit(
  'keeps the typed tags and metadata after a failed save, and scrolls to the error',
  async (page) => {
    const bucket = await newBucket();
    await server.s3('PUT', `${bucket}/a.txt`, 'x');
    await open(page, `object/${bucket}/a.txt`);
    await page.getByRole('region', { name: 'About this object' }).getByRole('button', { name: 'Edit' }).click();
    const typed = { 'metadata 1': 'color', 'metadata 2': 'shape', 'tag 1': 'team', 'tag 2': 'stage' };
    for (const [field, name] of Object.entries(typed)) {
      await press(page, `Add ${field.split(' ')[0]}`);
      await page.getByLabel(`Name of ${field}`).fill(name);
      await page.getByLabel(`Value of ${field}`).fill('x');
    }
    await page.getByLabel('Name of metadata 1').focus();
    await page.route('**/s3/**', (route) => route.abort());
    await page.keyboard.press('Enter');
    await assertReadable(page.getByRole('dialog').getByRole('alert'), /not responding/);
    for (const [field, name] of Object.entries(typed)) {
      assert.equal(await page.getByLabel(`Name of ${field}`).inputValue(), name);
    }

    await page.unroute('**/s3/**');
    await press(page, 'Save');
    await page.getByText('stage: x').waitFor();
  },
  { viewport: { ...PHONE.viewport, height: 480 } },
);

visit('does not send a value whose field is no longer displayed', async (page) => {
  await open(page, 'buckets');
  await page.getByRole('button', { name: 'New bucket' }).waitFor();
  const sent = page.evaluate(async () => {
    const { FormDialog } = await import(new URL('parts/form-dialog.js', location.href).href);
    class Sample extends FormDialog {
      content() {
        return [this.checkbox('all', 'All buckets'), this.values.all ? '' : this.input('bucket', 'One bucket')];
      }
      act() {
        return this.values;
      }
    }
    customElements.define('sample-dialog', /** @type {any} */ (Sample));
    return new Sample().ask({ heading: 'Sample' });
  });
  await page.getByLabel('One bucket').fill('hidden');
  await page.getByLabel('All buckets').check();
  await press(page, 'Save');
  assert.deepEqual(await sent, { all: true });
});
