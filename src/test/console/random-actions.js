/**
 * Runs random console actions while an S3 client changes the same bucket, also between an announcement and its confirmation.
 * After each action, the store may differ only by what the page announced. STORM_SEED selects the sequence.
 */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { rowAction, setVersioning, submit, upload, versionAction, versionsOf } from './store.js';
import { newBucket, open, server, short, visit } from './world.js';

/** @typedef {import('./store.js').Stored} Stored */
/** @typedef {import('./world.js').Page} Page */

/**
 * @typedef {object} Intent the changes that the user has asked for, apart from announced losses
 * @property {(key: string) => boolean} covers true for the keys that may change
 * @property {{ key: string, etag: string }} [creates] the object that the action writes
 * @property {Stored} [source] the version whose content lives on in that object
 * @property {() => Promise<boolean>} [isDone] true if the action has had its effect
 */

const SEED = process.env.STORM_SEED ?? '1';
const ROUNDS = short ? 1 : 10;
const KEYS = ['a', 'b', 'dir/c', 'dir/d'];

/** @param {string} content */
const etagOf = (content) => createHash('md5').update(content).digest('hex');

/** The id "null" is reused, so an id alone does not identify a version. @param {Stored} version */
const identity = ({ key, id, etag, modified }) => [key, id, etag, modified].join();

/** @param {Stored[]} all @param {Stored[]} others */
const without = (all, others) => all.filter((one) => !others.map(identity).includes(identity(one)));

/** @param {Stored[]} all @param {string} key */
const live = (all, key) => all.find((each) => each.key === key && each.latest && !each.marker);

/** One bucket, with the client that changes it and the user who works on it. */
class Run {
  #draws = 0;
  /** The bucket as the page shows it. @type {Stored[]} */
  shown = [];
  /** The bucket just before the user confirms. @type {Stored[]} */
  before = [];
  announced = '';
  disturbed = false;

  /** @param {Page} page @param {string} bucket @param {string} state */
  constructor(page, bucket, state) {
    this.page = page;
    this.bucket = bucket;
    this.state = state;
  }

  /** @template T @param {T[]} choices */
  pick(choices) {
    return choices[
      createHash('sha256')
        .update(`${SEED}/${this.state}/${this.#draws++}`)
        .digest()
        .readUInt32BE() % choices.length
    ];
  }

  /** Returns content that no other write has, so that an ETag identifies it. */
  content() {
    return `content ${this.#draws++}`;
  }

  /** Changes a key as an S3 client. @param {string} key */
  async change(key, method = this.pick(['PUT', 'PUT', 'DELETE'])) {
    // Writes in the other state mix null versions with numbered ones.
    const other = this.state !== 'Off' && this.pick([true, false, false]);
    if (other) {
      await setVersioning(this.bucket, this.state === 'Enabled' ? 'Suspended' : 'Enabled');
    }
    await server.s3(method, `${this.bucket}/${key}`, method === 'PUT' ? this.content() : undefined);
    if (other) {
      await setVersioning(this.bucket, this.state);
    }
  }

  /** Opens a screen. The detour discards the previous screen's data. @param {string} address */
  async show(address) {
    this.shown = await versionsOf(this.bucket);
    this.before = this.shown;
    await open(this.page, 'buckets');
    await this.page.getByRole('heading', { name: 'Buckets', exact: true }).waitFor();
    await open(this.page, address);
  }

  /** Lets the client write while the user reads the page. @param {string[]} keys */
  async hesitate(keys) {
    this.disturbed = this.pick([true, false]);
    if (this.disturbed) {
      await this.change(this.pick(keys));
      await this.change(this.pick(KEYS));
      this.before = await versionsOf(this.bucket);
    }
  }

  /** Records the dialog's announcement, and confirms it. @param {RegExp} button @param {string[]} keys */
  async confirm(button, keys) {
    const dialog = this.page.getByRole('dialog');
    await dialog.getByRole('button', { name: button }).waitFor();
    this.announced = await dialog.innerText();
    await this.hesitate(keys);
    await submit(this.page, button);
    await this.finish(this.page.locator('body:not(:has(dialog))'));
  }

  /** Accepts a warning if there is one, and waits for success or an error. @param {import('playwright-core').Locator} success */
  async finish(success) {
    const { page } = this;
    const warning = page.getByRole('dialog').filter({ has: page.getByRole('button', { name: 'Continue' }) });
    const error = page.getByRole('dialog').getByRole('alert');
    await success.or(error).or(warning).first().waitFor();
    if (await warning.isVisible()) {
      this.announced = await warning.innerText();
      // A warning describes the bucket at the time when it opened.
      this.shown = [...this.before, ...this.shown];
      await submit(page, 'Continue');
      await success.or(error).first().waitFor();
    }
    if (await error.isVisible()) {
      await submit(page, /^(Cancel|Close)$/);
      await page.getByRole('dialog').waitFor({ state: 'detached' });
    }
  }

