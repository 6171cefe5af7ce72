import { html, nothing } from 'lit';
import { hasDirectory, login, loginWithDirectory, ServerError } from '../api.js';
import { duration } from '../format.js';
import { problem } from '../parts/dialog.js';
import { Part } from '../parts/part.js';
import { beginLogin, listProviders } from '../sso.js';

const KEY_FIELDS = html`<label class="field"><span>Access key</span><input name="access" autocomplete="username" autocapitalize="none" required /></label>
  <label class="field"><span>Secret key</span><input name="secret" type="password" autocomplete="current-password" required /></label>`;

const DIRECTORY_FIELDS = html`<label class="field"><span>User name</span><input name="username" autocomplete="username" autocapitalize="none" required /></label>
  <label class="field"><span>Password</span><input name="password" type="password" autocomplete="current-password" required /></label>`;

/** The login form. Fires "done" after a successful login. */
class Login extends Part {
  static properties = Part.reactive('busy', 'providers', 'providerFailure', 'directory', 'withKey');

  busy = false;
  /** True if the server has an LDAP directory. */
  directory = false;
  /** True if the form asks for an access key, which must never be sent to the directory. */
  withKey = true;
  /** @type {import('../sso.js').Provider[]} */
  providers = [];
  /** The reason why a login through a provider failed. @type {unknown} */
  providerFailure = undefined;

  connectedCallback() {
    super.connectedCallback();
    void this.loadProviders();
  }

  async loadProviders() {
    try {
      [this.providers, this.directory] = await Promise.all([listProviders(), hasDirectory()]);
      if (this.directory && !this.querySelector('input')?.value) {
        await this.choose(false);
      }
    } catch (failure) {
      this.providerFailure = failure;
    }
  }

  /** @param {import('../sso.js').Provider} provider */
  async useProvider(provider) {
    this.busy = true;
    this.providerFailure = undefined;
    try {
      await beginLogin(provider);
    } catch (failure) {
      this.providerFailure = failure;
    }
    this.busy = false;
  }

  /** @param {boolean} withKey */
  async choose(withKey) {
    this.withKey = withKey;
    this.failure = undefined;
    await this.updateComplete;
    this.querySelector('input')?.focus();
  }

  firstUpdated() {
    document.title = 'Log in – Flare';
    this.querySelector('input')?.focus();
  }

  /** @param {SubmitEvent} event */
  async submit(event) {
    event.preventDefault();
    const form = new FormData(/** @type {HTMLFormElement} */ (event.target));
    this.busy = true;
    try {
      await (this.withKey
        ? login(String(form.get('access')).trim(), String(form.get('secret')))
        : loginWithDirectory(String(form.get('username')), String(form.get('password'))));
      this.dispatchEvent(new Event('done'));
    } catch (failure) {
      this.failure = description(failure, this.withKey);
    }
    this.busy = false;
  }

  render() {
    return html`<form class="login" @submit=${this.submit}>
      <div class="brand"><img src="icon.svg" alt="" />Flare</div>
      <h1>Log in</h1>
      ${problem(this.providerFailure)}
      ${this.providers.map(
        (provider) =>
          html`<button type="button" class="button primary" ?disabled=${this.busy} @click=${() => this.useProvider(provider)}>Log in with ${provider.label}</button>`,
      )}
      ${this.providers.length > 0 ? html`<p class="hint">Or log in with ${this.withKey ? 'an access key' : 'your directory account'}:</p>` : nothing}
      ${this.withKey ? KEY_FIELDS : DIRECTORY_FIELDS}
      ${problem(this.failure)}
      <button class=${this.providers.length > 0 ? 'button' : 'button primary'} ?disabled=${this.busy}>${this.busy ? 'Please wait…' : 'Log in'}</button>
      <p class="hint">${this.withKey ? 'Use the same credentials as for S3 clients, either root’s or a user’s.' : 'Use your account in LDAP or Active Directory.'}</p>
      ${
        this.directory
          ? html`<button type="button" class="button" ?disabled=${this.busy} @click=${() => this.choose(!this.withKey)}>${this.withKey ? 'Use a directory account' : 'Use an access key'}</button>`
          : nothing
      }
    </form>`;
  }
}
customElements.define('flare-login', Login);

/** @param {unknown} failure @param {boolean} withKey */
function description(failure, withKey) {
  if (withKey && failure instanceof ServerError && failure.status === 401) {
    return 'Invalid or disabled credentials. If you pasted the secret key, check it for extra spaces.';
  }
  if (failure instanceof ServerError && failure.status === 429) {
    return `Too many attempts. Try again in ${duration(failure.retryAfter || 60)}.`;
  }
  return failure;
}
