/** Edits single rules of a bucket's XML configuration in place, so that everything that other tools wrote is kept. */
import { children } from './s3.js';
import { readSetting, writeSetting } from './settings.js';

/** Returns the XML with carriage returns escaped, because parsers convert them to line feeds. @param {Element} element */
const serialize = (element) => new XMLSerializer().serializeToString(element).replaceAll('\r', '&#13;');

/** @param {Element} root */
const rulesOf = (root) => Array.from(root.children).filter((child) => child.localName !== 'Role');

/** @param {Element} parent @param {string} name @param {string} [text] */
export function append(parent, name, text = '') {
  const child = parent.ownerDocument.createElementNS(parent.namespaceURI, name);
  child.textContent = text;
  return parent.appendChild(child);
}

/** Returns the descendant with this path, and creates it if it is missing. @param {Element} parent @param {string[]} path */
export const ensure = (parent, ...path) => path.reduce((element, name) => children(element, name)[0] ?? append(element, name), parent);

/** @param {Element} parent @param {string} name */
export const descendants = (parent, name) => Array.from(parent.getElementsByTagNameNS('*', name));

const ROOTS = { notification: 'NotificationConfiguration', replication: 'ReplicationConfiguration' };

/** One configuration of a bucket. Each change reads it again, because it may have changed since it was displayed. */
export class RuleDocument {
  /** @param {string} bucket @param {keyof typeof ROOTS} subresource @param {() => Promise<void>} verify runs before a write */
  constructor(bucket, subresource, verify) {
    this.bucket = bucket;
    this.subresource = subresource;
    this.verify = verify;
  }

  async list() {
    return rulesOf((await this.#read()).root);
  }

  /** @param {(root: Element) => void} create appends the rule */
  async add(create) {
    const { root, etag } = await this.#read();
    create(root);
    await this.#write(root, etag);
  }

  /** @param {Element} displayed a result of {@link list} @param {(rule: Element) => void} edit */
  async change(displayed, edit) {
    const { root, etag } = await this.#read();
    const rule = rulesOf(root).find((each) => each.isEqualNode(displayed));
    if (!rule) {
      throw new Error('This rule was changed or removed in the meantime. Close the dialog to see the current rules');
    }
    edit(rule);
    await this.#write(root, etag);
  }

  async #read() {
    const { root, text, etag } = await readSetting(this.bucket, this.subresource);
    if (text && !root) {
      throw new Error(`Cannot read the ${this.subresource} rules in the browser. Use 'flare bucket show'`);
    }
    return { root: root ?? document.implementation.createDocument(null, ROOTS[this.subresource]).documentElement, etag };
  }

  /** S3 has no call that deletes notification rules, and rejects an empty list of replication rules. @param {Element} root @param {string} etag */
  async #write(root, etag) {
    await this.verify();
    const removes = this.subresource === 'replication' && rulesOf(root).length === 0;
    return writeSetting(this.bucket, this.subresource, removes ? '' : serialize(root), etag);
  }
}
