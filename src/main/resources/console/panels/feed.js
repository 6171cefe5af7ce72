import { html, nothing } from 'lit';
import { me } from '../api.js';
import { confirm } from '../parts/dialog.js';
import { Panel } from '../parts/panel.js';
import { link } from '../routes.js';
import { escaped, text } from '../s3.js';

export const feature = 'flare-feed';

/** Edits the retention of the change feed, which is empty while the feed is off. @extends {Panel<string>} */
class Feed extends Panel {
  subresource = feature;
  heading = 'Change feed';
  description = 'Keeps a list of all changes, which applications can follow and resume without missing any.';

  /** @param {Element | undefined} root */
  parse(root) {
    return text(root, 'Retention');
  }

  /** @param {string} value */
  async confirmSave(value) {
    const description = 'The retained changes are discarded, and applications that follow the feed get an error.';
    return (
      value !== '' || (await confirm({ heading: 'Turn off the change feed?', description, action: 'Turn off', dangerous: true })) === true
    );
  }

  /** @param {string} value */
  serialize(value) {
    return value && `<ChangeFeedConfiguration><Retention>${escaped(value)}</Retention></ChangeFeedConfiguration>`;
  }

  /** @param {string} value */
  form(value) {
    const change = (/** @type {any} */ event) => {
      this.value = event.target.value;
    };
    const setting =
      me().administrator && !me().viewOnly
        ? html`<label class="field"><span>Keep changes for</span>
            <input spellcheck="false" placeholder="Off" .value=${value} @input=${change} />
            <small>Such as 24h or 7d, and at most 365d. Leave empty to turn the feed off</small>
          </label>`
        : html`<p>${value ? `Changes are kept for ${value}.` : 'The feed is off. An administrator can turn it on.'}</p>`;
    return html`${setting} ${this.stored ? html`<div><a class="button" href=${link('changes', this.bucket)}>Watch changes</a></div>` : nothing}`;
  }
}
customElements.define('flare-panel-feed', Feed);

/** @param {string} bucket @param {number} turn */
export const show = (bucket, turn) => html`<flare-panel-feed .bucket=${bucket} .turn=${turn}></flare-panel-feed>`;
