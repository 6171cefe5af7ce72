/** Pop-up action menu. It is created on demand, so that a table with 1,000 rows doesn't hold 1,000 menus. */
import { html, nothing } from 'lit';
import { icon } from './icon.js';
import { Part } from './part.js';

/**
 * @typedef {object} Choice
 * @property {string} label
 * @property {import('./icon.js').IconName} icon
 * @property {() => void} [onAction]
 * @property {string} [href]
 * @property {string} [download] the file name to use if href is a download link
 * @property {boolean} [dangerous]
 */

/** @typedef {(Choice | false)[]} Choices false for a choice that does not apply */

class Menu extends Part {
  /** @type {Choice[]} */
  choices = [];
  /** @type {HTMLElement | null} */
  button = null;

  get list() {
    return /** @type {HTMLElement} */ (this.querySelector('.popup'));
  }

  /** Positions the menu next to its button and inside the window. */
  firstUpdated() {
    this.list.showPopover();
    const button = /** @type {HTMLElement} */ (this.button).getBoundingClientRect();
    const { offsetWidth: width, offsetHeight: height } = this.list;
    const below = button.bottom + height + 8 < innerHeight;
    this.list.style.top = `${below ? button.bottom + 4 : Math.max(8, button.top - height - 4)}px`;
    this.list.style.left = `${Math.max(8, Math.min(button.right - width, innerWidth - width - 8))}px`;
    this.items[0]?.focus();
  }

  get items() {
    return /** @type {HTMLElement[]} */ ([...this.list.querySelectorAll('button, a')]);
  }

  /** @param {KeyboardEvent} event */
  moved(event) {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step) {
      const next = this.items.indexOf(/** @type {HTMLElement} */ (document.activeElement)) + step;
      this.items.at(next % this.items.length)?.focus();
      event.preventDefault();
    } else if (event.key === 'Tab') {
      this.list.hidePopover();
    }
  }

  /** @param {ToggleEvent} event */
  toggled(event) {
    if (event.newState === 'closed') {
      this.button?.setAttribute('aria-expanded', 'false');
      this.remove();
    }
  }

  /** @param {Choice} choice */
  choose(choice) {
    this.list.hidePopover();
    this.button?.focus();
    choice.onAction?.();
  }

  render() {
    return html`<div class="popup" popover @toggle=${this.toggled} @keydown=${this.moved}>
      ${this.choices.map((choice) => this.choice(choice))}
    </div>`;
  }

  /** @param {Choice} choice */
  choice(choice) {
    const content = html`${icon(choice.icon)}<span>${choice.label}</span>`;
    return choice.href === undefined
      ? html`<button type="button" class=${choice.dangerous ? 'bad' : ''} @click=${() => this.choose(choice)}>${content}</button>`
      : html`<a href=${choice.href} download=${choice.download ?? nothing} @click=${() => this.choose(choice)}>${content}</a>`;
  }
}
customElements.define('flare-menu', Menu);

/** True if the current click on a menu button closes the menu. The same click must not reopen it. */
let closes = false;

/**
 * @param {string} label the accessible name of the button
 * @param {() => Choices} choices
 * @param {unknown} [description] the content of the button
 * @param {string} [shape]
 */
export function menuButton(label, choices, description = icon('more'), shape = 'quiet only') {
  /** @param {MouseEvent} event */
  const open = (event) => {
    const button = /** @type {HTMLElement} */ (event.currentTarget);
    const isPress = event.detail > 0;
    if (isPress && closes) {
      return;
    }
    button.setAttribute('aria-expanded', 'true');
    document.querySelector('main')?.append(Object.assign(new Menu(), { button, choices: choices().filter(Boolean) }));
  };
  const press = (/** @type {any} */ event) => {
    closes = event.currentTarget.getAttribute('aria-expanded') === 'true';
  };
  return html`<button type="button" class="button ${shape}" aria-label=${label} aria-expanded="false" @pointerdown=${press}
    @click=${open}>${description}</button>`;
}