  /** Returns a key at the top level that has a live object. */
  async liveKey() {
    const key = this.pick(['a', 'b']);
    if (!live(await versionsOf(this.bucket), key)) {
      await this.change(key, 'PUT');
    }
    return key;
  }

  /** Opens an object with several versions, and returns them. */
  async showVersions() {
    const key = this.pick(KEYS);
    await setVersioning(this.bucket, 'Enabled');
    await server.s3('PUT', `${this.bucket}/${key}`, this.content());
    await setVersioning(this.bucket, this.state);
    await server.s3('PUT', `${this.bucket}/${key}`, this.content());
    await this.show(`object/${this.bucket}/${key}`);
    await this.page.getByText('ETag').waitFor();
    return this.shown.filter((each) => each.key === key);
  }

  /** @param {Intent} intent */
  async check({ covers, creates, source, isDone }) {
    const after = await versionsOf(this.bucket);
    const outside = (/** @type {Stored[]} */ all) => all.filter((each) => !covers(each.key));
    assert.deepEqual(outside(after), outside(this.before), 'other keys are unchanged');

    const gone = without(this.before, after).filter((each) => !each.marker);
    const written = without(after, this.before).filter((each) => !each.marker);
    for (const { key, etag } of written) {
      assert.deepEqual({ key, etag }, creates, 'only the chosen object is written');
    }
    const lost = without(gone, source && after.some((each) => each.etag === source.etag) ? [source] : []);
    const hidden = this.before.filter(
      (each) => each.latest && !each.marker && after.some((kept) => kept.key === each.key && kept.latest && kept.id !== each.id),
    );
    assert.deepEqual(without([...lost, ...hidden], this.shown), [], 'versions that the page did not show are neither lost nor hidden');

    const announced = (/** @type {string} */ noun) => Number(this.announced.match(`destroys [^(]*?(\\d+) ${noun}`)?.[1] ?? 0);
    const [objects, versions] = [announced('live object'), announced('older version')];
    if (this.disturbed) {
      assert.ok(lost.length <= objects + versions, `${lost.length} versions are lost`);
    } else {
      const lostLive = lost.filter((each) => each.latest).length;
      assert.deepEqual([lostLive, lost.length - lostLive], [objects, versions], 'the announced numbers are exact');
      assert.ok(!creates || live(after, creates.key)?.etag === creates.etag, 'the object is written');
      assert.ok(!isDone || (await isDone()), 'the action has had its effect');
    }
  }
}

/** @param {Run} run @param {boolean} moves @returns {Promise<Intent>} */
async function copy(run, moves) {
  const key = await run.liveKey();
  const target = run.pick(KEYS.filter((each) => each !== key));
  await run.change(target, run.pick(['DELETE', 'DELETE', 'PUT']));
  await run.show(`browse/${run.bucket}`);
  await rowAction(run.page, key, moves ? 'Rename or move' : 'Copy');
  await run.page.getByLabel('New path').fill(target);
  const source = /** @type {Stored} */ (live(run.shown, key));
  await run.confirm(/^(Move|Copy)$/, [key, target]);
  const taken = live(run.before, target);
  run.announced = taken ? '' : run.announced;
  return {
    covers: (each) => !taken && (each === target || (moves && each === key)),
    creates: taken ? undefined : { key: target, etag: source.etag },
    source,
    isDone: async () => Boolean(taken) || moves === !live(await versionsOf(run.bucket), key),
  };
}

/** @param {Run} run @param {string} prefix @param {() => Promise<void>} begin @returns {Promise<Intent>} */
async function deleteKeys(run, prefix, begin) {
  const covers = (/** @type {string} */ key) => key.startsWith(prefix);
  await run.change(run.pick(KEYS.filter(covers)), 'PUT');
  await begin();
  const all = run.state !== 'Off' && run.pick([true, false]);
  if (all) {
    await run.page.getByRole('radio', { name: /Delete all versions/ }).check();
  }
  await run.confirm(all ? /^Delete \d+ version/ : /^Delete \d+ object/, KEYS.filter(covers));
  const remains = (/** @type {Stored} */ each) => covers(each.key) && (all || (each.latest && !each.marker));
  return { covers, isDone: async () => !(await versionsOf(run.bucket)).some(remains) };
}

/** @param {Run} run @param {string} name */
const deleteRow = (run, name) =>
  deleteKeys(run, name, async () => {
    await run.show(`browse/${run.bucket}`);
    await rowAction(run.page, name, 'Delete');
  });

