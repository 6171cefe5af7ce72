/** Estimates the remaining time of a task from samples of its remaining work. */

const WINDOW_MILLIS = 90_000;
/** No estimate is given until progress has been observed for this long. */
const LEAST_MILLIS = 8_000;

export class Eta {
  /** @type {{ at: number, left: number }[]} */
  #seen = [];

  /** @param {number} left @param {number} [at] the time of the sample, in epoch milliseconds */
  see(left, at = Date.now()) {
    if (this.#seen.length > 0 && left > (this.#seen.at(-1)?.left ?? 0)) {
      // The remaining work grew, so the earlier samples no longer apply.
      this.#seen = [];
    }
    this.#seen = [...this.#seen.filter((each) => at - each.at <= WINDOW_MILLIS), { at, left }];
  }

  /** @returns {number | null} null if there is no estimate yet */
  get secondsLeft() {
    const first = this.#seen[0];
    const last = this.#seen.at(-1);
    if (!first || !last || last.at - first.at < LEAST_MILLIS || last.left >= first.left) {
      return null;
    }
    return (last.left * (last.at - first.at)) / (first.left - last.left) / 1000;
  }
}
