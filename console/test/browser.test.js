/** All tests with a browser, in one process: they share a server. */
import { after, before, describe } from 'node:test';
import { begin, end, short } from './world.js';

before(begin);
after(end);

// Each test has buckets and a page of its own; among the long ones are some that change the cluster.
describe('the console', { concurrency: short ? 2 : 1 }, async () => {
  await import('./objects.js');
  await import('./uploads.js');
  await import('./settings.js');
  await import('./locks.js');
  // Its server starts while other tests go on.
  describe('with a login', async () => {
    await import('./users.js');
  });
  await import('./nodes.js');
  await import('./looks.js');
  await import('./failures.js');
});
