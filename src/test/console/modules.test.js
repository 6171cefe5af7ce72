/** Unit tests for the console modules that need no browser. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { CLIENTS } from '../../main/resources/console/clients.js';
import { checksumOf, crc32c } from '../../main/resources/console/crc32c.js';
import { Eta } from '../../main/resources/console/eta.js';
import { duration, lastPart, sentence, size } from '../../main/resources/console/format.js';
import { concerns, repair } from '../../main/resources/console/health.js';
import { decodeWords, encodeWords } from '../../main/resources/console/metadata.js';
import { partBytes } from '../../main/resources/console/multipart.js';
import { grantOf, userStatement } from '../../main/resources/console/policies.js';
import { link, parse } from '../../main/resources/console/routes.js';
import { address } from '../../main/resources/console/s3.js';

test('computes CRC-32C as in RFC 3720, however the input is split', () => {
  assert.equal(crc32c(new TextEncoder().encode('123456789')), 0xe3069283);
  assert.equal(crc32c(new Uint8Array(32)), 0x8a9136aa);
  assert.equal(checksumOf(''), 'AAAAAA==');
  const bytes = Uint8Array.from({ length: 1000 }, (_, index) => (index * 7919) >> 3);
  for (const cut of [0, 1, 7, 8, 9, 500, 999]) {
    assert.equal(crc32c(bytes.subarray(cut), crc32c(bytes.subarray(0, cut))), crc32c(bytes));
  }
});

test('parses every generated link back to its route', () => {
  for (const path of ['', 'a', 'a/', '/', 'a//b/', 'a/../b', '%2F?#&=+ ü🎉', ' ']) {
    const query = { find: 'x&y=z #1' };
    assert.deepEqual(parse(link('browse', 'bucket', path, query)), { screen: 'browse', name: 'bucket', path, query });
  }
  assert.equal(parse('').screen, 'overview');
});

test('prevents browsers from resolving dot segments in a key', () => {
  const reached = (/** @type {string} */ key) => new URL(address('bucket', key), 'http://host/console/').pathname;
  assert.equal(reached('a b/c'), '/console/s3/bucket/a%20b/c');
  assert.equal(reached('a/../b'), '/console/s3/bucket/a%2F..%2Fb');
  assert.equal(reached('/a//b'), '/console/s3/bucket//a//b');
});

test('chooses a part size that needs at most 10,000 parts', () => {
  const mebibyte = 1024 * 1024;
  assert.equal(partBytes(17 * mebibyte), 16 * mebibyte);
  for (const bytes of [160_000 * mebibyte, 160_001 * mebibyte, 5 * 1024 * 1024 * mebibyte]) {
    assert.ok(Math.ceil(bytes / partBytes(bytes)) <= 10_000);
  }
});

test('edits a statement only if it is exactly one that the console writes', () => {
  const grant = /** @type {const} */ ({ user: 'ada', level: 'write' });
  const statement = { Sid: 'ConsoleUser1', ...userStatement('b', grant) };
  assert.deepEqual(grantOf('b', statement), grant);
  for (const edit of [{ Effect: 'Deny' }, { Resource: 'arn:aws:s3:::b/ada/*' }, { Condition: {} }, { Principal: '*' }]) {
    assert.equal(grantOf('b', { ...statement, ...edit }), undefined);
  }
});

test('reads and writes metadata that is not ASCII', () => {
  assert.equal(decodeWords('=?UTF-8?Q?Jos=C3=A9_A?='), 'José A');
  for (const text of ['plain', 'José', '🎉 & ü']) {
    assert.equal(decodeWords(encodeWords(text)), text);
  }
});

test('estimates the remaining time only after enough samples', () => {
  const eta = new Eta();
  eta.see(1000, 0);
  assert.equal(eta.secondsLeft, null);
  eta.see(900, 10_000);
  assert.equal(eta.secondsLeft, 90);
  eta.see(2000, 11_000);
  assert.equal(eta.secondsLeft, null);
});

