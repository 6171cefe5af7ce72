/** Formats numbers, sizes, times and errors for display. */
import { forConsole, NEXT_STEPS } from './advice.js';

const NUMBER = new Intl.NumberFormat('en');
const DATE = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'short' });
const MOMENT = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });
const ZONED = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'long' });
const RELATIVE = new Intl.RelativeTimeFormat('en', { numeric: 'auto' });
/** The id of a node or a cluster, whose start is enough to tell it from others. A UUID elsewhere may be an object's key. */
const SERVER_UUID = /(?<=(?:node|cluster|not to) \(?)([0-9a-f]{8})(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;
const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB', 'EiB'];

/** @param {number} value */
export const number = (value) => NUMBER.format(value);

/** @param {number} value @param {string} one @param {string} [many] */
export const count = (value, one, many = `${one}s`) => `${number(value)} ${value === 1 ? one : many}`;

/** @param {number} bytes negative if unknown */
export function size(bytes) {
  if (bytes < 0) {
    return '?';
  }
  let unit = 0;
  let value = bytes;
  while (value >= 1023.5 && unit < UNITS.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${unit > 0 && value < 9.95 ? value.toFixed(1) : Math.round(value)} ${UNITS[unit]}`;
}

/** @param {string} iso */
export const date = (iso) => (iso ? DATE.format(new Date(iso)) : '');

/** Formats a time with seconds, so that versions can be distinguished. @param {string} iso */
export const moment = (iso) => MOMENT.format(new Date(iso));

/** Formats a time with seconds and its time zone. @param {string} iso */
export const zonedMoment = (iso) => ZONED.format(new Date(iso));

export const TIME_ZONE = ZONED.resolvedOptions().timeZone;

/** @param {string} iso */
export function ago(iso) {
  const seconds = (new Date(iso).getTime() - Date.now()) / 1000;
  const [unit, length] = /** @type {[Intl.RelativeTimeFormatUnit, number]} */ (
    [
      ['day', 86400],
      ['hour', 3600],
      ['minute', 60],
    ].find((each) => Math.abs(seconds) >= Number(each[1])) ?? ['second', 1]
  );
  return RELATIVE.format(Math.round(seconds / length), unit);
}

/** @param {number} seconds */
export function duration(seconds) {
  // Show durations below two minutes in seconds, because rounding them to minutes would be too inaccurate.
  if (seconds < 120) {
    return `${Math.ceil(seconds)} s`;
  }
  const minutes = Math.round(seconds / 60);
  if (minutes < 60) {
    return `${minutes} min`;
  }
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours} h ${minutes % 60} min` : `${Math.round(hours / 24)} days`;
}

/** Returns the last segment of a key. A folder keeps its trailing slash. @param {string} key */
export const lastPart = (key) => key.slice(folderOf(key).length);

/** Returns the parent folder of a key, or an empty string at the top level. @param {string} key */
export const folderOf = (key) => key.slice(0, key.slice(0, -1).lastIndexOf('/') + 1);

/** Formats an error or a text from the server as sentences. Every error that the user sees passes through it. @param {any} failure */
export function sentence(failure) {
  const description = forConsole(causeOf(failure))
    .replace(/\b(\d{4,}) bytes\b/g, (_, bytes) => size(Number(bytes)))
    .replace(SERVER_UUID, '$1');
  const whole = description.charAt(0).toUpperCase() + description.slice(1);
  const step = NEXT_STEPS.find(([pattern]) => pattern.test(`${failure?.code} ${description}`))?.[1];
  return [/[.!?…]$/.test(whole) ? whole : `${whole}.`, step].filter(Boolean).join(' ');
}

/** Returns the message of an error. The browser's own messages are written for programmers, and are replaced. @param {unknown} failure */
function causeOf(failure) {
  if (failure instanceof SyntaxError) {
    return `The text is not valid JSON. Check the quotes, commas and brackets ${/\(line .*\)/.exec(failure.message) ?? 'in it'}`;
  }
  if (failure instanceof DOMException && failure.name === 'AbortError') {
    return 'The action was stopped. Changes that it had already made remain';
  }
  if ([TypeError, RangeError, ReferenceError, URIError, DOMException].some((type) => failure instanceof type)) {
    console.error(failure);
    return 'The browser could not complete this action. Check your input and try again, or reload the page';
  }
  return failure instanceof Error ? failure.message : String(failure);
}
