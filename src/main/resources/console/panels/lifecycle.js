import { html } from 'lit';
import { count } from '../format.js';
import { assess, describe } from '../loss.js';
import { note } from '../parts/blocks.js';
import { Dialog } from '../parts/dialog.js';
import { Panel } from '../parts/panel.js';
import { children, escaped, text } from '../s3.js';

/**
 * @typedef {object} Rule
 * @property {string} id
 * @property {string} prefix
 * @property {number} objects days until objects expire, or 0 for never
 * @property {number} versions days until noncurrent versions expire
 * @property {number} uploads days until incomplete multipart uploads are aborted
 * @property {string} [other] the original XML, if the form cannot represent the rule
 * @property {string[][]} [settings] the names and values in that XML
 */

/** The age fields of a rule, with their labels. @type {[field: 'objects' | 'versions' | 'uploads', label: string][]} */
const AGES = [
  ['objects', 'Delete objects after'],
  ['versions', 'Delete older versions after'],
  ['uploads', 'Abort incomplete uploads after'],
];

/** @import { Change } from '../loss.js' */

const DAY_MILLIS = 86_400_000;

/** The id that the server gives to a rule without one. */
const GENERATED_ID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/** @extends {Panel<Rule[]>} */
export class Lifecycle extends Panel {
  subresource = 'lifecycle';
  heading = 'Lifecycle rules';
  description =
    'Expired objects are deleted at midnight (UTC). A new rule takes effect within minutes and also applies to existing objects.';

  /** @param {Element | undefined} root */
  parse(root) {
    return children(root, 'Rule').map(ruleOf);
  }

  /** Asks for confirmation of the new and changed rules. @param {Rule[]} value */
  async confirmSave(value) {
    const stored = new Set(this.stored?.map(xmlOf));
    const rules = value.filter((rule) => !stored.has(xmlOf(rule)) && effectsOf(rule).length > 0);
    return rules.length === 0 || (await new ApplyDialog().ask({ bucket: this.bucket, rules })) === true;
  }

  /** @param {Rule[]} value */
  serialize(value) {
    return value.length === 0 ? '' : `<LifecycleConfiguration>${value.map(xmlOf).join('')}</LifecycleConfiguration>`;
  }

  /** @param {Rule[]} value */
  form(value) {
    const add = () => {
      this.value = [...value, { id: '', prefix: '', objects: 30, versions: 0, uploads: 0 }];
    };
    return html`${value.map((rule, place) => this.rule(rule, place, value))}
      <div><button type="button" class="button" @click=${add}>Add rule</button></div>`;
  }

  /** @param {Rule} rule @param {number} place @param {Rule[]} all */
  rule(rule, place, all) {
    const remove = () => {
      this.value = all.filter((_, other) => other !== place);
    };
    const change = (/** @type {Partial<Rule>} */ more) => {
      this.value = all.map((each, other) => (other === place ? { ...each, ...more } : each));
    };
    return html`<fieldset class="stack"><legend>${rule.id.replace(GENERATED_ID, '') || `Rule ${place + 1}`}</legend>
      ${
        rule.other
          ? html`<dl class="facts">${rule.settings?.map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>
        <p class="hint">Use an S3 client to edit this rule.</p>`
          : this.ages(rule, change)
      }
      <div><button type="button" class="button" aria-label=${`Remove rule ${place + 1}`} @click=${remove}>Remove</button></div>
    </fieldset>`;
  }

  /** @param {Rule} rule @param {(more: Partial<Rule>) => void} change */
  ages(rule, change) {
    return html`<label class="field"><span>Key prefix</span>
        <input type="text" .value=${rule.prefix} @input=${(/** @type {any} */ event) => change({ prefix: event.target.value })} />
        <small>Leave empty for all objects</small>
      </label>
      ${rule.prefix === rule.prefix.trim() ? '' : note('The prefix begins or ends with a space, and matches only keys with that space.', 'warn')}
      <div class="fields">
        ${AGES.map(
          ([field, label]) => html`<label class="field"><span>${label}</span>
            <input type="number" min="1" .value=${String(rule[field] || '')}
              @input=${(/** @type {any} */ event) => change({ [field]: Number(event.target.value) || 0 })} />
            <small>In days. Leave empty for never</small>
          </label>`,
        )}
      </div>`;
  }
}
customElements.define('flare-panel-lifecycle', Lifecycle);

/** Says what rules delete. Saving does not wait for the count, which can take long. @extends {Dialog<boolean>} */
class ApplyDialog extends Dialog {
  static properties = Dialog.reactive('losses');

  heading = 'Apply the lifecycle rules?';
  action = 'Apply';
  dangerous = true;
  bucket = '';
  /** @type {Rule[]} */
  rules = [];
  /** @type {string[]} */
  losses = [];

  connectedCallback() {
    super.connectedCallback();
    void this.prepare(async (signal) => ({ losses: await Promise.all(this.rules.map((rule) => lossOf(this.bucket, rule, signal))) }));
  }

