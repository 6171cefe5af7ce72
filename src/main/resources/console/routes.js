/** Client-side routes. They use the URL fragment, so they work behind any proxy and path prefix. */

/**
 * @typedef {object} Route
 * @property {string} screen
 * @property {string} name a bucket name, a user name, or empty
 * @property {string} path the key of a folder or an object in the bucket
 * @property {Record<string, string>} query
 */

/** @param {string} part */
function decode(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

/** @param {string} hash @returns {Route} */
export function parse(hash) {
  const [address, query = ''] = hash.replace(/^#?\/?/, '').split('?', 2);
  const [screen, name = '', ...path] = address.split('/');
  return {
    screen: screen || 'overview',
    name: decode(name),
    path: path.map(decode).join('/'),
    query: Object.fromEntries(new URLSearchParams(query)),
  };
}

/**
 * @param {string} screen
 * @param {string} [name]
 * @param {string} [path]
 * @param {Record<string, string>} [query] parameters with empty values are omitted
 */
export function link(screen, name = '', path = '', query = {}) {
  const steps = name === '' ? [screen] : path === '' ? [screen, name] : [screen, name, ...path.split('/')];
  const parameters = new URLSearchParams(Object.entries(query).filter(([, value]) => value !== '')).toString();
  return `#/${steps.map(encodeURIComponent).join('/')}${parameters ? `?${parameters}` : ''}`;
}

/** @param {string} address a result of {@link link} */
export function go(address) {
  location.hash = address;
}
