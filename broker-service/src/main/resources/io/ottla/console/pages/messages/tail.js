import { html, nothing } from 'lit';
import { ApiError, queryString } from '../../core/api.js';
import { count, plural } from '../../core/format.js';
import { pause, serverEvents } from '../../core/sse.js';
import { announce } from '../../ui/notices.js';
import { badge, callout, failure } from '../../ui/parts.js';
import { errorPosition, markedFilter } from './filter.js';
import { cursorOf, locate, readPage, recordsPath } from './source.js';
import { TailWindow } from './tail-window.js';

const RETRY_MS = 1000;
/** The list is redrawn four times a second, and less often if it is long. */
const MIN_REFRESH_MS = 250;
const REFRESH_MS_PER_ROW = 2;
/** The status 0 means that there was no response. */
const TEMPORARY_STATUSES = [0, 429, 500, 502, 503, 504];

/** @param {Error} error */
function isPermanent(error) {
  return error instanceof ApiError && !TEMPORARY_STATUSES.includes(error.status);
}

/**
 * A live tail that starts with the latest records or, with a filter, at the end. A pause closes the connection, so that
 * nothing accumulates. After a pause or a lost connection, the tail resumes at its last event id, and neither misses
 * nor repeats a record.
 */
export class Tail {
  /** @type {'connecting' | 'behind' | 'live' | 'reconnecting' | 'paused' | 'failed'} */
  #state = 'connecting';
  /** @type {Error | undefined} */
  #error;
  /** The number of offsets that retention removed before the tail read them. */
  #lost = 0;
  /** The latest notice about records whose filter could not be evaluated. */
  #untested = '';
  /** @type {AbortController | undefined} */
  #running;
  #paused = false;
  #window;
  #source;
  #filter;
  #limit;
  #changed;
  /** Whether the latest records have been loaded. */
  isReady = false;

  /**
   * @param {import('./source.js').Source} source
   * @param {string} filter empty for all records
   * @param {number} limit the number of records to keep
   * @param {() => void} changed
   */
  constructor(source, filter, limit, changed) {
    this.#filter = filter;
    this.#source = source;
    this.#limit = limit;
    this.#changed = changed;
    this.#window = new TailWindow(limit, source.layout);
  }

  get rows() {
    return this.#window.rows;
  }

  get isFiltered() {
    return Boolean(this.#filter || this.#source.layout?.text);
  }

  /** @param {Record<string, string>} more further parameters */
  path(more) {
    const { layout, isolation } = this.#source;
    return recordsPath(this.#source) + queryString({ ...more, filter: this.#filter, text: layout?.text, isolation });
  }

  get errorPosition() {
    return errorPosition(this.#error);
  }

  /**
   * Starts, pauses or resumes the tail, unless it is already in that state.
   *
   * @param {boolean} paused
   */
  run(paused) {
    if (!this.#running || paused !== this.#paused) {
      this.#paused = paused;
      this.#restart();
    }
  }

  stop() {
    this.#running?.abort();
  }

  #restart() {
    this.stop();
    this.#window.disconnect();
    this.#window.publish(performance.now());
    this.#running = new AbortController();
    this.#state = this.#paused ? 'paused' : 'connecting';
    this.#error = undefined;
    this.#follow(this.#running.signal);
    this.#changed();
  }

  /** @param {AbortSignal} signal */
  async #follow(signal) {
    while (!signal.aborted) {
      try {
        if (!this.isReady) {
          await this.#loadLatest(signal);
        }
        if (this.#paused) {
          this.#state = 'paused';
          this.#error = undefined;
          this.#changed();
          return;
        }
        await this.#read(signal);
        throw new Error('The broker closed the connection.');
      } catch (error) {
        if (signal.aborted) {
          return;
        }
        this.#interrupted(/** @type {Error} */ (error));
        if (this.#state === 'failed') {
          return;
        }
      }
      await pause(RETRY_MS, signal);
    }
  }

  /** @param {Error} error */
  #interrupted(error) {
    const state = isPermanent(error) ? 'failed' : 'reconnecting';
    if (state === 'reconnecting' && this.#state !== state) {
      announce('The live tail is reconnecting.');
    }
    this.#state = state;
    this.#error = error instanceof TypeError ? new Error('The connection to the broker was lost.') : error;
    this.#window.publish(performance.now());
    this.#window.disconnect();
    this.#changed();
  }