  content() {
    return this.rules.map(
      (rule, place) => html`<p>In ${rule.prefix ? html`“<span class="key">${rule.prefix}</span>”` : 'the whole bucket'}, this deletes
        ${new Intl.ListFormat('en').format(effectsOf(rule))}. It starts within minutes.</p>
        <div role="status">${this.failure ? '' : note(this.losses[place] ?? 'Counting…', 'warn')}</div>`,
    );
  }

  async act() {
    return true;
  }
}
customElements.define('flare-apply-lifecycle', ApplyDialog);

/** Describes the existing data that has reached the rule's ages. @param {string} bucket @param {Rule} rule @param {AbortSignal} signal */
async function lossOf(bucket, { prefix, objects, versions }, signal) {
  const isOlder = (/** @type {string} */ time, /** @type {number} */ days) => Date.now() - Date.parse(time) > days * DAY_MILLIS;
  /** @param {Change["kind"]} kind @param {Change["selects"]} selects */
  const losses = async (kind, selects) =>
    describe(await assess({ bucket, items: [{ key: prefix, folder: true }], kind, selects }, signal), 'For now, this');
  // An object's age is that of its latest version. An older version's age starts when the next version was written.
  let since = '';
  const found = [
    objects &&
      (await losses('delete', ({ latest, modified }) => {
        since = latest ? modified : since;
        return isOlder(since, objects);
      })),
    versions &&
      (await losses('deleteVersions', ({ latest, modified }) => {
        const isDue = !latest && isOlder(since, versions);
        since = modified;
        return isDue;
      })),
  ];
  return found.filter(Boolean).join(' ') || (objects || versions ? 'Nothing is that old yet.' : 'Their parts can’t be restored.');
}

/** Describes what a rule deletes. @param {Rule} rule */
function effectsOf({ objects, versions, uploads }) {
  return [
    objects > 0 ? `every object older than ${count(objects, 'day')}` : '',
    versions > 0 ? `every older version ${count(versions, 'day')} after it was replaced or deleted` : '',
    uploads > 0 ? `every incomplete upload older than ${count(uploads, 'day')}` : '',
  ].filter(Boolean);
}

/** @param {Element} rule @returns {Rule} */
function ruleOf(rule) {
  const filter = children(rule, 'Filter')[0];
  const days = (/** @type {string} */ action, /** @type {string} */ name) => Number(text(children(rule, action)[0], name)) || 0;
  const shown = {
    id: text(rule, 'ID'),
    prefix: text(filter, 'Prefix') || text(rule, 'Prefix'),
    objects: days('Expiration', 'Days'),
    versions: days('NoncurrentVersionExpiration', 'NoncurrentDays'),
    uploads: days('AbortIncompleteMultipartUpload', 'DaysAfterInitiation'),
  };
  // The rule is editable only if the form fields capture all of its elements.
  const leaves = Array.from(rule.getElementsByTagName('*')).filter(
    (element) => element.children.length === 0 && element.textContent !== '',
  );
  const actual = leaves.map((element) => `${element.localName}=${element.textContent}`);
  const settings = leaves
    .filter((leaf) => leaf.localName !== 'ID')
    .map((leaf) => [`${leaf.parentElement?.localName} ${leaf.localName}`.replace(/^(Rule|And) /, ''), leaf.textContent]);
  return actual.sort().join('\n') === leavesOf(shown).sort().join('\n')
    ? shown
    : { ...shown, settings, other: new XMLSerializer().serializeToString(rule) };
}

/** Returns the leaf elements that {@link xmlOf} writes for the rule. @param {Rule} rule */
function leavesOf({ id, prefix, objects, versions, uploads }) {
  return [
    `ID=${id}`,
    'Status=Enabled',
    ...(prefix ? [`Prefix=${prefix}`] : []),
    ...(objects ? [`Days=${objects}`] : []),
    ...(versions ? [`NoncurrentDays=${versions}`] : []),
    ...(versions && !objects ? ['ExpiredObjectDeleteMarker=true'] : []),
    ...(uploads ? [`DaysAfterInitiation=${uploads}`] : []),
  ];
}

/** Converts a rule to XML. A rule that expires older versions also removes expired delete markers. @param {Rule} rule */
function xmlOf({ id, prefix, objects, versions, uploads, other }) {
  if (other) {
    return other;
  }
  const markers = versions > 0 ? '<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>' : '';
  const actions = [
    objects > 0 ? `<Expiration><Days>${objects}</Days></Expiration>` : markers,
    versions > 0 ? `<NoncurrentVersionExpiration><NoncurrentDays>${versions}</NoncurrentDays></NoncurrentVersionExpiration>` : '',
    uploads > 0
      ? `<AbortIncompleteMultipartUpload><DaysAfterInitiation>${uploads}</DaysAfterInitiation></AbortIncompleteMultipartUpload>`
      : '',
  ];
  return `<Rule><ID>${escaped(id)}</ID><Filter><Prefix>${escaped(prefix)}</Prefix></Filter><Status>Enabled</Status>${actions.join('')}</Rule>`;
}
