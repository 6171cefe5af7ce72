/** Retries with exponential backoff, and a semaphore that limits concurrent requests. */
import { ServerError, Unreachable } from './api.js';

const ATTEMPTS = 10;
const MAX_PAUSE_SECONDS = 30;
/** Retryable statuses. 401 is included because the user can log in again while an upload waits. */
const RETRYABLE = new Set([401, 408, 429, 500, 502, 503, 504]);

/** @param {unknown} failure */
export const isRetryable = (failure) => failure instanceof Unreachable || (failure instanceof ServerError && RETRYABLE.has(failure.status));

/**
 * @template T
 * @param {() => Promise<T>} work
 * @param {AbortSignal} signal
 * @returns {Promise<T>}
 */
export async function withRetry(work, signal) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await work();
    } catch (failure) {
      if (!isRetryable(failure) || attempt === ATTEMPTS || signal.aborted) {
        throw failure;
      }
      const retryAfter = failure instanceof ServerError ? failure.retryAfter : 0;
      const seconds = Math.max(retryAfter, Math.min(MAX_PAUSE_SECONDS, 2 ** (attempt - 1)) * (0.5 + Math.random() / 2));
      await new Promise((resolve) => setTimeout(resolve, seconds * 1000));
    }
  }
}

/** Limits the number of concurrent tasks. Waiting tasks run in FIFO order. */
export class Semaphore {
  /** @type {(() => void)[]} */
  #waiting = [];

  /** @param {number} free */
  constructor(free) {
    this.free = free;
  }

  /**
   * @template T
   * @param {() => Promise<T>} work
   * @returns {Promise<T>}
   */
  async run(work) {
    if (this.free > 0) {
      this.free--;
    } else {
      await new Promise((resolve) => this.#waiting.push(() => resolve(undefined)));
    }
    try {
      return await work();
    } finally {
      const next = this.#waiting.shift();
      if (next) {
        next();
      } else {
        this.free++;
      }
    }
  }
}
