/**
 * Client for all server calls except S3 (see s3.js). URLs are relative, so the console works under any path prefix.
 */

/**
 * @typedef {object} Me the current user, and the features of this server
 * @property {"open" | "key" | "oidc" | "ldap"} login
 * @property {string} name
 * @property {string} accessKey the user's id after a login through a provider, which has no key
 * @property {boolean} administrator
 * @property {boolean} viewOnly true if the key has a limit or an expiry, so that the server rejects administrative changes
 * @property {boolean} ownKeys true if the user may manage their own access keys
 * @property {string} version
 * @property {string | null} publicUrl
 * @property {string[]} features
 * @property {string} cluster
 */

/** An error response, with the server's message. */
export class ServerError extends Error {
  /**
   * @param {number} status
   * @param {string} message
   * @param {{ code?: string, retryAfter?: number }} [more]
   */
  constructor(status, message, { code = '', retryAfter = 0 } = {}) {
    super(message);
    this.status = status;
    this.code = code;
    this.retryAfter = retryAfter;
  }
}

/** The request got no response, because the network or the server is down. */
export class Unreachable extends Error {
  constructor(method = 'GET') {
    const outcome = ['GET', 'HEAD'].includes(method) ? '' : ', so the request may or may not have taken effect';
    super(`The server is not responding${outcome}. Check your connection.`);
  }
}

/** Fires "login" when the session has ended, and "other" when a different user has logged in. */
export const events = new EventTarget();

/** @type {Me | null} */
let current = null;

/** @returns {Me} */
export function me() {
  if (current === null) {
    throw new Error('Not logged in yet');
  }
  return current;
}

/** @param {string} feature */
export function has(feature) {
  return me().features.includes(feature);
}

/** Returns the header that every modifying request must carry. The server checks it against the session. */
export function ownHeaders() {
  return { 'X-Flare-Console': current?.accessKey ?? '' };
}

/**
 * Fires "login" if the HTTP status shows that the session has expired, or "other" if a different user has logged in.
 * Status 409 can also have unrelated causes, so the server is first asked who is logged in.
 * @param {number} status
 */
export async function noticeStatus(status) {
  if (current !== null && status === 401) {
    events.dispatchEvent(new Event('login'));
  } else if (current !== null && status === 409) {
    const response = await fetch('me', { cache: 'no-store' }).catch(() => null);
    if (response?.ok && (await response.json()).accessKey !== current.accessKey) {
      events.dispatchEvent(new Event('other'));
    }
  }
}

/** Undoes the changes of a compressing proxy: nginx makes an ETag weak, and Apache appends the encoding. @param {string | null} header */
export const originalEtag = (header) => (header ?? '').replace(/^W\/|-(gzip|br|zstd)(?="$)/g, '');

/** Returns true for a path segment that a browser resolves, even if it is percent-encoded. @param {string} segment */
export const isDots = (segment) => segment === '.' || segment === '..';

/** @param {string[]} segments */
export function rejectDots(segments) {
  if (segments.some(isDots)) {
    throw new Error('The names “.” and “..” cannot be used in a browser, which would send the request to another address');
  }
}

/**
 * @param {string} path relative to the page
 * @param {{ method?: string, json?: unknown, text?: string, headers?: Record<string, string>, signal?: AbortSignal }} [options]
 * @returns {Promise<Response>}
 */
export async function send(path, { method = 'GET', json, text, headers: more, signal } = {}) {
  rejectDots(path.split('?')[0].split('/'));
  /** @type {Record<string, string>} */
  const headers = { ...more, ...(method === 'GET' ? {} : ownHeaders()) };
  if (json !== undefined) {
    headers['Content-Type'] = 'application/json';
  }
  let response;
  try {
    const body = json === undefined ? text : JSON.stringify(json);
    response = await fetch(path, { method, headers, body, signal, cache: 'no-store' });
  } catch (failure) {
    if (signal?.aborted) {
      throw failure;
    }
    throw new Unreachable(method);
  }
  if (!response.ok) {
    const error = await toError(response);
    void noticeStatus(response.status);
    throw error;
  }
  return response;
}

/** Returns an empty string if the body is not JSON, such as a proxy's error page. @param {string} body */
export function jsonError(body) {
  try {
    return String(JSON.parse(body).error ?? '');
  } catch {
    return '';
  }
}

/** @param {Response} response */
async function toError(response) {
  const retryAfter = Number(response.headers.get('Retry-After')) || 0;
  const sentence = jsonError(await response.text().catch(() => ''));
  return new ServerError(response.status, sentence || `The server returned status ${response.status}.`, { retryAfter });
}

/**
 * @param {string} path relative to /admin/, with its query
 * @param {Parameters<typeof send>[1]} [options]
 */
export async function admin(path, options) {
  const response = await send(`admin/${path}`, options);
  return response.json().catch((failure) => Promise.reject(options?.signal?.aborted ? failure : new Unreachable(options?.method)));
}

/** Reads all pages of a list. @param {string} path ends with "?" or "&" @param {string} field @param {AbortSignal} [signal] */
export async function adminList(path, field, signal) {
  const all = [];
  for (let after = ''; after !== null;) {
    const page = await admin(`${path}after=${encodeURIComponent(after)}`, { signal });
    all.push(...page[field]);
    after = page.next;
  }
  return all;
}

/**
 * Yields the JSON lines of a streamed progress response as they arrive.
 * @param {string} path relative to /admin/
 * @param {AbortSignal} signal
 */
export async function* adminLines(path, signal) {
  const response = await send(`admin/${path}`, { method: 'POST', signal });
  const reader = /** @type {ReadableStream<Uint8Array>} */ (response.body).getReader();
  const decoder = new TextDecoder();
  let rest = '';
  for (;;) {
    const { done, value } = await reader.read();
    rest += decoder.decode(value, { stream: !done });
    const lines = rest.split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines.filter((each) => each.trim() !== '')) {
      yield JSON.parse(line);
    }
    if (done) {
      return;
    }
  }
}

/** @returns {Promise<Me | null>} null if the user must log in */
export async function whoAmI() {
  try {
    const response = await send('me');
    current = await response.json();
  } catch (failure) {
    if (!(failure instanceof ServerError && failure.status === 401)) {
      throw failure;
    }
    current = null;
  }
  return current;
}

/** @param {string} accessKey @param {string} secretKey */
export async function login(accessKey, secretKey) {
  await send('login', { method: 'POST', json: { accessKey, secretKey } });
}

/** @param {string} username @param {string} password */
export async function loginWithDirectory(username, password) {
  await send('login/ldap', { method: 'POST', json: { username, password } });
}

/** @returns {Promise<boolean>} */
export async function hasDirectory() {
  return (await (await send('login/ldap')).json()).enabled;
}

export async function logout() {
  await send('login', { method: 'DELETE' });
  current = null;
  events.dispatchEvent(new Event('login'));
}

/**
 * Creates a presigned URL for downloading one object.
 * @param {{ bucket: string, key: string, version?: string, seconds: number }} wanted
 * @returns {Promise<string>}
 */
export async function share(wanted) {
  const response = await send('share', { method: 'POST', json: wanted });
  return (await response.json()).url;
}

/** Returns the S3 endpoint: the configured public URL, or else the origin of a presigned URL. */
export async function endpoint() {
  const known = me().publicUrl;
  if (known !== null) {
    return known.replace(/\/+$/, '');
  }
  try {
    return new URL(await share({ bucket: 'bucket', key: 'key', seconds: 60 })).origin;
  } catch {
    return `${location.protocol}//${location.hostname}:8000`;
  }
}