  /** @param {AbortSignal} signal */
  async #loadLatest(signal) {
    const located = await locate(this.#source, { kind: 'latest', value: 0 }, signal);
    const cursor = cursorOf(located);
    // Without a cursor, the tail starts at a later end, and earlier rows would hide the records in between.
    if (cursor) {
      const { rows } = this.isFiltered
        ? { rows: [] }
        : await readPage(this.#source, located, true, this.#limit, signal);
      signal.throwIfAborted();
      this.#window.rows = rows;
      // The event id of one partition has no partition number.
      this.#window.lastId = this.#source.partition === null ? cursor : cursor.replace(/^\d+:/, '');
    }
    this.isReady = true;
  }

  /** @param {AbortSignal} signal */
  async #read(signal) {
    const publish = () => {
      this.#window.publish(performance.now());
      this.#changed();
    };
    const timer = setInterval(publish, Math.max(MIN_REFRESH_MS, REFRESH_MS_PER_ROW * this.#limit));
    try {
      publish();
      const target = this.path({ format: 'binary', decode: 'true' });
      for await (const events of serverEvents(target, signal, this.#window.lastId)) {
        signal.throwIfAborted();
        events.forEach((event) => this.#handle(event));
      }
    } finally {
      clearInterval(timer);
    }
  }

  /** @param {import('../../core/sse.js').ServerEvent} event */
  #handle(event) {
    this.#window.add(event);
    if (event.type === 'message') {
      return;
    }
    const data = JSON.parse(event.data);
    if (event.type === 'position') {
      this.#state = data.caught_up ? 'live' : 'behind';
      this.#error = undefined;
    } else if (event.type === 'gap') {
      this.#lost += data.to - data.from;
    } else if (event.type === 'skipped') {
      const where = `offset ${data.offset} of partition ${data.partition}`;
      this.#untested = `The tail has skipped records, such as the one at ${where}. ${data.message}`;
    } else if (event.type === 'failure') {
      // An error code starts with the digits of its status.
      throw new ApiError(Number(String(data.error_code).slice(0, 3)), data.message, data);
    }
  }

  /** Renders the state and the rates. */
  status() {
    if (this.#error && this.errorPosition !== undefined) {
      return html`<div class="stack" id="filter-error">${failure(this.#error)} ${markedFilter(this.#filter, this.#error)}</div>`;
    }
    const { received, skipped, rates } = this.#window;
    const [shown, all] = [count(Math.ceil(rates.shown)), count(Math.ceil(rates.received))];
    const rate = rates.shown < rates.received ? `Showing ${shown}/s of ${all} records/s` : `${all} records/s`;
    const [label, text] = {
      connecting: [badge('neutral', 'Connecting'), ''],
      behind: [badge('info', 'Catching up'), rate],
      live: [html`<span class="badge live">Tailing</span>`, rate],
      reconnecting: [badge('warn', 'Reconnecting'), `${this.#error?.message} The tail will resume without a gap.`],
      paused: [badge('neutral', 'Paused'), 'The tail will resume without a gap.'],
      failed: [badge('bad', 'Stopped'), ''],
    }[this.#state];
    const totals = `${plural(received, 'record')} received${skipped > 0 ? `, ${count(skipped)} not shown` : ''}`;
    const lost = `${plural(this.#lost, 'offset')} had been deleted before the tail reached them.`;
    return html`<div class="run-status" id="tail-status">
        ${label} <span class="grow">${text}</span> <span class="muted">${totals}</span>
      </div>
      ${this.#lost > 0 ? callout('warn', lost) : nothing}
      ${this.#untested ? callout('warn', this.#untested) : nothing}
      ${this.#state === 'failed' && this.#error ? failure(this.#error, () => this.#restart()) : nothing}`;
  }
}
