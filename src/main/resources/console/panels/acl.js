import { Panel } from '../parts/panel.js';
import { children, s3, text } from '../s3.js';
import { conditionally } from '../settings.js';

const EVERYBODY = 'http://acs.amazonaws.com/groups/global/AllUsers';
const USERS = 'http://acs.amazonaws.com/groups/global/AuthenticatedUsers';

/** Lets the user select a canned ACL. A custom ACL can only be viewed and edited with an S3 client. @extends {Panel<string>} */
export class Acl extends Panel {
  subresource = 'acl';
  heading = 'Access control list';
  description = 'The legacy way to grant permissions. ACLs have no effect while object ownership is set to “Bucket owner enforced”.';

  /** @param {Element | undefined} root */
  parse(root) {
    const owner = text(children(root, 'Owner')[0], 'ID');
    const grants = children(children(root, 'AccessControlList')[0], 'Grant')
      .map((grant) => ({ to: children(grant, 'Grantee')[0], right: text(grant, 'Permission') }))
      .filter(({ to }) => text(to, 'ID') !== owner)
      .map(({ to, right }) => `${text(to, 'URI') || text(to, 'ID')} ${right}`)
      .sort()
      .join();
    return (
      {
        '': 'private',
        [`${EVERYBODY} READ`]: 'public-read',
        [`${EVERYBODY} READ,${EVERYBODY} WRITE`]: 'public-read-write',
        [`${USERS} READ`]: 'authenticated-read',
      }[grants] ?? 'other'
    );
  }

  /** @param {string} value @param {string} etag */
  async write(value, etag) {
    await conditionally(etag, (headers) => s3('PUT', this.bucket, '', { query: { acl: '' }, headers: { ...headers, 'x-amz-acl': value } }));
  }

  form() {
    /** @type {[string, string, string][]} */
    const choices = [
      ['private', 'Private: only the owner has access', ''],
      ['authenticated-read', 'Authenticated users can list objects', ''],
      ['public-read', 'Public: anyone can list objects', ''],
      ['public-read-write', 'Public: anyone can list and write objects', 'Anyone can fill your disks.'],
    ];
    return this.radios(this.stored === 'other' ? [...choices, ['other', 'Custom ACL', 'Set by an S3 client.']] : choices);
  }
}
customElements.define('flare-panel-acl', Acl);
