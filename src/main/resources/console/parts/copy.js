/** Shows text with a button that copies it to the clipboard. */
import { html } from 'lit';
import { icon } from './icon.js';
import { toast } from './toast.js';

/** @param {string} text @param {string} what a label for the text, such as "Secret key" */
export function copied(text, what) {
  /** @param {Event} event */
  const copy = async (event) => {
    const box = /** @type {HTMLElement} */ (event.currentTarget).parentElement;
    try {
      await navigator.clipboard.writeText(text);
      toast(`${what} copied.`);
    } catch {
      // The clipboard API needs HTTPS and a permission. Without them, select the text for manual copying.
      getSelection()?.selectAllChildren(/** @type {Element} */ (box?.firstElementChild));
      toast('Press Ctrl+C to copy the selected text.');
    }
  };
  return html`<div class="copied">
    <code tabindex="0" role="group" aria-label=${what}>${text}</code
    ><button type="button" class="button quiet only" aria-label="Copy ${what.toLowerCase()}" @click=${copy}>${icon('copy')}</button>
  </div>`;
}

/** Downloads the text as a file. @param {string} name @param {string} text */
export function save(name, text) {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([text], { type: 'text/plain' }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
