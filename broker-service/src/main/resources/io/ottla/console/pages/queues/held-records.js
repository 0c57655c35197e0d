import { html, nothing } from 'lit';
import { get, path } from '../../core/api.js';
import { count } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { withQuery } from '../../core/router.js';
import { badge, loaded, time } from '../../ui/parts.js';
import { table } from '../../ui/table.js';
import { cancelRecord, makeDue, recordName } from './actions.js';
import { HIDDEN_TOPIC, pathOf } from './kinds.js';

const PAGE_SIZE = 50;
const POLL_MS = 2000;
/** The broker scans a limited number of records for each response, which can therefore be empty. */
const REQUESTS_PER_PAGE = 5;

/**
 * @typedef {import('./kinds.js').Queue} Queue
 * @typedef {object} Held
 * @property {number} partition
 * @property {number} offset
 * @property {boolean} [copy]
 * @property {string} state
 * @property {number} delivery_count
 * @property {number} [due_at]
 * @property {number} [lease_expires_at]
 *
 * @typedef {{records: Held[], cursor: string}} Found
 */

/**
 * Lists the leased, delayed and retrying records of a queue, without leasing them. The query parameter `state` selects
 * one state, and `after` a later page.
 */
export class HeldRecords {
  #page;
  #kind;
  /** @type {Record<string, string>} */
  #states;
  /** @type {Query<Found | null>} */
  #found;

  /**
   * @param {import('./detail-page.js').DetailPage} page
   * @param {import('./kinds.js').Kind} kind
   * @param {() => Queue | undefined} queue
   */
  constructor(page, kind, queue) {
    this.#page = page;
    this.#kind = kind;
    this.#states = { '': 'All states', leased: kind.leased, delayed: 'Delayed', retrying: 'Retrying' };
    this.#found = new Query(page, (signal) => this.#load(queue(), signal), {
      key: () => [queue()?.name, queue()?.topic, page.param('state'), page.param('after')],
      pollMs: POLL_MS,
    });
  }

  refresh() {
    this.#found.refresh();
  }

  /**
   * @param {Queue | undefined} queue
   * @param {AbortSignal} signal
   */
  async #load(queue, signal) {
    if (!queue) {
      return null;
    }
    /** @type {Held[]} */
    const records = [];
    let cursor = this.#page.param('after');
    let requests = 0;
    do {
      const query = { state: this.#page.param('state'), cursor, max_records: PAGE_SIZE - records.length };
      const page = await get(pathOf(this.#kind, queue, '/records', query), signal);
      records.push(...page.records);
      cursor = page.next_cursor ?? '';
    } while (cursor && records.length < PAGE_SIZE && ++requests < REQUESTS_PER_PAGE);
    return { records, cursor };
  }

  /**
   * @param {Queue} queue
   * @returns {import('../../ui/table.js').Column<Held>[]}
   */
  #columns(queue) {
    const position = (/** @type {Held} */ { partition, offset, copy }) => {
      const topic = copy ? queue.dead_letter_topic : queue.topic;
      const text = `Partition ${partition}, offset ${offset}`;
      return html`${
        topic && topic !== HIDDEN_TOPIC
          ? html`<a href=${path`topics/${topic}/messages/${partition}/${offset}`}>${text}</a>`
          : text
      }
      ${copy ? badge('neutral', 'Redriven copy') : nothing}`;
    };
    const actions = (/** @type {Held} */ record) =>
      record.state === 'leased'
        ? nothing
        : html`${this.#page.button('Make due', () => makeDue(this.#kind, queue, record), `Make due: ${recordName(record)}`)}
          ${this.#page.button('Cancel', () => cancelRecord(this.#kind, queue, record), `Cancel ${recordName(record)}`)}`;
    return [
      { title: 'Record', cell: position },
      {
        title: 'State',
        cell: ({ state }) => badge(state === 'retrying' ? 'warn' : 'neutral', this.#states[state] ?? state),
      },
      { title: 'Deliveries', numeric: true, cell: (record) => count(record.delivery_count) },
      { title: 'Until', cell: (record) => time(record.due_at ?? record.lease_expires_at) },
      ...(this.#page.mayControl ? [{ title: 'Actions', actions: true, cell: actions }] : []),
    ];
  }

  /**
   * @param {Queue} queue
   * @param {Found} found
   */
  #list(queue, { records, cursor }) {
    const isFirst = !this.#page.param('after');
    const none = isFirst && !cursor ? 'No records.' : 'No records on this page.';
    const links = [
      isFirst ? nothing : html`<a class="button" href=${withQuery({ after: null })}>First page</a>`,
      cursor ? html`<a class="button" href=${withQuery({ after: cursor })}>Next</a>` : nothing,
    ];
    return html`${
      records.length > 0
        ? html`<div class="limited">${table('Held records', this.#columns(queue), records)}</div>`
        : html`<p class="muted">${none}</p>`
    }
    ${isFirst && !cursor ? nothing : html`<div class="row end">${links}</div>`}`;
  }

  stateChoice() {
    const current = this.#page.param('state');
    const choose = (/** @type {Event} */ event) =>
      this.#page.setParams({ state: /** @type {HTMLSelectElement} */ (event.target).value, after: null });
    return html`<select aria-label="State" @change=${choose}>
      ${Object.entries(this.#states).map(([value, text]) => html`<option value=${value} .selected=${value === current}>${text}</option>`)}
    </select>`;
  }

  /** @param {Queue} queue */
  render(queue) {
    return loaded(this.#found, (found) => found && this.#list(queue, found));
  }
}
