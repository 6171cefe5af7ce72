/** Shared fixtures for the browser tests: a server without authentication, a browser, and navigation helpers. */
import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { launch } from './chromium.js';
import { Server } from './server.js';

/** @typedef {import('playwright-core').Page} Page */

export const short = process.env.CONSOLE_TESTS === 'short';

/** The time limit of one step. A busy machine may need more. */
const STEP_MILLIS = 1000 * Number(process.env.CONSOLE_STEP_SECONDS ?? 30);

/** @type {Server} */
export let server;
/** @type {import('playwright-core').Browser} */
export let browser;

export async function begin() {
  [server, browser] = await Promise.all([Server.start(), launch()]);
}

export async function end() {
  await browser?.close();
  await server?.stop();
}

/**
 * Defines a test with its own page. An uncaught error or a CSP violation in the page fails the test.
 * @param {string} name
 * @param {(page: Page) => Promise<void>} steps
 * @param {import('playwright-core').BrowserContextOptions} [options]
 */
export function visit(name, steps, options = {}) {
  test(name, async (report) => {
    const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, ...options });
    const page = await context.newPage();
    page.setDefaultTimeout(STEP_MILLIS);
    /** @type {string[]} */
    const faults = [];
    page.on('pageerror', (error) => faults.push(String(error.stack)));
    page.on('console', (message) => message.text().includes('Content Security Policy') && faults.push(message.text()));
    /** @type {string[]} */
    const failedRequests = [];
    page.on('requestfailed', (request) => failedRequests.push(`${request.failure()?.errorText} ${new URL(request.url()).pathname}`));
    try {
      await steps(page);
      assert.deepEqual(faults, []);
    } catch (failure) {
      report.diagnostic(`Last failed requests: ${failedRequests.slice(-5).join(', ') || 'none'}`);
      await page.screenshot({ path: join(tmpdir(), `console-${name.replace(/[^a-z0-9]+/gi, '-')}.png`) }).catch(() => {});
      throw failure;
    } finally {
      await context.close();
    }
  });
}

/** Defines a slow test, which --short skips. @type {typeof visit} */
export const visitLong = (name, steps, options) =>
  short ? skip(name, 'takes long: src/test/console/check without --short') : visit(name, steps, options);

/** @param {string} name @param {string} why */
export const skip = (name, why) => void test(name, { skip: why }, () => {});

/** @param {Page} page @param {string} address the route after "#/" */
export async function open(page, address, of = server) {
  await page.goto(`${of.console}#/${address}`);
}

/**
 * Opens a screen and waits for all its cards to load. A card that grows during a click can move the button away.
 * @param {Page} page
 * @param {string} address the route after "#/"
 */
export async function openLoaded(page, address, of = server) {
  await open(page, address, of);
  await page
    .locator(`flare-${address.split('/')[0]} section`)
    .first()
    .waitFor();
  await page.locator('main .waits').first().waitFor({ state: 'detached' });
}

let buckets = 0;

/** Creates a bucket through the S3 endpoint. */
export async function newBucket({ versions = false } = {}) {
  // Fixed-width numbers ensure that no name is a prefix of another.
  const name = `test-${process.pid}-${String(buckets++).padStart(4, '0')}`;
  await server.s3('PUT', name);
  if (versions) {
    const body = '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>';
    await server.s3('PUT', `${name}?versioning`, body);
  }
  return name;
}

/**
 * Clicks a button that opens a file chooser, and selects the files.
 * @param {Page} page
 * @param {string} button
 * @param {string | string[]} paths
 */
export async function choose(page, button, paths) {
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), page.getByRole('button', { name: button }).click()]);
  await chooser.setFiles(paths);
}

/** Clicks a download link and returns the saved file. @param {Page} page @param {import('playwright-core').Locator} link */
export async function saved(page, link) {
  const [download] = await Promise.all([page.waitForEvent('download'), link.click()]);
  return { name: download.suggestedFilename(), path: await download.path() };
}

/** Delays the page's writes until the returned function is called. @param {Page} page @returns {Promise<() => void>} */
export async function holdWrites(page) {
  let release = () => {};
  const released = new Promise((resolve) => {
    release = () => resolve(undefined);
  });
  await page.route(/\/console\/(admin|s3)\//, async (route) => {
    if (!['GET', 'HEAD'].includes(route.request().method())) {
      await released;
    }
    await route.fallback();
  });
  return release;
}