test('formats sizes, durations and names', () => {
  assert.deepEqual([0, 1023, 1024, 10 * 1024, 1024 ** 3 * 1.5].map(size), ['0 B', '1023 B', '1.0 KiB', '10 KiB', '1.5 GiB']);
  assert.deepEqual([5, 90, 130, 3700, 200_000].map(duration), ['5 s', '90 s', '2 min', '1 h 2 min', '2 days']);
  assert.deepEqual(['a', 'a/b', 'a/b/'].map(lastPart), ['a', 'b', 'b/']);
});

test('rewrites the server’s advice for the console, and leaves names alone', () => {
  for (const [given, shown] of [
    ["it is broken; run 'flare fsck --disks' to list them", 'It is broken; use “Check the disks” on the Jobs screen to list them.'],
    ["Check, then run 'flare repair resume --orphans'", "Check, then use an option of the command 'flare repair resume'."],
    ["See 'flare raft status'", "See 'flare raft status'."],
    ['The server requires TLS. Add --tls', 'The server requires TLS. Use the option “Connect with TLS”.'],
    ['To keep them, add --ignore-encryption-rules', 'To keep them, use the command line.'],
    ['The limit is 20971520 bytes, or 12 bytes', 'The limit is 20 MiB, or 12 bytes.'],
    ['No such key: draft --final.txt', 'No such key: draft --final.txt.'],
  ]) {
    assert.equal(sentence(new Error(given)), shown);
    assert.equal(sentence(shown), shown);
  }
});

test('replaces the messages of JavaScript errors', (context) => {
  context.mock.method(console, 'error', () => {});
  assert.match(sentence(new TypeError('x is null')), /^The browser could not complete this action/);
  assert.match(sentence(new SyntaxError('Unexpected token (line 2 column 3)')), /^The text is not valid JSON.*\(line 2 column 3\)\.$/);
});

test('generates the same client configurations as the CLI', { skip: process.env.CONSOLE_TESTS === 'short' && 'takes long' }, async () => {
  const flare = process.env.FLARE ?? fileURLToPath(new URL('../../../flare', import.meta.url));
  const server = { endpoint: 'https://s3.example.com:8443', region: 'eu-1', accessKey: 'KEY', secretKey: 'SECRET-KEY', bucket: 'photos' };
  const options = ['--endpoint', server.endpoint, '--region', server.region, '--access-key', server.accessKey, '--bucket', server.bucket];
  for (const [client, { text }] of Object.entries(CLIENTS)) {
    const { stdout } = await promisify(execFile)(flare, ['client-config', client, '--no-virtual-host', ...options]);
    assert.equal(text(server), stdout.replace(/^# Replace SECRET-KEY with.*\n/, ''));
  }
});

test('says first that data cannot be rebuilt, and promises no healing', () => {
  const alarm = 'some data cannot be rebuilt, because too many disks have failed';
  const heal = { name: 'heal', state: 'idle', secondsLeft: 333, alarm, alarmKind: 'unreadable_data' };
  const status = {
    obstacles: [],
    warnings: [],
    nodes: [{ id: 1, url: 'http://127.0.0.1:9000', state: 'lost', copies: 31 }],
    counts: { repairs: 93 },
    workers: [heal],
  };
  assert.deepEqual(
    concerns(status).map((concern) => concern.description),
    [alarm, 'It held 31 chunks. If you can, bring its disk back with its data.'],
  );
  assert.match(repair(status), /Check the disks/);
  assert.equal(
    repair({ ...status, workers: [{ ...heal, alarm: null, alarmKind: null }] }),
    '93 chunks have too few copies. Healing is waiting.',
  );
});

test('lets a user read the state of versioning, and recognizes a grant without that action', () => {
  const grant = /** @type {const} */ ({ user: 'anna', level: 'write' });
  const statement = userStatement('photos', grant);
  const Action = statement.Action.filter((action) => action !== 's3:GetBucketVersioning');
  assert.equal(Action.length, statement.Action.length - 1);
  assert.deepEqual(grantOf('photos', { ...statement, Action }), grant);
});
