import { html, nothing } from 'lit';
import { me, send } from '../api.js';
import { errorNote, heading, waiting } from '../parts/blocks.js';
import '../parts/keys.js';
import { Part, Poll } from '../parts/part.js';

/** Lets users manage their own access keys. */
class OwnKeys extends Part {
  keys = new Poll(this, async (signal) => (await (await send('keys', { signal })).json()).keys, 30);

  render() {
    const { value, failure } = this.keys;
    return html`${heading('My keys')}
      <div class="stack panels" @changed=${() => this.keys.now()}>
        ${errorNote(failure)}
        <p class="muted">Create a separate key for each application, so that you can revoke its access individually.</p>
        ${
          value
            ? html`<flare-key-list .keys=${value} path="keys" .mustExpire=${me().login === 'oidc'} .inUse=${me().accessKey}></flare-key-list>`
            : failure
              ? nothing
              : html`<div class="card pad">${waiting(3)}</div>`
        }
      </div>`;
  }
}
customElements.define('flare-keys', OwnKeys);