/** @type {Record<string, (run: Run) => Promise<Intent>>} */
const ACTIONS = {
  move: (run) => copy(run, true),
  copy: (run) => copy(run, false),
  deleteObject: (run) => deleteRow(run, run.pick(['a', 'b'])),
  deleteFolder: (run) => deleteRow(run, 'dir'),
  emptyBucket: (run) =>
    deleteKeys(run, '', async () => {
      await run.show('buckets');
      await run.page.getByRole('searchbox').fill(run.bucket);
      await rowAction(run.page, run.bucket, 'Empty');
    }),

  async upload(run) {
    const { page } = run;
    const [key, content] = [run.pick(['a', 'b']), run.content()];
    await run.show(`browse/${run.bucket}`);
    await upload(page, key, content);
    const list = page.getByRole('region', { name: 'Uploads' });
    const [done, replace] = [list.getByText('1 file uploaded', { exact: true }), list.getByRole('button', { name: `Replace ${key}` })];
    await done.or(replace).waitFor();
    if (await replace.isVisible()) {
      run.announced = await list.innerText();
      await run.hesitate([key]);
      await replace.click();
      await done.or(list.getByText('Someone else has changed')).waitFor();
    }
    await list.getByRole('button', { name: 'Close' }).click();
    await list.waitFor({ state: 'detached' });
    return { covers: (each) => each === key, creates: { key, etag: etagOf(content) } };
  },

  async editType(run) {
    const key = await run.liveKey();
    await run.show(`object/${run.bucket}/${key}`);
    await run.page.getByRole('button', { name: 'Edit' }).click();
    await run.page
      .getByRole('dialog')
      .getByLabel('Type')
      .fill(`text/${run.content().replace(' ', '-')}`);
    const source = /** @type {Stored} */ (live(run.shown, key));
    await run.confirm(/^Save$/, [key]);
    return { covers: (each) => each === key, creates: { key, etag: source.etag }, source };
  },
};

/** @type {typeof ACTIONS} */
const VERSION_ACTIONS = {
  async restoreVersion(run) {
    const versions = await run.showVersions();
    const source = run.pick(versions.filter((each) => !each.latest && !each.marker));
    const { key, etag } = source;
    const toast = run.page.locator('.toast').filter({ hasText: /was restored|Someone else|already exists/ });
    await run.page.getByRole('region', { name: 'Versions' }).waitFor();
    await run.hesitate([key]);
    await versionAction(run.page, versions.indexOf(source), 'Restore');
    await run.finish(toast);
    await toast.getByRole('button').click();
    return { covers: (each) => each === key, creates: { key, etag }, source };
  },

  async deleteVersion(run) {
    const versions = await run.showVersions();
    const version = run.pick(versions);
    await versionAction(run.page, versions.indexOf(version), version.marker ? 'Remove delete marker' : 'Delete version');
    await run.confirm(/^(Remove|Delete version)$/, [version.key]);
    return { covers: (each) => each === version.key, isDone: async () => without([version], await versionsOf(run.bucket)).length === 1 };
  },

  async purge(run) {
    await run.change('dir/c', 'PUT');
    await run.change('dir/d', 'DELETE');
    await run.show(`browse/${run.bucket}?deleted=yes`);
    const covers = (/** @type {string} */ key) => !live(run.shown, key);
    await run.page.getByLabel('Select dir').waitFor();
    await run.page.getByLabel('Select all on this page').check();
    await run.page.getByRole('button', { name: 'Delete', exact: true }).click();
    await run.confirm(/^Delete \d+ version/, KEYS);
    return { covers, isDone: async () => !(await versionsOf(run.bucket)).some((each) => covers(each.key)) };
  },

  async undelete(run) {
    await run.change('dir/d', 'DELETE');
    await run.show(`browse/${run.bucket}?deleted=yes`);
    await run.page.getByRole('button', { name: 'Restore all' }).click();
    await run.hesitate(KEYS);
    await submit(run.page, 'Restore');
    await submit(run.page, 'Close');
    const isRestored = (/** @type {Stored[]} */ all) => all.every((each) => each.marker || live(all, each.key));
    return { covers: (key) => !live(run.before, key), isDone: async () => isRestored(await versionsOf(run.bucket)) };
  },
};

for (const state of ['Off', 'Enabled', 'Suspended']) {
  visit(`changes only what it announces in random actions with versioning ${state}, seed ${SEED}`, async (page) => {
    const run = new Run(page, await newBucket(), state);
    for (const key of KEYS) {
      await server.s3('PUT', `${run.bucket}/${key}`, run.content());
    }
    if (state !== 'Off') {
      await setVersioning(run.bucket, state);
    }
    const actions = { ...ACTIONS, ...(state === 'Off' ? {} : VERSION_ACTIONS) };
    for (let round = 0; round < ROUNDS; round++) {
      for (const names = Object.keys(actions); names.length > 0;) {
        const [name] = names.splice(names.indexOf(run.pick(names)), 1);
        await run.change(run.pick(KEYS));
        await run.change(run.pick(KEYS));
        Object.assign(run, { announced: '', disturbed: false });
        try {
          await run.check(await actions[name](run));
        } catch (cause) {
          throw new Error(`${name} in round ${round}, announced as ${JSON.stringify(run.announced)}: ${cause}`, { cause });
        }
      }
    }
  });
}
