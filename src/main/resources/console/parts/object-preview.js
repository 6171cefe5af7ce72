import { html } from 'lit';
import { count } from '../format.js';
import { address, s3 } from '../s3.js';
import { empty, errorNote, waiting } from './blocks.js';
import { Part } from './part.js';

/** Text previews are truncated to this size. */
const MAX_TEXT_BYTES = 1024 * 1024;

const IMAGES = /^image\/(png|jpeg|gif|webp|avif)\b/;
const TEXTS = /^text\/|^application\/(.*\+)?(json|xml|yaml|x-yaml|toml|javascript|sql|x-sh|x-ndjson)\b/;
const TEXT_NAMES = /\.(txt|md|log|csv|tsv|json|xml|ya?ml|toml|ini|conf|sh|sql|js|ts|css|html?|java|py|go|rs|c|h)$/i;

/** Previews an object according to its content type. HTML and SVG are shown as text, so that their scripts never run. */
class Preview extends Part {
  static properties = Part.reactive('bucket', 'key', 'version', 'facts', 'text');

  bucket = '';
  key = '';
  /** @type {string | undefined} */
  version = undefined;
  /** @type {import('../metadata.js').ObjectInfo | undefined} */
  facts = undefined;
  /** @type {string | undefined} */
  text = undefined;

  get isText() {
    const type = this.facts?.type ?? '';
    return TEXTS.test(type) || type.startsWith('image/svg') || (/octet-stream/.test(type) && TEXT_NAMES.test(this.key));
  }

  get url() {
    return address(this.bucket, this.key, { versionId: this.version });
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('facts')) {
      this.failure = undefined;
    }
    if (changed.has('facts') && this.isText) {
      this.text = undefined;
      void this.read();
    }
  }

  async read() {
    if (!this.facts || this.facts.size === 0) {
      return;
    }
    try {
      // A browser cannot decode a range of an encoded object.
      const encoded = this.facts.metadata.some(({ name }) => name === 'content-encoding');
      const response = await fetch(this.url, { headers: encoded ? {} : { Range: `bytes=0-${MAX_TEXT_BYTES - 1}` } });
      if (!response.ok) {
        await this.explain();
        return;
      }
      this.text = await readStart(response);
    } catch (failure) {
      this.failure = failure;
    }
  }

  /** Shows why the content could not be loaded. Elements such as images do not reveal the server's error. */
  async explain() {
    const probe = { query: { versionId: this.version }, headers: { Range: 'bytes=0-0' } };
    this.failure = await s3('GET', this.bucket, this.key, probe).then(
      () => 'The browser cannot show this object',
      (failure) => failure,
    );
  }

  render() {
    if (!this.facts) {
      return html`<div class="card pad">${waiting(4)}</div>`;
    }
    return html`<section class="card" aria-label="Preview"><header><h2>Preview</h2></header><div class="preview">${this.content(this.facts)}</div></section>`;
  }

  /** @param {import('../metadata.js').ObjectInfo} facts */
  content(facts) {
    if (facts.size === 0) {
      return empty('file', 'Empty', 'This object is empty.');
    }
    if (this.failure) {
      return errorNote(this.failure);
    }
    if (IMAGES.test(facts.type)) {
      return html`<img src=${this.url} alt="" @error=${this.explain} />`;
    }
    if (facts.type.startsWith('video/')) {
      return html`<video src=${this.url} controls preload="metadata" @error=${this.explain}></video>`;
    }
    if (facts.type.startsWith('audio/')) {
      return html`<audio src=${this.url} controls preload="metadata" @error=${this.explain}></audio>`;
    }
    if (!this.isText) {
      return empty('file', 'No preview', 'Download the object to view it.');
    }
    const truncated = facts.size > MAX_TEXT_BYTES || this.text?.length === MAX_TEXT_BYTES;
    const more = truncated ? html`<p class="pager">Only the start of the text is shown.</p>` : '';
    return this.text === undefined
      ? waiting(4)
      : html`<pre tabindex="0" aria-label="Text, ${count(this.text.split('\n').length, 'line')}">${this.text}</pre>${more}`;
  }
}
customElements.define('flare-preview', Preview);

/** Reads only the start of a text, because a small encoded object can expand to any size. @param {Response} response */
async function readStart(response) {
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let text = '';
  for (let chunk = await reader?.read(); chunk?.value && text.length < MAX_TEXT_BYTES; chunk = await reader?.read()) {
    text += chunk.value;
  }
  void reader?.cancel();
  return text.slice(0, MAX_TEXT_BYTES);
}
