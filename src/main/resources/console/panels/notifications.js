import { html } from 'lit';
import { append, descendants, ensure } from '../rules.js';
import { children, text } from '../s3.js';

/** The events that the form offers, in addition to those that a rule already has. @type {Record<string, string>} */
const EVENTS = {
  's3:ObjectCreated:*': 'Uploads',
  's3:ObjectRemoved:*': 'Deletions',
  's3:LifecycleExpiration:*': 'Lifecycle expirations',
  's3:ObjectTagging:*': 'Tag changes',
};

/** @param {string} event */
const labelOf = (event) => EVENTS[event] ?? (event.startsWith('s3:ObjectAccessed:') ? `${event} (never sent)` : event);

/** @param {Record<string, unknown>} values */
const eventsIn = (values) => Object.keys(values).filter((name) => name.startsWith('s3:'));

/** @param {Element} rule */
const arnOf = (rule) => text(rule, rule.localName.replace('Configuration', ''));

/** @param {string} arn */
function targetNameOf(arn) {
  return arn.split(':').at(arn.startsWith('arn:minio:') ? -2 : -1);
}

/** @param {string} arn */
const describeArn = (arn) => `${targetNameOf(arn)} (${arn.startsWith('arn:minio:') ? 'MinIO' : 'S3'} format)`;

/** @param {Element} rule @param {string} name */
const findFilter = (rule, name) => descendants(rule, 'FilterRule').find((filter) => text(filter, 'Name') === name);

/** @type {import('../parts/rules-panel.js').RuleKind} */
export const NOTIFICATIONS = {
  subresource: 'notification',
  removalNote: 'Events that are already waiting are still sent.',
  heading: 'Notifications',
  description: 'Sends an event to a webhook or a message broker when an object changes.',
  statusScreen: 'notifications',
  targetHint: 'The name or the ARN of a target. Ask an administrator for it',
  defaults: { 's3:ObjectCreated:*': true, 's3:ObjectRemoved:*': true },

  choices: (target, bucket) =>
    target.buckets.some((allowed) => allowed === '*' || allowed === bucket)
      ? [...target.arns].sort().map((arn) => [arn, describeArn(arn)])
      : [],

  read(rule) {
    const events = children(rule, 'Event').map((event) => event.textContent);
    const [prefix, suffix] = ['prefix', 'suffix'].map((name) => text(findFilter(rule, name), 'Value'));
    return {
      title: describeArn(arnOf(rule)),
      details: [events.map(labelOf).join(', '), prefix && `Prefix ${prefix}`, suffix && `Suffix ${suffix}`],
      values: { prefix, suffix, ...Object.fromEntries(events.map((event) => [event, true])) },
    };
  },

  fields: (dialog) =>
    html`<fieldset><legend>Events</legend>
        ${eventsIn({ ...EVENTS, ...dialog.initial }).map((event) => dialog.checkbox(event, labelOf(event)))}
      </fieldset>
      <div class="fields">
        ${dialog.input('prefix', 'Key prefix', 'Optional, such as photos/')} ${dialog.input('suffix', 'Key suffix', 'Optional, such as .jpg')}
      </div>`,

  create(root, target) {
    const rule = append(root, 'QueueConfiguration');
    append(rule, 'Queue', target.startsWith('arn:') ? target : `arn:aws:sqs:::${target}`);
    return rule;
  },

  write(rule, edits) {
    for (const event of eventsIn(edits)) {
      if (edits[event]) {
        append(rule, 'Event', event);
      } else {
        children(rule, 'Event')
          .find((each) => each.textContent === event)
          ?.remove();
      }
    }
    if (children(rule, 'Event').length === 0) {
      throw new Error('Choose at least one event');
    }
    for (const name of ['prefix', 'suffix'].filter((each) => each in edits)) {
      const filter = findFilter(rule, name) ?? append(ensure(rule, 'Filter', 'S3Key'), 'FilterRule');
      ensure(filter, 'Name').textContent = name;
      ensure(filter, 'Value').textContent = edits[name];
    }
  },
};
