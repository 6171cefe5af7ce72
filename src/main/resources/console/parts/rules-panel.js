/** The panel that lists and edits notification rules or replication rules. */
import { html, nothing } from 'lit';
import { me } from '../api.js';
import { link } from '../routes.js';
import { RuleDocument } from '../rules.js';
import { allTargets } from '../targets.js';
import { note, waiting } from './blocks.js';
import { confirm, problem } from './dialog.js';
import { FormDialog } from './form-dialog.js';
import { keyedList } from './keyed-list.js';
import { Part } from './part.js';

/**
 * @typedef {object} RuleKind
 * @property {'notification' | 'replication'} subresource
 * @property {string} heading
 * @property {string} description
 * @property {string} statusScreen
 * @property {string} targetHint explains how to type a target, for users who may not list the targets
 * @property {Record<string, any>} defaults the values of a new rule
 * @property {(target: import('../targets.js').Target, bucket: string) => string[][]} choices the ways in which the bucket may use the target
 * @property {(rule: Element) => { title: string, details: string[], values: Record<string, any> }} read
 * @property {(dialog: FormDialog) => unknown} fields
 * @property {(root: Element, target: string, bucket: string) => Element} create
 * @property {(rule: Element, edits: Record<string, any>) => void} write changes only the edited fields
 * @property {string} removalNote describes the effect of a removal on unsent changes
 */

/** Lists a bucket's rules of one kind. Each rule is saved separately. */
export class RulesPanel extends Part {
  static properties = Part.reactive('bucket', 'rules');

  bucket = '';
  verify = async () => {};
  /** @type {Element[] | undefined} */
  rules = undefined;

  /** @param {RuleKind} kind */
  constructor(kind) {
    super();
    this.kind = kind;
  }

  get stored() {
    return new RuleDocument(this.bucket, this.kind.subresource, this.verify);
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('bucket')) {
      this.rules = undefined;
      void this.reloadAfter();
    }
  }

  /** @param {Promise<unknown>} [change] */
  async reloadAfter(change) {
    try {
      await change;
      this.rules = await this.stored.list();
      this.failure = undefined;
    } catch (failure) {
      this.failure = failure;
    }
  }

  async add() {
    const { kind, bucket } = this;
    const choices = me().administrator ? (await allTargets()).flatMap((target) => kind.choices(target, bucket)) : undefined;
    const initial = { ...kind.defaults, target: choices?.[0]?.[0] };
    await new RuleDialog(kind, this.stored).ask({ heading: `New ${kind.subresource} rule`, choices, initial });
  }

  /** @param {Element} rule @param {string} title */
  async removeRule(rule, title) {
    const { kind, stored } = this;
    await confirm({
      heading: `Remove the rule for ${title}?`,
      description: `${kind.removalNote} Nothing is deleted at the target.`,
      action: 'Remove rule',
      dangerous: true,
      onAction: () => stored.change(rule, (current) => current.remove()),
    });
  }

  render() {
    const { heading, description, statusScreen } = this.kind;
    return html`<section class="card" aria-label=${heading}>
      <header><h2>${heading}</h2></header>
      <div class="card-body stack">
        <p class="muted">${description}</p>
        ${keyedList(this.rules ?? [], ['textContent'], (rule, index) => this.row(rule, index + 1))}
        ${this.rules || this.failure ? nothing : waiting(2)}
        ${problem(this.failure)}
        <div class="actions" ?hidden=${!this.rules}>
          <button class="button" @click=${() => this.reloadAfter(this.add())}>Add rule</button>
          ${me().administrator && this.rules?.length ? html`<a class="button" href=${link(statusScreen)}>Show status</a>` : nothing}
        </div>
      </div>
    </section>`;
  }

  /** @param {Element} rule @param {number} position */
  row(rule, position) {
    const { kind, stored } = this;
    const { title, details, values } = kind.read(rule);
    const edit = () => new RuleDialog(kind, stored).ask({ heading: `Rule for ${title}`, rule, initial: values });
    return html`<div class="rule">
      <div><h3>${title}</h3><p class="small muted">${details.filter(Boolean).join(' · ')}</p></div>
      <button class="button quiet" aria-label="Edit rule ${position}" @click=${() => this.reloadAfter(edit())}>Edit</button>
      <button class="button quiet" aria-label="Remove rule ${position}" @click=${() => this.reloadAfter(this.removeRule(rule, title))}>Remove</button>
    </div>`;
  }
}
customElements.define('flare-rules-panel', RulesPanel);

/** Adds or edits a rule. The target of a stored rule is not editable, because a change would discard its backlog. */
class RuleDialog extends FormDialog {
  /** @type {Element | undefined} */
  rule = undefined;
  /** The targets to choose from, or undefined if the user may not list them. @type {string[][] | undefined} */
  choices = undefined;

  /** @param {RuleKind} kind @param {RuleDocument} stored */
  constructor(kind, stored) {
    super();
    this.kind = kind;
    this.stored = stored;
  }

  /** An unchanged rule is not saved, because storing replication rules can start a scan. */
  get ready() {
    return this.rule ? Object.keys(this.edits).length > 0 : Boolean(this.values.target?.trim());
  }

  /** @returns {unknown} */
  content() {
    if (this.choices?.length === 0) {
      return note(html`No ${this.kind.subresource} target allows this bucket.
        <a href=${link('targets')} @click=${() => this.close()}>Add or edit a target</a> first.`);
    }
    const target = this.choices ? this.select('target', 'Target', this.choices) : this.input('target', 'Target', this.kind.targetHint);
    return html`${this.rule ? nothing : target} ${this.kind.fields(this)}`;
  }

  async act() {
    const { kind, stored, values } = this;
    await (this.rule
      ? stored.change(this.rule, (rule) => kind.write(rule, this.edits))
      : stored.add((root) => kind.write(kind.create(root, values.target.trim(), stored.bucket), values)));
    return true;
  }
}
customElements.define('flare-rule-dialog', RuleDialog);
