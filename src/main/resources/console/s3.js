/**
 * S3 client for the endpoint under s3/. It uses XMLHttpRequest, because that API reports upload progress and parses XML.
 * DOMParser cannot be used, because the page's Trusted Types policy forbids it.
 */
import { isDots, jsonError, noticeStatus, originalEtag, ownHeaders, rejectDots, ServerError, Unreachable } from './api.js';

/**
 * @typedef {object} S3Request
 * @property {Record<string, string | number | undefined>} [query] use '' for a parameter without a value
 * @property {Record<string, string>} [headers]
 * @property {string | Blob | null} [body]
 * @property {AbortSignal} [signal]
 * @property {(sent: number) => void} [onSent]
 */

/**
 * @typedef {object} S3Response
 * @property {number} status
 * @property {(name: string) => string} header returns an empty string for a missing header
 * @property {() => [string, string][]} headers returns all readable headers, with lowercase names
 * @property {string} etag
 * @property {string} text
 * @property {Document | null} xml
 */

/**
 * Returns an object's URL. If the key has "." or ".." segments, its slashes are encoded, because browsers would otherwise
 * resolve those segments and change the key.
 * @param {string} bucket
 * @param {string} [key]
 * @param {Record<string, string | number | undefined>} [query]
 */
export function address(bucket, key = '', query = {}) {
  const path = key.split('/').some(isDots) ? encodeURIComponent(key) : key.split('/').map(encodeURIComponent).join('/');
  const parameters = Object.entries(query)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => (value === '' ? name : `${name}=${encodeURIComponent(String(value))}`));
  return `s3/${encodeURIComponent(bucket)}${key === '' ? '' : '/'}${path}${parameters.length > 0 ? `?${parameters.join('&')}` : ''}`;
}

/** Returns the header value that names the source of a copy or a rename. @param {{ bucket: string, key: string, version?: string }} source */
export const sourceHeader = ({ bucket, key, version }) =>
  `/${[bucket, key].map(encodeURIComponent).join('/')}${version ? `?versionId=${encodeURIComponent(version)}` : ''}`;

/**
 * @param {string} method
 * @param {string} bucket
 * @param {string} key
 * @param {S3Request} [wanted]
 * @returns {Promise<S3Response>} rejected with {@link ServerError} or {@link Unreachable}
 */
export function s3(method, bucket, key, { query, headers = {}, body = null, signal, onSent } = {}) {
  return new Promise((resolve, reject) => {
    rejectDots([bucket, key]);
    const request = new XMLHttpRequest();
    const abort = () => request.abort();
    request.open(method, address(bucket, key, query));
    const reads = method === 'GET' || method === 'HEAD';
    for (const [name, value] of Object.entries({ ...headers, ...(reads ? {} : ownHeaders()) })) {
      request.setRequestHeader(name, value);
    }
    if (!('Range' in headers)) {
      request.overrideMimeType('application/xml');
    }
    if (onSent) {
      request.upload.onprogress = (event) => onSent(event.loaded);
    }
    request.onload = () => {
      const response = {
        status: request.status,
        header: (/** @type {string} */ name) => request.getResponseHeader(name) ?? '',
        etag: originalEtag(request.getResponseHeader('ETag')),
        headers: () => allHeaders(request),
        text: request.responseText,
        // Ignore responseXML if the body is not XML, because the browser may put a parse error document there.
        xml: request.responseText.trimStart().startsWith('<') ? request.responseXML : null,
      };
      const error = toError(response, request);
      if (error) {
        void noticeStatus(request.status);
        reject(error);
      } else if (!reads && /<html/i.test(response.text)) {
        reject(new Error('The response is not from Flare, but from a proxy. Reload the page'));
      } else {
        resolve(response);
      }
    };
    request.onerror = () => reject(new Unreachable(method));
    const cancel = () => reject(new DOMException('cancelled', 'AbortError'));
    request.onabort = cancel;
    request.onloadend = () => signal?.removeEventListener('abort', abort);
    signal?.addEventListener('abort', abort);
    if (signal?.aborted) {
      cancel();
    } else {
      request.send(body);
    }
  });
}

/** @param {XMLHttpRequest} request @returns {[string, string][]} */
function allHeaders(request) {
  const lines = request.getAllResponseHeaders().trim().split('\r\n');
  return lines.map((line) => [line.slice(0, line.indexOf(':')).toLowerCase(), line.slice(line.indexOf(':') + 1).trim()]);
}

/**
 * Returns the error in a response, if any. A long operation can return an error body with status 200.
 * @param {S3Response} response
 * @param {XMLHttpRequest} request
 */
function toError(response, request) {
  const root = response.xml?.documentElement;
  if (response.status < 400 && root?.localName !== 'Error') {
    return null;
  }
  const code = root ? text(root, 'Code') : '';
  const sentence = (root && text(root, 'Message')) || jsonError(response.text) || defaultMessage(response.status, request.statusText);
  return new ServerError(response.status, sentence, { code, retryAfter: Number(response.header('Retry-After')) || 0 });
}

/** @param {number} status @param {string} description */
function defaultMessage(status, description) {
  if (status === 404) {
    return 'Not found. It may have been deleted.';
  }
  return status === 403 ? 'Access denied.' : `The server returned ${status} ${description}`.trim();
}

/**
 * Returns the text of the first child with this name, or an empty string.
 * @param {Element | null | undefined} element
 * @param {string} name
 */
export function text(element, name) {
  return children(element, name)[0]?.textContent ?? '';
}

/**
 * @param {Element | null | undefined} element
 * @param {string} name
 */
export function children(element, name) {
  return Array.from(element?.children ?? []).filter((child) => child.localName === name);
}

/** @param {string} value */
export function escaped(value) {
  return value.replace(/[&<>"'\r\n\t]/g, (character) => `&#${character.charCodeAt(0)};`);
}

/** Returns undefined if access is denied. @template T @param {Promise<T>} request */
export const ifAllowed = (request) => request.catch((failure) => (failure?.status === 403 ? undefined : Promise.reject(failure)));

/**
 * Awaits a request for a bucket setting, and returns the fallback value if the setting is not configured.
 * @template T
 * @param {Promise<T>} request
 * @param {T} none
 * @returns {Promise<T>}
 */
export async function or(request, none) {
  return request.catch((failure) => (failure?.status === 404 && failure.code !== 'NoSuchBucket' ? none : Promise.reject(failure)));
}
