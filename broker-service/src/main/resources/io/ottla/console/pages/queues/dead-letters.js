import { html, nothing } from 'lit';
import { ApiError, path, queryString } from '../../core/api.js';
import { count, plural } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { withQuery } from '../../core/router.js';
import { serverEvents } from '../../core/sse.js';
import { badge, empty, loaded, time } from '../../ui/parts.js';
import { table } from '../../ui/table.js';
import { messagesHref } from '../groups/parts.js';
import { headerText, preview } from '../messages/content.js';
import { toRow } from '../messages/record.js';
import { HIDDEN_TOPIC } from './kinds.js';

const PAGE_SIZE = 50;
const POLL_MS = 1000;
const SEARCH_MS = 3000;
const MAX_REASON = 1024;
/** A queue counts a dead record before its copy is readable, so one search after a change may be too early. */
const SEARCHES_PER_CHANGE = 3;

/** The ages that the list can be limited to. @type {Record<string, {text: string, ms?: number}>} */
const PERIODS = {
  '': { text: 'All times' },
  day: { text: 'Last 24 hours', ms: 86_400_000 },
  hour: { text: 'Last hour', ms: 3_600_000 },
};

/**
 * @typedef {import('./kinds.js').Queue} Queue
 * @typedef {ReturnType<typeof toLetter>} Letter
 * @typedef {{letters: Letter[], scanned: number, complete: boolean, cursor: string}} Found
 */

/** @param {Queue} queue returns the search filter for its records in a dead-letter topic, which queues may share */
function filterOf(queue) {
  return `header.__dlq.errors.group = ${JSON.stringify(queue.name)} and header.__dlq.errors.topic = ${JSON.stringify(queue.topic)}`;
}

const CAUSES = new Map([
  ['rejected', 'Rejected'],
  ['max_deliveries', 'Too many failures'],
  ['invalid_delivery_time', 'Invalid delivery time'],
  ['filter_error', 'Filter error'],
]);

/** @param {import('../messages/record.js').BinaryRecord} record */
function toLetter(record) {
  const header = (/** @type {string} */ name) => headerText(record, `__dlq.errors.${name}`).slice(0, MAX_REASON);
  return {
    record: toRow(record),
    original: { topic: header('topic'), partition: header('partition'), offset: header('offset') },
    cause: header('cause'),
    reason: header('message'),
    deliveries: header('delivery.count'),
  };
}

/**
 * @param {{topic: string, partition: string | number, offset: string | number}} position
 * @param {unknown} text
 */
function messageLink({ topic, partition, offset }, text) {
  return html`<a href=${path`topics/${topic}/messages/${partition}/${offset}`}>${text}</a>`;
}

/** @type {import('../../ui/table.js').Column<Letter>[]} */
const COLUMNS = [
  { title: 'Dead letter', cell: ({ record }) => messageLink(record, time(record.timestamp)) },
  {
    title: 'Original',
    cell: ({ original }) =>
      // Any producer can write these headers.
      /^\d{1,9}:\d{1,19}$/.test(`${original.partition}:${original.offset}`)
        ? html`<span class="names">${messageLink(original, `Partition ${original.partition}, offset ${original.offset}`)}</span>`
        : '–',
  },
  {
    title: 'Cause',
    cell: ({ cause, deliveries }) =>
      html`${badge('neutral', CAUSES.get(cause) ?? 'Unknown')}
        <small class="muted clipped">${deliveries && `${deliveries} ${deliveries === '1' ? 'delivery' : 'deliveries'}`}</small>`,
  },
  { title: 'Reason', cell: ({ reason }) => html`<div class="reason" title=${reason}>${reason || '–'}</div>` },
  { title: 'Value', cell: ({ record }) => html`<div class="clipped">${preview(record)}</div>` },
];

/**
 * Lists the dead letters of a queue by searching its dead-letter topic, from the oldest record on. The query parameter
 * `period` limits their age, and `cursor` selects a later page.
 */
export class DeadLetters {
  #page;
  #queue;
  /** @type {Query<Found | null>} */
  #found;
  /** The queue's number of dead records at the last search. @type {number | undefined} */
  #dead;
  #searchesLeft = 0;

