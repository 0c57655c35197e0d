import { html, nothing } from 'lit';
import { ApiError, get, path } from '../core/api.js';
import { count, duration, visible } from '../core/format.js';
import { Query } from '../core/query.js';
import { withQuery } from '../core/router.js';
import { permissions } from '../core/session.js';
import { act } from '../ui/action.js';
import { Page } from '../ui/page.js';
import { callout, card, empty, facts, loaded, time } from '../ui/parts.js';
import { table } from '../ui/table.js';

/**
 * @typedef {object} Transaction
 * @property {string} transactional_id
 * @property {string} state
 * @property {number} producer_id
 * @property {number} producer_epoch
 * @property {number} timeout_ms
 * @property {number | null} start_timestamp
 * @property {number | null} age_ms
 *
 * @typedef {Transaction & {partitions: {topic: string, partition: number}[], groups: string[]}} Details
 */

const POLL_MS = 2000;
const MAX_ROWS = 100;

/** @type {import('../ui/table.js').Column<Transaction>[]} */
const COLUMNS = [
  {
    title: 'Transactional id',
    cell: ({ transactional_id: id }) => html`<a href=${withQuery({ id })}>${visible(id)}</a>`,
  },
  { title: 'State', cell: (one) => one.state },
  { title: 'Started', cell: (one) => time(one.start_timestamp) },
  { title: 'Age', numeric: true, cell: (one) => duration(one.age_ms) },
  { title: 'Timeout', numeric: true, cell: (one) => duration(one.timeout_ms) },
];

/** @param {string} id */
function abort(id) {
  return act({
    title: `Abort the transaction of ${visible(id)}`,
    submit: 'Abort transaction',
    confirm: 'abort',
    form: () =>
      callout(
        'bad',
        "This discards the records and offsets of the transaction that the id has open now, and the producer's commit fails. The application can start another transaction.",
      ),
    call: () => ({ method: 'POST', path: path`/transactions/${id}/abort` }),
    done: ({ aborted }) => {
      if (!aborted) {
        throw new Error('Nothing was aborted, because the transaction has already ended or is ending.');
      }
      return `Aborted the transaction of ${visible(id)}.`;
    },
  });
}

/** @param {Details} details */
function describe({ state, producer_id, producer_epoch, partitions, groups }) {
  const links = partitions.map(
    ({ topic, partition }) =>
      html`<a href=${path`topics/${topic}/partitions?p=${partition}`}>${topic}-${partition}</a>`,
  );
  return facts([
    ['State', state],
    ['Producer', `Id ${producer_id}, epoch ${producer_epoch}`],
    ['Partitions', links.length > 0 ? html`<div class="row">${links}</div>` : 'None'],
    ['Consumer groups', visible(groups.join(', ')) || 'None'],
  ]);
}

/** The open transactions, the oldest first. The query parameter `id` selects a transactional id. */
export default class TransactionsPage extends Page {
  /** @type {Query<{transactions: Transaction[], total: number}>} */
  #list = new Query(this, (signal) => get(`/transactions?limit=${MAX_ROWS}`, signal), { pollMs: POLL_MS });

  /** @type {Query<Details | null>} */
  #details = new Query(this, async (signal) => (this.#id ? get(path`/transactions/${this.#id}`, signal) : null), {
    key: () => this.#id,
    pollMs: POLL_MS,
  });

  #may = new Query(this, (signal) => permissions({ transaction: this.#id }, signal), { key: () => this.#id });

  get #id() {
    return this.param('id');
  }

  async #abort() {
    await abort(this.#id);
    this.#list.refresh();
    this.#details.refresh();
  }

  #selected() {
    const { error } = this.#details;
    if (error instanceof ApiError && error.status === 404) {
      return callout('neutral', `${visible(this.#id)} has no open transaction.`);
    }
    const abortable = this.#may.value?.abort && this.#details.value?.state === 'Ongoing';
    return card(
      visible(this.#id),
      loaded(this.#details, (details) => details && describe(details)),
      abortable ? html`<button @click=${this.#abort}>Abort</button>` : nothing,
    );
  }

  render() {
    const total = this.#list.value?.total;
    const note = `${count(total)} open${(total ?? 0) > MAX_ROWS ? `, of which the oldest ${MAX_ROWS} are shown` : ''}`;
    return html`${this.heading('Transactions', { note })} ${this.#id ? this.#selected() : nothing}
    ${loaded(this.#list, ({ transactions }) =>
      transactions.length > 0
        ? table('Open transactions', COLUMNS, transactions)
        : empty('No open transactions', 'The list has the transactional ids that you are authorized to describe.'),
    )}`;
  }
}
