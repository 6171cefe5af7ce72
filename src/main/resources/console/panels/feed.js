import { html, nothing } from 'lit';
import { me } from '../api.js';
import { confirm } from '../parts/dialog.js';
import { Panel } from '../parts/panel.js';
import { link } from '../routes.js';
import { escaped, text } from '../s3.js';

/** Returns NaN for an unknown form, which the server may still accept. @param {string} period */
const seconds = (period) =>
  Number.parseInt(period, 10) * ({ s: 1, m: 60, h: 3600, d: 86_400 }[period.replace(/^\d+ ?|(ay|our)s?$/g, '')] ?? NaN);

/** Edits the retention of the change feed, which is empty while the feed is off. @extends {Panel<string>} */
export class Feed extends Panel {
  subresource = 'flare-feed';
  heading = 'Change feed';
  description = 'Keeps a list of all changes, which applications can follow and resume without missing any.';

  /** @param {Element | undefined} root */
  parse(root) {
    return text(root, 'Retention');
  }

  /** @param {string} value */
  async confirmSave(value) {
    const [heading, action, lost] = value
      ? ['Shorten the change feed?', 'Continue', `Changes older than ${value}`]
      : ['Turn off the change feed?', 'Turn off', 'The retained changes'];
    const description = `${lost} are discarded, and applications that have not read them get an error.`;
    return (
      !this.stored || seconds(value) >= seconds(this.stored) || (await confirm({ heading, description, action, dangerous: true })) === true
    );
  }

  /** @param {string} value */
  serialize(value) {
    return value && `<ChangeFeedConfiguration><Retention>${escaped(value)}</Retention></ChangeFeedConfiguration>`;
  }

  /** @param {string} value */
  form(value) {
    const setting =
      me().administrator && !me().viewOnly
        ? html`<label class="field"><span>Keep changes for</span>
            <input placeholder="Off" .value=${value} @input=${this.setter('value')} />
            <small>Such as 24h or 7d, and at most 365d. Leave empty to turn the feed off</small>
          </label>`
        : html`<p>${value ? `Changes are kept for ${value}.` : 'The feed is off. An administrator can turn it on.'}</p>`;
    return html`${setting} ${this.stored ? html`<div><a class="button" href=${link('changes', this.bucket)}>Watch changes</a></div>` : nothing}`;
  }
}
customElements.define('flare-panel-feed', Feed);
