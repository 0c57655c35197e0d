import { html, nothing } from 'lit';
import { ApiError, path, queryString } from '../../core/api.js';
import { count, plural } from '../../core/format.js';
import { withQuery } from '../../core/router.js';
import { serverEvents } from '../../core/sse.js';
import { announce } from '../../ui/notices.js';
import { badge, callout, failure } from '../../ui/parts.js';
import { errorPosition, markedFilter } from './filter.js';
import { recordId, toRow } from './record.js';

/**
 * @typedef {object} SearchRequest
 * @property {import('./source.js').Source} source
 * @property {string} filter
 * @property {import('./positions.js').Start} start `latest` searches backward
 * @property {number | undefined} until the end time
 * @property {string} cursor overrides `start` unless it is empty
 * @property {number} limit the number of matches on one page
 */

/** A search that the broker runs. If it stops early, it can continue at the broker's last cursor. */
export class Search {
  /** @type {import('./record.js').Row[]} */
  rows = [];
  /** @type {'running' | 'complete' | 'full' | 'timeout' | 'cancelled' | 'failed'} */
  #state = 'running';
  /** @type {Error | undefined} */
  #error;
  #scanned = 0;
  /** The number of offsets to scan, which is an upper bound for the records. @type {number | undefined} */
  #total;
  /** The partitions that could not be read. @type {number[]} */
  #unavailable = [];
  #running = new AbortController();
  /** The path of the request that starts the search, for a curl command. */
  firstPath;
  #cursor;
  #request;
  #changed;

  /**
   * @param {SearchRequest} request
   * @param {() => void} changed
   */
  constructor(request, changed) {
    this.#request = request;
    this.#cursor = request.cursor;
    this.#changed = changed;
    this.firstPath = this.#path({});
    this.#run();
  }

  get isComplete() {
    return this.#state === 'complete';
  }

  /** The position of a syntax error in the filter. @returns {number | undefined} */
  get errorPosition() {
    return errorPosition(this.#error);
  }

  stop() {
    this.#running.abort();
  }

  #cancel() {
    this.stop();
    this.#state = 'cancelled';
    this.#changed();
  }

  /**
   * Returns the path of the request that starts or continues the search.
   *
   * @param {Record<string, string | number>} more further parameters
   */
  #path(more) {
    const { source, filter, start, until } = this.#request;
    const from =
      start.kind === 'time'
        ? { timestamp: start.value }
        : { offset: start.kind === 'offset' ? start.value : 'earliest' };
    const order = start.kind === 'latest' ? 'newest' : '';
    const selection = {
      text: source.layout?.text,
      q: filter,
      order,
      end_timestamp: until,
      isolation: source.isolation,
    };
    const position = this.#cursor ? { cursor: this.#cursor } : from;
    return (
      path`/ottla/v1/topics/${source.topic}/search` +
      queryString({ ...selection, partition: source.partition, ...position, ...more })
    );
  }

  async #run() {
    const { signal } = (this.#running = new AbortController());
    this.#state = 'running';
    this.#error = undefined;
    this.#changed();
    try {
      await this.#read(signal);
    } catch (error) {
      if (signal.aborted) {
        return;
      }
      this.#state = 'failed';
      this.#error =
        error instanceof TypeError ? new Error('The connection to the broker was lost.') : /** @type {Error} */ (error);
    }
    announce(this.#summary());
    this.#changed();
  }

  /** @param {AbortSignal} signal */
  async #read(signal) {
    const { limit } = this.#request;
    const scannedBefore = this.#scanned;
    // The broker sends the matches after the last cursor again.
    const known = new Set(this.rows.map(recordId));
    for await (const events of serverEvents(
      this.#path({ format: 'binary', decode: 'true', max_hits: limit }),
      signal,
    )) {
      signal.throwIfAborted();
      for (const { type, data: text } of events) {
        const data = JSON.parse(text);
        if (type === 'failure') {
          throw new ApiError(Number(String(data.error_code).slice(0, 3)), data.message, data);
        } else if (type === 'hit' && !known.has(recordId(data))) {
          this.rows.push(toRow(data, this.#request.source.layout));
        } else if (type === 'progress' || type === 'done') {
          this.#scanned = scannedBefore + data.scanned;
          this.#total = scannedBefore + data.total;
          this.#unavailable = data.unavailable ?? [];
          this.#cursor = data.cursor;
        }
        if (type === 'done') {
          this.#state = data.complete ? 'complete' : this.rows.length >= limit ? 'full' : 'timeout';
          return;
        }
      }
      this.#changed();
    }
    throw new Error('The broker closed the connection before the search had ended.');
  }

  #summary() {
    const matches = `${count(this.rows.length)} ${this.rows.length === 1 ? 'match' : 'matches'}`;
    const ofTotal = !this.isComplete && this.#total !== undefined && this.#total >= this.#scanned;
    return `${matches} in ${ofTotal ? `${count(this.#scanned)} of ${plural(this.#total ?? 0, 'record')}` : plural(this.#scanned, 'record')}.`;
  }

  /** The same button cancels and continues, so that it keeps the focus. A full page continues on a new page. */
  #control() {
    const running = this.#state === 'running';
    if (!running && this.rows.length >= this.#request.limit && this.#cursor !== this.#request.cursor) {
      return html`<a class="button" href=${withQuery({ cursor: this.#cursor })}>Next matches</a>`;
    }
    return html`<button type="button" @click=${() => (running ? this.#cancel() : this.#run())}>
      ${running ? 'Cancel' : 'Continue'}
    </button>`;
  }

  /** Renders the progress, or the reason why the search has stopped. */
  status() {
    if (this.#error && this.errorPosition !== undefined) {
      return html`<div class="stack" id="filter-error">
        ${failure(this.#error)}
        ${markedFilter(this.#request.filter, this.#error)}
      </div>`;
    }
    const label = {
      running: badge('info', 'Searching'),
      complete: badge('ok', 'Search complete'),
      full: badge('warn', 'Stopped at the match limit'),
      timeout: badge('warn', this.#unavailable.length > 0 ? 'Incomplete' : 'Stopped at the time limit'),
      cancelled: badge('neutral', 'Cancelled'),
      failed: badge('bad', 'Search failed'),
    }[this.#state];
    return html`<div class="run-status" id="search-status">
        ${label} <span class="grow">${this.#summary()}</span>
        ${
          this.isComplete
            ? nothing
            : html`<progress aria-label="Progress of the search" max=${this.#total || 1} value=${this.#scanned}></progress>
                ${this.#control()}`
        }
      </div>
      ${this.#unavailable.length > 0 ? callout('warn', `These partitions could not be read: ${this.#unavailable.join(', ')}.`) : nothing}
      ${this.#error ? failure(this.#error) : nothing}`;
  }
}
