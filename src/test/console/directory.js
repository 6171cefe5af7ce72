/** Tests the login through a directory. The LDAP library's own server is the directory. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { assertReadable } from './readable.js';
import { Server } from './server.js';
import { logIn, ROOT } from './users.js';
import { open, visitLong } from './world.js';

const GROUP = 'cn=\\<b\\>staff,dc=example';
const ENTRIES = `dn: dc=example
objectClass: domain

dn: uid=anna,dc=example
objectClass: account
objectClass: simpleSecurityObject
userPassword: anna's password

dn: ${GROUP}
objectClass: groupOfNames
member: uid=anna,dc=example
`;

/** Runs the steps with a server that has a directory. @param {(server: Server) => Promise<void>} steps */
async function withDirectory(steps) {
  const folder = mkdtempSync(join(tmpdir(), 'flare-directory-'));
  writeFileSync(join(folder, 'entries.ldif'), ENTRIES);
  const libraries = fileURLToPath(new URL('../../../target/lib/*', import.meta.url));
  const source = fileURLToPath(new URL('LoopbackDirectory.java', import.meta.url));
  const directory = spawn('java', ['-cp', libraries, source, join(folder, 'entries.ldif')], { stdio: ['ignore', 'pipe', 'inherit'] });
  try {
    const [port] = await once(directory.stdout, 'data', { signal: AbortSignal.timeout(60_000) });
    const server = await Server.start({
      FLARE_ROOT_ACCESS_KEY: ROOT.access,
      FLARE_ROOT_SECRET_KEY: ROOT.secret,
      FLARE_ADMIN_TOKEN: ROOT.secret,
      FLARE_LDAP_URL: `ldap://127.0.0.1:${String(port).trim()}`,
      FLARE_LDAP_INSECURE: 'true',
      FLARE_LDAP_USER_BASE: 'dc=example',
      FLARE_LDAP_GROUP_BASE: 'dc=example',
    });
    await steps(server).finally(() => server.stop());
  } finally {
    directory.kill();
    rmSync(folder, { recursive: true });
  }
}

visitLong('logs in with a directory account, and with an access key on request', (page) =>
  withDirectory(async (server) => {
    /** @param {string} password */
    const submit = async (password) => {
      await page.getByLabel('User name').fill('Anna');
      await page.getByLabel('Password').fill(password);
      await page.getByRole('button', { name: 'Log in' }).click();
    };
    await open(page, 'keys', server);
    await submit('wrong');
    await assertReadable(page.getByText('The user name or the password is incorrect'));
    await submit("anna's password");
    await assertReadable(page.getByText(/has no permissions on this server/));

    for (const path of [`ldap?dn=${encodeURIComponent(GROUP)}`, 'policies/readonly']) {
      const headers = { Authorization: `Bearer ${ROOT.secret}` };
      assert.ok((await fetch(`${server.admin}/admin/groups/staff/${path}`, { method: 'PUT', headers })).ok);
    }
    await submit("anna's password");
    await page.getByRole('button', { name: /New.* key/ }).click();
    assert.equal(await page.getByLabel('Expires').locator('option:checked').textContent(), 'Never');
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: /theme and account/ }).click();
    await page.getByRole('button', { name: 'Log out' }).click();

    await page.getByLabel('Password').fill('not a secret key');
    await page.getByRole('button', { name: 'Use an access key' }).click();
    assert.equal(await page.getByLabel('Secret key').inputValue(), '');
    await logIn(page, ROOT);
    await page.getByRole('button', { name: /theme and account/ }).waitFor();
    await open(page, 'groups', server);
    await page.getByRole('link', { name: 'staff' }).click();
    await assertReadable(page.getByText(`linked to ${GROUP}`));
    await page.getByRole('link', { name: 'anna' }).click();
    await assertReadable(page.getByText('This user is uid=anna,dc=example'));
  }),
);
