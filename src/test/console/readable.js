/** Asserts that a person can read a message. Playwright's "visible" also accepts text that is clipped, covered or off screen. */
import assert from 'node:assert/strict';

/** The options of a test that runs at the size of a phone. */
export const PHONE = { viewport: { width: 360, height: 640 } };

/** Text that means nothing to a user of the console: a JavaScript error, a UUID, a command-line flag or a large byte count. */
const INTERNALS =
  /TypeError|SyntaxError|Cannot (read prop|convert)|Failed to (execute|fetch)|is not a function|\[object |undefined|[0-9a-f]{8}(-[0-9a-f]{4}){3}-|\s--[a-z]|\d{5} bytes/;

const SETTLE_MILLIS = 3000;

/**
 * Waits for the message, and asserts that all of its text is on the screen without scrolling, and that it shows no internals.
 * For a message that may be below the fold, call scrollIntoViewIfNeeded() first.
 * @param {import('playwright-core').Locator} message
 * @param {RegExp} [expected] a pattern that the text must match
 */
export async function assertReadable(message, expected = /./) {
  await message.waitFor();
  const text = (await message.innerText()).replace(/\s+/g, ' ');
  assert.match(text, expected);
  assert.doesNotMatch(text, INTERNALS);
  const end = Date.now() + SETTLE_MILLIS;
  let hidden = await message.evaluate(hiddenWords);
  while (hidden.length > 0 && Date.now() < end) {
    await message.page().waitForTimeout(100);
    hidden = await message.evaluate(hiddenWords);
  }
  assert.deepEqual(hidden, [], `Words of "${text}" are clipped, covered or off screen`);
}

/** Runs in the page. Returns the words at whose start or end a click would hit something else. @param {Element} element */
function hiddenWords(element) {
  const hidden = [];
  const texts = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const node = texts.currentNode;
    for (const { 0: word, index } of String(node.textContent).matchAll(/\S+/g)) {
      const range = document.createRange();
      range.setStart(node, index);
      range.setEnd(node, index + word.length);
      const points = [...range.getClientRects()].flatMap((box) => [box.left + 1, box.right - 1].map((x) => [x, box.top + box.height / 2]));
      if (points.length === 0 || points.some(([x, y]) => !node.parentElement?.contains(document.elementFromPoint(x, y)))) {
        hidden.push(word);
      }
    }
  }
  return hidden;
}
