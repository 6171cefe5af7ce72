import { html } from 'lit';
import { append, descendants, ensure } from '../rules.js';
import { children, text } from '../s3.js';

const MAX_PRIORITY = 2 ** 31 - 1;

/** The options of a rule: the XML element, its label and a hint. */
const OPTIONS = [
  ['ExistingObjectReplication', 'Existing objects', 'Scans the bucket, and also sends the objects that are older than the rule'],
  ['DeleteMarkerReplication', 'Delete markers', 'A deleted object is also hidden at the destination, which keeps its versions'],
  ['DeleteReplication', 'Permanent deletions', 'Deleting a version here also destroys its replica. Works only with another Flare'],
];

/** @param {boolean} enabled */
const status = (enabled) => (enabled ? 'Enabled' : 'Disabled');

/** Returns the elements that have a value. MinIO's clients also write empty ones. @param {Element} rule */
const prefixesOf = (rule) => descendants(rule, 'Prefix').filter((prefix) => prefix.textContent !== '');

/** @param {Element} rule */
const tagsOf = (rule) => descendants(rule, 'Tag').filter((tag) => text(tag, 'Key') !== '');

/** Returns TARGET/BUCKET. The configuration's role names the target, unless the bucket's ARN does. @param {Element} rule */
function destinationOf(rule) {
  const bucket = text(children(rule, 'Destination')[0], 'Bucket').trim();
  const role = text(rule.parentElement, 'Role').trim();
  const target =
    [bucket, role]
      .find((arn) => arn.startsWith('arn:minio:'))
      ?.split(':')
      .at(-2) ?? role.split('/').at(-1);
  return `${target}/${bucket.split(':').at(-1)}`;
}

/** Returns true if the option is enabled. A rule without a Filter replicates delete markers by default. @param {Element} rule @param {string} option */
function isOn(rule, option) {
  const written = text(children(rule, option)[0], 'Status').trim();
  return written ? written === 'Enabled' : option === 'DeleteMarkerReplication' && children(rule, 'Filter').length === 0;
}

/** @param {Element} rule @param {string} prefix */
function setPrefix(rule, prefix) {
  for (const old of descendants(rule, 'Prefix')) {
    old.remove();
  }
  // S3 combines a prefix with tags only inside And.
  const tags = tagsOf(rule);
  const parent = tags.length > 0 ? ensure(rule, 'Filter', 'And') : (children(rule, 'Filter')[0] ?? rule);
  append(parent, 'Prefix', prefix);
  parent.append(...tags);
}

/** @type {import('../parts/rules-panel.js').RuleKind} */
export const REPLICATION = {
  subresource: 'replication',
  removalNote: 'Unsent changes that match only this rule are not replicated.',
  heading: 'Replication',
  description: 'Copies objects to a bucket in another store. Both buckets need versioning.',
  statusScreen: 'replication',
  targetHint: 'The target and its bucket, such as west/photos-copy. Ask an administrator for them',
  defaults: { enabled: true, prefix: '', ExistingObjectReplication: true, DeleteMarkerReplication: true },

  choices: (target, bucket) =>
    target.pairs
      .filter((pair) => pair.startsWith(`${bucket}:`))
      .map((pair) => `${target.name}/${pair.split(':')[1]}`)
      .map((destination) => [destination, destination]),

  read(rule) {
    const enabled = text(rule, 'Status').trim() === 'Enabled';
    const prefix = prefixesOf(rule)[0]?.textContent ?? '';
    const options = OPTIONS.filter(([option]) => isOn(rule, option));
    return {
      title: destinationOf(rule) + (enabled ? '' : ' (disabled)'),
      details: [
        prefix ? `Prefix ${prefix}` : 'All keys',
        ...tagsOf(rule).map((tag) => `Tag ${text(tag, 'Key')}=${text(tag, 'Value')}`),
        ...options.map(([, label]) => label),
      ],
      values: { enabled, prefix, ...Object.fromEntries(options.map(([option]) => [option, true])) },
    };
  },

  fields: (dialog) =>
    html`${dialog.input('prefix', 'Key prefix', 'Leave empty for all objects')}
      <fieldset><legend>Also replicate</legend>${OPTIONS.map(([option, label, hint]) => dialog.checkbox(option, label, hint))}</fieldset>
      ${dialog.checkbox('enabled', 'Enabled', 'A disabled rule skips changes. To keep them for later, pause the replication instead')}`,

  create(root, destination, bucket) {
    const [target, remote] = destination.split('/');
    const highest = Math.max(0, ...children(root, 'Rule').map((other) => Number(text(other, 'Priority'))));
    const rule = append(root, 'Rule');
    append(rule, 'ID', `console-${Date.now()}`);
    append(rule, 'Priority', String(Math.min(highest + 1, MAX_PRIORITY)));
    append(rule, 'Filter');
    const arn = destination.startsWith('arn:') ? destination : `arn:minio:replication::${target}:${remote || bucket}`;
    append(append(rule, 'Destination'), 'Bucket', arn);
    return rule;
  },

  write(rule, edits) {
    if ('enabled' in edits) {
      ensure(rule, 'Status').textContent = status(edits.enabled);
    }
    if ('prefix' in edits) {
      setPrefix(rule, edits.prefix);
    }
    for (const [option] of OPTIONS.filter(([name]) => name in edits)) {
      ensure(rule, option, 'Status').textContent = status(edits[option]);
    }
  },
};
