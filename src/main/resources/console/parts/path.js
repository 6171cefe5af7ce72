import { html } from 'lit';
import { lastPart } from '../format.js';
import { go, link } from '../routes.js';
import { crumbs, stepsTo } from './blocks.js';
import { icon } from './icon.js';
import { Part } from './part.js';

/** Breadcrumbs for the current path, which can also be edited as text. */
class Path extends Part {
  static properties = Part.reactive('bucket', 'path', 'typing');

  bucket = '';
  /** The key of a folder or an object. */
  path = '';
  typing = false;

  async type() {
    this.typing = true;
    await this.updateComplete;
    const input = /** @type {HTMLInputElement} */ (this.querySelector('input'));
    input.focus();
    input.setSelectionRange(input.value.length, input.value.length);
  }

  /** @param {SubmitEvent} event */
  submit(event) {
    event.preventDefault();
    const typed = /** @type {HTMLInputElement} */ (this.querySelector('input')).value.replace(/^(s3:\/)?\//, '');
    const slash = typed.indexOf('/');
    const [bucket, path] = slash < 0 ? [typed, ''] : [typed.slice(0, slash), typed.slice(slash + 1)];
    this.typing = false;
    go(bucket === '' ? link('buckets') : link(path === '' || path.endsWith('/') ? 'browse' : 'object', bucket, path));
  }

  async leave() {
    this.typing = false;
    await this.updateComplete;
    this.querySelector('button')?.focus();
  }

  render() {
    if (this.typing) {
      const keys = (/** @type {KeyboardEvent} */ event) => event.key === 'Escape' && this.leave();
      return html`<form class="path" @submit=${this.submit} @keydown=${keys}>
        <input aria-label="Path" .value="/${this.bucket}/${this.path}" autocapitalize="none" />
        <button class="button">Go</button>
      </form>`;
    }
    const steps = stepsTo(this.bucket);
    for (let end = this.path.indexOf('/') + 1; end > 0; end = this.path.indexOf('/', end) + 1) {
      const folder = this.path.slice(0, end);
      steps.push({ name: lastPart(folder).replace(/\/$/, '') || '/', href: link('browse', this.bucket, folder) });
    }
    if (this.path !== '' && !this.path.endsWith('/')) {
      steps.push({ name: lastPart(this.path), href: '' });
    }
    const here = steps.pop();
    const edit = html`<button class="button quiet only" aria-label="Type a path" @click=${this.type}>${icon('edit')}</button>`;
    return crumbs(steps, here?.name, edit);
  }
}
customElements.define('flare-path', Path);
