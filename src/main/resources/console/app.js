/** The application shell: current user, navigation, and the screen that the URL selects. */
import { html, nothing } from 'lit';
import { events, logout, me, whoAmI } from './api.js';
import { count, sentence } from './format.js';
import { errorNote, note } from './parts/blocks.js';
import { icon } from './parts/icon.js';
import { menuButton } from './parts/menu.js';
import { Part } from './parts/part.js';
import { toast } from './parts/toast.js';
import './parts/uploads-list.js';
import { link, parse } from './routes.js';
import { finishLogin } from './sso.js';
import { uploads } from './uploads.js';

/**
 * The navigation. Each entry names a screen, and the other screens that belong to it. The module screens/NAME.js defines flare-NAME.
 * @type {{ name: string, label: string, icon: import('./parts/icon.js').IconName, needs?: "administrator" | "ownKeys", more?: string[] }[]}
 */
const PLACES = [
  { name: 'overview', label: 'Overview', icon: 'overview', needs: 'administrator' },
  { name: 'buckets', label: 'Buckets', icon: 'bucket', more: ['browse', 'bucket', 'object', 'changes', 'history'] },
  {
    name: 'users',
    label: 'Users',
    icon: 'users',
    needs: 'administrator',
    more: ['user', 'groups', 'group', 'policies', 'policy', 'encryption'],
  },
  { name: 'notifications', label: 'Events', icon: 'send', needs: 'administrator', more: ['replication', 'targets', 'audit'] },
  { name: 'nodes', label: 'Nodes', icon: 'nodes', needs: 'administrator' },
  { name: 'work', label: 'Jobs', icon: 'work', needs: 'administrator' },
  { name: 'trace', label: 'Trace', icon: 'search', needs: 'administrator' },
  { name: 'keys', label: 'My keys', icon: 'key', needs: 'ownKeys' },
];

/** @param {string} screen */
const placeOf = (screen) => PLACES.find(({ name, more }) => name === screen || more?.includes(screen));

const THEMES = /** @type {const} */ ([
  ['light dark', 'System theme'],
  ['light', 'Light theme'],
  ['dark', 'Dark theme'],
]);

class Console extends Part {
  static properties = Part.reactive('who', 'route', 'other');

  /** Undefined while loading, and null if nobody is logged in. @type {import('./api.js').Me | null | undefined} */
  who = undefined;
  route = parse(location.hash);
  /** True if a different user has logged in from another tab. */
  other = false;
  /** The reason why the login at a provider failed, if the browser has just returned from one. @type {unknown} */
  loginFailure = undefined;

  connectedCallback() {
    super.connectedCallback();
    document.getElementById('loading')?.remove();
    setTheme(localStorage.getItem('theme') ?? THEMES[0][0]);
    addEventListener('hashchange', () => this.move());
    addEventListener('beforeunload', (event) => uploads.open > 0 && event.preventDefault());
    events.addEventListener('login', () => {
      this.who = null;
    });
    events.addEventListener('other', () => {
      this.other = true;
    });
    void this.start();
  }

  async start() {
    try {
      await finishLogin();
    } catch (failure) {
      this.loginFailure = failure;
    }
    this.route = parse(location.hash);
    await this.begin();
  }

  async begin() {
    try {
      this.who = await whoAmI();
      this.failure = undefined;
      if (this.who) {
        this.loginFailure = undefined;
      }
    } catch (failure) {
      this.failure = failure;
      setTimeout(() => this.begin(), 3000);
    }
  }

  async move() {
    const before = this.route;
    this.route = parse(location.hash);
    const { screen, name, path } = this.route;
    if (screen !== before.screen || name !== before.name || path !== before.path) {
      await this.updateComplete;
      scrollTo(0, 0);
      /** @type {HTMLElement} */ (this.querySelector('main'))?.focus();
    }
  }

  get screen() {
    const wanted = placeOf(this.route.screen) ? this.route.screen : 'overview';
    return wanted === 'overview' && !me().administrator ? 'buckets' : wanted;
  }

  /** Returns the screen's element. It is kept while only the rest of the route changes. */
  content() {
    const tag = `flare-${this.screen}`;
    return Object.assign(this.querySelector(`main > ${tag}`) ?? document.createElement(tag), { route: this.route });
  }

  async leave() {
    if (uploads.open > 0 && !window.confirm(`${count(uploads.open, 'upload')} will be interrupted. Log out anyway?`)) {
      return;
    }
    await logout().catch((failure) => toast(`The logout failed, so treat this browser as still logged in. ${sentence(failure)}`));
  }

  render() {
    if (this.who === undefined) {
      return html`<main>${errorNote(this.failure)}</main>`;
    }
    if (this.who === null) {
      void import('./screens/login.js');
      return html`<main><flare-login .providerFailure=${this.loginFailure} @done=${this.begin}></flare-login></main>`;
    }
    void import(`./screens/${this.screen}.js`).catch(() => toast('This part of the console could not be loaded. Reload the page.'));
    return html`<a class="skip" href="#main" @click=${this.skip}>Skip to content</a>
      <header class="side">
        <a class="brand" href="#/"><img src="icon.svg" alt="" />Flare</a>
        <nav class="places" aria-label="Main">${this.places()}</nav>
        <div class="who">${this.account(this.who)}</div>
      </header>
      <main id="main" tabindex="-1">${this.other ? this.warning() : nothing} ${this.viewOnlyNote()} ${this.content()}</main>
      <div class="notices"><flare-toasts></flare-toasts><flare-uploads></flare-uploads></div>`;
  }

  /** @param {Event} event */
  skip(event) {
    event.preventDefault();
    /** @type {HTMLElement} */ (this.querySelector('main')).focus();
  }

  places() {
    return PLACES.filter((place) => !place.needs || me()[place.needs]).map(
      (place) =>
        html`<a href=${link(place.name)} aria-current=${place === placeOf(this.screen) ? 'page' : nothing}>${icon(place.icon)}${place.label}</a>`,
    );
  }

  /** @param {import('./api.js').Me} who */
  account(who) {
    const name = who.login === 'open' ? 'No authentication' : who.name;
    /** @returns {import('./parts/menu.js').Choices} */
    const choices = () => [
      ...THEMES.map(([theme, label]) => ({
        label,
        icon: /** @type {import('./parts/icon.js').IconName} */ (theme === currentTheme() ? 'check' : 'settings'),
        onAction: () => setTheme(theme),
      })),
      who.login !== 'open' && { label: 'Log out', icon: 'close', onAction: () => void this.leave() },
    ];
    return menuButton(`${name}: theme and account`, choices, html`${icon('user')}<span>${name}</span>`, 'quiet');
  }

  viewOnlyNote() {
    return placeOf(this.screen)?.needs === 'administrator' && me().administrator && me().viewOnly
      ? note(
          'Your access key has a limit or an expiry, so you can only view this page. To make changes, log in with a key that has neither.',
        )
      : nothing;
  }

  warning() {
    return html`<div class="note warn" role="alert">
      ${icon('alert')}
      <div>Another user has logged in since this page was opened. Reload the page to continue as that user.</div>
      <button class="button" @click=${() => location.reload()}>Reload</button>
    </div>`;
  }
}

const currentTheme = () => document.documentElement.style.colorScheme;

/** @param {string} theme */
function setTheme(theme) {
  document.documentElement.style.colorScheme = theme;
  localStorage.setItem('theme', theme);
}

customElements.define('flare-console', Console);
