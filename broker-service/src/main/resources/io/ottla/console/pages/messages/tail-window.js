import { toRow } from './record.js';

const RATE_PERIOD_MS = 2000;

/**
 * A sliding window over the events of a live tail, which keeps the newest records. Only the records that reach the
 * screen are parsed, so its memory and most of its work do not depend on the rate of the topic.
 */
export class TailWindow {
  /** The records as of the last call of `publish`, the newest first. @type {import('./record.js').Row[]} */
  rows = [];
  /** The event id at which a new connection resumes. @type {string | undefined} */
  lastId;
  received = 0;
  /** The number of records that were replaced by newer ones before they were published. */
  skipped = 0;
  /** Records per second. */
  rates = { received: 0, shown: 0 };
  /** The records after the last id, which a new connection sends again. @type {string[]} */
  #unconfirmed = [];
  /** @type {string[]} */
  #unpublished = [];
  /** @type {{at: number, received: number, shown: number}[]} */
  #samples = [];
  #size;
  #layout;

  /**
   * @param {number} size the number of records to keep
   * @param {import('./record.js').Layout} [layout]
   */
  constructor(size, layout) {
    this.#size = size;
    this.#layout = layout;
  }

  /** @param {import('../../core/sse.js').ServerEvent} event */
  add({ type, data, id }) {
    if (type === 'message') {
      this.#unconfirmed.push(data);
    }
    if (id) {
      this.lastId = id;
      this.received += this.#unconfirmed.length;
      this.#unpublished.push(...this.#unconfirmed.splice(0));
      if (this.#unpublished.length >= 2 * this.#size) {
        this.#trim();
      }
    }
  }

  #trim() {
    this.skipped += Math.max(0, this.#unpublished.length - this.#size);
    this.#unpublished = this.#unpublished.slice(-this.#size);
  }

  /** Must be called when a connection has ended. */
  disconnect() {
    this.#unconfirmed = [];
    this.#samples = [];
  }

  /**
   * Updates `rows` and `rates`.
   *
   * @param {number} now in milliseconds
   */
  publish(now) {
    this.#trim();
    if (this.#unpublished.length > 0) {
      const added = this.#unpublished.splice(0).map((data) => toRow(JSON.parse(data), this.#layout));
      this.rows = [...added.reverse(), ...this.rows].slice(0, this.#size);
    }
    const last = { at: now, received: this.received, shown: this.received - this.skipped };
    this.#samples.push(last);
    while (this.#samples[1]?.at <= now - RATE_PERIOD_MS) {
      this.#samples.shift();
    }
    const [first] = this.#samples;
    const seconds = Math.max(1, (now - first.at) / 1000);
    this.rates = { received: (last.received - first.received) / seconds, shown: (last.shown - first.shown) / seconds };
  }
}
