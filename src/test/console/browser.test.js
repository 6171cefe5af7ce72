/** Runs all browser tests in one process, so that they share a server. */
import { after, before, describe } from 'node:test';
import { begin, end, short } from './world.js';

before(begin);
after(end);

// Each test has its own buckets and page. Some long tests change the cluster, so they run one at a time.
describe('the console', { concurrency: short ? 2 : 1 }, async () => {
  await import('./objects.js');
  await import('./browsing.js');
  await import('./writes.js');
  await import('./losses.js');
  await import('./random-actions.js');
  await import('./undelete.js');
  await import('./history.js');
  await import('./uploads.js');
  await import('./settings.js');
  await import('./conflicts.js');
  await import('./valid-input.js');
  await import('./locks.js');
  await import('./events.js');
  await import('./dialogs.js');
  await import('./messages.js');
  // This suite's server starts while the other tests are running.
  describe('with a login', async () => {
    await import('./users.js');
    await import('./identity.js');
    await import('./public-access.js');
    await import('./session.js');
    await import('./roles.js');
    await import('./causes.js');
    await import('./directory.js');
  });
  await import('./nodes.js');
  await import('./backups.js');
  await import('./disk-classes.js');
  await import('./looks.js');
  await import('./failures.js');
});
