/** Runs a Flare server in a temporary directory, on free ports. */
import { spawn } from 'node:child_process';
import { createWriteStream, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const HOME = fileURLToPath(new URL('../../..', import.meta.url));
const PORTS = 8;
const START_SECONDS = 600;
const ATTEMPTS = 5;

/** @param {number} port */
const isFree = (port) =>
  new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });

/** Returns the first of several consecutive free ports, which the data nodes of one process need. */
async function freePorts() {
  const [from, to] = (process.env.FLARE_TEST_PORTS ?? '20000-32000').split('-').map(Number);
  for (;;) {
    const first = from + PORTS * Math.floor((Math.random() * (to - from)) / PORTS);
    const free = await Promise.all(Array.from({ length: PORTS }, (_, index) => isFree(first + index)));
    if (free.every(Boolean)) {
      return first;
    }
  }
}

export class Server {
  /** @param {Record<string, string>} [environment] */
  static async start(environment = {}) {
    for (let attempt = 1; ; attempt++) {
      const server = new Server(await freePorts(), environment);
      try {
        await server.#awaitReady();
        return server;
      } catch (failure) {
        // Another process may have taken a port since it was checked.
        if (attempt === ATTEMPTS || !readFileSync(server.log, 'utf8').includes('in use')) {
          throw failure;
        }
      }
    }
  }

  /** @param {number} first port @param {Record<string, string>} environment */
  constructor(first, environment) {
    this.directory = mkdtempSync(join(tmpdir(), 'flare-console-'));
    /** The S3 endpoint. */
    this.objects = `http://localhost:${first}`;
    this.admin = `http://localhost:${first + 1}`;
    /** The URL of the first data node. */
    this.data = `http://127.0.0.1:${first + 3}`;
    this.console = `${this.admin}/console/`;
    this.log = join(this.directory, 'server.log');
    const output = createWriteStream(this.log);
    this.process = spawn(process.env.FLARE ?? join(HOME, 'flare'), ['server'], {
      cwd: this.directory,
      env: {
        // The optimizing compiler does not pay off for a server that runs for only minutes.
        FLARE_WARM_UP: 'never',
        FLARE_JAVA_OPTS: '-Xmx1g -XX:TieredStopAtLevel=1',
        ...process.env,
        FLARE_DATA_DIR: join(this.directory, 'data'),
        FLARE_PORT: String(first),
        FLARE_ADMIN_PORT: String(first + 1),
        FLARE_RAFT_PORT: String(first + 2),
        FLARE_DATA_PORT: String(first + 3),
        ...environment,
      },
    });
    this.process.stdout.pipe(output);
    this.process.stderr.pipe(output);
  }

  /** Waits until the server is ready. The timeout is long because the first start builds the server. */
  async #awaitReady() {
    for (const end = Date.now() + START_SECONDS * 1000; Date.now() < end && this.process.exitCode === null;) {
      const ready = await fetch(`${this.admin}/health/ready`).catch(() => null);
      if (ready?.ok) {
        return;
      }
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
    throw new Error(`the server did not start: see ${this.log}`);
  }

  async stop() {
    if (this.process.exitCode === null && this.process.signalCode === null) {
      const ended = new Promise((resolve) => this.process.once('exit', resolve));
      this.process.kill('SIGTERM');
      await ended;
    }
    rmSync(this.directory, { recursive: true, force: true });
  }

  /**
   * Calls the admin API, with the token that the server has stored, if any.
   * @param {string} path relative to /admin/
   * @param {{ method?: string, headers?: Record<string, string>, body?: string }} [request]
   */
  callAdmin(path, request = {}) {
    const file = join(this.directory, 'data', 'admin-token');
    const headers = { ...request.headers };
    if (existsSync(file)) {
      headers.Authorization = `Bearer ${readFileSync(file, 'utf8').trim()}`;
    }
    return fetch(`${this.admin}/admin/${path}`, { ...request, headers });
  }

  /**
   * Sends an unsigned S3 request, for servers without authentication.
   * @param {string} method
   * @param {string} path bucket and key, encoded
   * @param {string | Uint8Array<ArrayBuffer>} [body]
   * @param {Record<string, string>} [headers]
   */
  async s3(method, path, body, headers) {
    const response = await fetch(`${this.objects}/${path}`, { method, body, headers });
    const bytes = Buffer.from(await response.arrayBuffer());
    if (!response.ok) {
      throw new Error(`${method} ${path}: ${response.status} ${bytes}`);
    }
    return bytes;
  }
}