  /**
   * @param {import('../../ui/page.js').Page} page
   * @param {() => Queue | undefined} queue
   */
  constructor(page, queue) {
    this.#page = page;
    this.#queue = queue;
    this.#found = new Query(page, (signal) => this.#load(signal), {
      key: () => [
        queue()?.name,
        queue()?.topic,
        queue()?.dead_letter_topic,
        page.param('period'),
        page.param('cursor'),
      ],
      pollMs: POLL_MS,
    });
  }

  /**
   * Searches only if the page is not yet filled or the queue has new dead records, because a search reads the topic.
   *
   * @param {AbortSignal} signal
   */
  async #load(signal) {
    const queue = this.#queue();
    const { value: before, error } = this.#found;
    if (!queue?.dead_letter_topic || queue.dead_letter_topic === HIDDEN_TOPIC) {
      return null;
    }
    if (error instanceof ApiError && error.status === 403) {
      throw error; // Each denied request would be written to the audit log.
    }
    if (queue.counts?.dead !== this.#dead) {
      this.#searchesLeft = this.#dead === undefined && !queue.counts?.dead ? 0 : SEARCHES_PER_CHANGE;
      this.#dead = queue.counts?.dead;
    }
    if (before && !before.complete) {
      return before.letters.length < PAGE_SIZE
        ? this.#search(queue, { cursor: before.cursor }, before, signal)
        : before;
    }
    if (before && !error && this.#searchesLeft === 0) {
      return before;
    }
    this.#searchesLeft = Math.max(0, this.#searchesLeft - 1);
    const cursor = this.#page.param('cursor');
    const age = PERIODS[this.#page.param('period')]?.ms;
    const start = cursor ? { cursor } : age ? { timestamp: Date.now() - age } : { offset: 'earliest' };
    return this.#search(queue, start, { letters: [], scanned: 0 }, signal);
  }

  /**
   * @param {Queue} queue
   * @param {Record<string, string | number | undefined>} start
   * @param {Pick<Found, 'letters' | 'scanned'>} before
   * @param {AbortSignal} signal
   * @returns {Promise<Found>}
   */
  async #search(queue, start, before, signal) {
    const letters = [...before.letters];
    const limits = { max_hits: PAGE_SIZE - letters.length, timeout: SEARCH_MS };
    const query = queryString({ q: filterOf(queue), ...start, format: 'binary', decode: true, ...limits });
    for await (const events of serverEvents(
      path`/ottla/v1/topics/${queue.dead_letter_topic ?? ''}/search` + query,
      signal,
    )) {
      for (const { type, data } of events) {
        if (type === 'hit') {
          letters.push(toLetter(JSON.parse(data)));
        } else if (type === 'failure') {
          throw new Error(JSON.parse(data).message);
        } else if (type === 'done') {
          const { scanned, complete, cursor } = JSON.parse(data);
          letters.sort((one, other) => one.record.timestamp - other.record.timestamp);
          return { letters, scanned: before.scanned + scanned, complete, cursor };
        }
      }
    }
    throw new Error('The broker closed the connection before the search had finished.');
  }

  /**
   * @param {Queue} queue
   * @param {Found} found
   */
  #list(queue, { letters, scanned, complete, cursor }) {
    const topic = queue.dead_letter_topic ?? '';
    const period = this.#page.param('period');
    const isFirst = !this.#page.param('cursor');
    const isFull = letters.length >= PAGE_SIZE;
    if (complete && letters.length === 0 && isFirst && !period) {
      return empty('No dead letters', `A record that is rejected or fails too often is copied to ${topic}.`);
    }
    const choose = (/** @type {Event} */ event) =>
      this.#page.setParams({ period: /** @type {HTMLSelectElement} */ (event.target).value, cursor: null });
    return html`<div class="row">
        <select aria-label="Period" @change=${choose}>
          ${Object.entries(PERIODS).map(([value, { text }]) => html`<option value=${value} .selected=${value === period}>${text}</option>`)}
        </select>
        <span class="muted">
          ${plural(letters.length, 'dead letter')}${complete ? '' : isFull ? ' on this page' : ` in the first ${count(scanned)} records. The search continues`}.
          Dead letters remain after a redrive.
        </span>
        <a class="button push" href=${messagesHref(topic, { q: filterOf(queue), from: 'earliest' })}>Open in the topic</a>
      </div>
      ${letters.length > 0 ? table('Dead letters of the queue', COLUMNS, letters) : nothing}
      <div class="row end">${isFirst ? nothing : html`<a class="button" href=${withQuery({ cursor: null })}>First page</a>`}${
        isFull && !complete ? html`<a class="button" href=${withQuery({ cursor })}>Next</a>` : nothing
      }</div>`;
  }

  /** @param {Queue} queue */
  render(queue) {
    if (queue.dead_letter_topic === HIDDEN_TOPIC) {
      return empty('The dead-letter topic is hidden', 'You have no permission to describe it.');
    }
    return queue.dead_letter_topic
      ? loaded(this.#found, (found) => found && this.#list(queue, found))
      : empty(
          'No dead-letter topic',
          'Dead records are only counted. To keep and redrive them, set a dead-letter topic.',
        );
  }
}
