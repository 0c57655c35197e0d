import { onClusterEvent } from './cluster-events.js';

const MIN_EVENT_GAP_MS = 100;

/**
 * @typedef {object} QueryOptions
 * @property {() => unknown} [key] the inputs of the request; when they change, the old value is dropped
 * @property {boolean} [keep] whether to show the old value until the value for a new key arrives
 * @property {number} [pollMs] repeats the request while the tab is visible
 * @property {(event: import('./cluster-events.js').ClusterEvent) => boolean} [on] selects the events that repeat it
 */

/**
 * A reactive controller that loads data for an element, with one request at a time. A failed refresh keeps the last
 * value and sets `error`, so that the page can mark the value as outdated.
 *
 * @template T
 */
export class Query {
  /** @type {T | undefined} */
  value;
  /** @type {Error | undefined} */
  error;
  /** The time at which `value` arrived. */
  loadedAt = 0;
  #host;
  #load;
  #options;
  /** @type {string | undefined} */
  #key;
  /** @type {AbortController | undefined} */
  #running;
  #again = false;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  /** @type {(() => void) | undefined} */
  #unsubscribe;

  /**
   * @param {import('lit').ReactiveControllerHost} host
   * @param {(signal: AbortSignal) => Promise<T>} load
   * @param {QueryOptions} options
   */
  constructor(host, load, options = {}) {
    this.#host = host;
    this.#load = load;
    this.#options = options;
    host.addController(this);
  }

  hostConnected() {
    this.#unsubscribe = onClusterEvent((event) => {
      const on = this.#options.on;
      if (event.type === 'reset' ? on !== undefined || this.error !== undefined : on?.(event)) {
        this.refresh();
      }
    });
    this.#host.requestUpdate();
  }

  hostDisconnected() {
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
    this.#key = undefined;
    this.#stop();
  }

  hostUpdate() {
    const key = JSON.stringify([this.#options.key?.()]);
    if (key !== this.#key && this.#unsubscribe) {
      this.#key = key;
      this.#stop();
      this.value = this.#options.keep ? this.value : undefined;
      this.error = undefined;
      this.refresh();
    }
  }

  #stop() {
    clearTimeout(this.#timer);
    this.#running?.abort();
    this.#running = undefined;
    this.#again = false;
  }

  /** Loads the data again, after the request in progress if there is one. */
  async refresh() {
    if (this.#running || this.#key === undefined) {
      this.#again = this.#running !== undefined;
      return;
    }
    clearTimeout(this.#timer);
    const running = (this.#running = new AbortController());
    const outcome = await this.#load(running.signal).then(
      (value) => ({ value, error: undefined, loadedAt: Date.now() }),
      (error) => ({ error }),
    );
    if (!running.signal.aborted) {
      Object.assign(this, outcome);
      this.#running = undefined;
      this.#host.requestUpdate();
      this.#schedule(this.#again ? MIN_EVENT_GAP_MS : this.#options.pollMs);
      this.#again = false;
    }
  }

  /** @param {number | undefined} ms */
  #schedule(ms) {
    if (ms !== undefined) {
      this.#timer = setTimeout(
        () => (document.hidden ? this.#schedule(this.#options.pollMs ?? 1000) : this.refresh()),
        ms,
      );
    }
  }
}
