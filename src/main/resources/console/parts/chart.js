/** A sparkline for a metric. It has no axes, because the current value is shown next to it. */
import { html, svg } from 'lit';

const WIDTH = 100;
const HEIGHT = 30;

/**
 * @param {number[]} values evenly spaced samples, oldest first; NaN for a missing sample
 * @param {string} label
 */
export function line(values, label) {
  const top = Math.max(...values.filter((value) => !Number.isNaN(value)), 1e-9) * 1.05;
  const step = WIDTH / Math.max(1, values.length - 1);
  /** @type {string[]} */
  const points = [];
  values.forEach((value, at) => {
    if (!Number.isNaN(value)) {
      const begins = at === 0 || Number.isNaN(values[at - 1]);
      points.push(`${begins ? 'M' : 'L'}${(at * step).toFixed(2)} ${(HEIGHT - (value / top) * (HEIGHT - 2) - 1).toFixed(2)}`);
      if (begins && Number.isNaN(values[at + 1] ?? Number.NaN)) {
        // A single sample would otherwise be invisible.
        points.push('m-0.5 0h1');
      }
    }
  });
  return html`<svg class="line" viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none" role="img" aria-label=${label}>
    ${svg`<path d=${points.join('')}></path>`}
  </svg>`;
}
