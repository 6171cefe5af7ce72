/** Prepares the metrics history from /admin/figures for display. */
import { duration, number, size } from './format.js';

/** @typedef {{ end: string, stepSeconds: number, figures: Record<string, (number | null)[]> }} MetricsHistory */

/** @typedef {{ title: string, now: string, span: string, values: number[] }} Rate */

/** Maximum number of points in a sparkline. */
const POINTS = 120;

/** @param {number} value */
const rounded = (value) => (value > 0 && value < 10 ? value.toFixed(1) : number(Math.round(value)));

/** The name, title and formatter of each metric. */
export const RATES = /** @type {const} */ ([
  ['requestsPerSecond', 'Requests per second', rounded],
  ['bytesInPerSecond', 'Received per second', (/** @type {number} */ value) => size(Math.round(value))],
  ['bytesOutPerSecond', 'Sent per second', (/** @type {number} */ value) => size(Math.round(value))],
  ['requestMillis', 'Mean request time', (/** @type {number} */ value) => `${rounded(value)} ms`],
  ['refusedPerSecond', 'Client errors per second', rounded],
  ['failedPerSecond', 'Server errors per second', rounded],
]);

/** @param {MetricsHistory | null | undefined} known @returns {Rate[]} empty if the server has no metrics history */
export function rates(known) {
  return RATES.flatMap(([name, title, shown]) => {
    const values = known?.figures[name] ?? [];
    const last = values.findLast((value) => value !== null);
    const now = last === undefined ? 'None' : shown(last);
    return known && values.length > 0 ? { title, now, span: duration(values.length * known.stepSeconds), values: downsample(values) } : [];
  });
}

/** Downsamples by averaging adjacent values. @param {(number | null)[]} values */
function downsample(values) {
  const step = Math.max(1, Math.ceil(values.length / POINTS));
  return Array.from({ length: Math.ceil(values.length / step) }, (_, at) => {
    const some = values.slice(at * step, (at + 1) * step).filter((value) => value !== null);
    return some.reduce((sum, value) => sum + value, 0) / some.length;
  });
}
