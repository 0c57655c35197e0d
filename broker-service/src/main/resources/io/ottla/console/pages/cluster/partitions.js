import { html } from 'lit';
import { get, path, queryString } from '../../core/api.js';
import { plural } from '../../core/format.js';
import { liveQuery } from '../../core/live-query.js';
import { Page } from '../../ui/page.js';
import { applyPartitionEvent, brokersInService, partitionMap } from '../../ui/partition-map.js';
import { PartitionTrace } from '../../ui/partition-trace.js';
import { empty, loaded, searchBox } from '../../ui/parts.js';
import { pageNumber, pager } from '../../ui/table.js';

/**
 * @typedef {import('../../ui/partition-map.js').Partition} Partition
 * @typedef {{total: number, partitions: Partition[]}} Listing
 */

const PAGE_SIZE = 50;
const PROBLEMS = [
  ['', 'All'],
  ['under_replicated', 'Under-replicated'],
  ['offline', 'Offline'],
];

/**
 * @param {Listing} listing
 * @param {import('../../core/cluster-events.js').ClusterEvent} event
 */
function applyEvent(listing, event) {
  const partitions = applyPartitionEvent(listing.partitions, event);
  return partitions === listing.partitions ? listing : { ...listing, partitions };
}

/** The replica map of the whole cluster, one page at a time. */
export default class PartitionsPage extends Page {
  #inService = brokersInService(this);

  #listing = liveQuery(this, (signal) => get(this.#request, signal), applyEvent, {
    key: () => this.#request,
    keep: true,
    // An event may also add a partition to the list, or remove one from it.
    on: (event) => event.type === 'partition' || event.type === 'topic',
  });

  #trace = new PartitionTrace(
    this,
    () => this.#listing.value?.partitions,
    (one) => `${one.topic}-${one.partition}`,
  );

  get #showsInternal() {
    return this.param('internal') === 'true';
  }

  get #request() {
    const filters = { q: this.param('q'), problem: this.param('problem'), broker: this.param('broker') };
    return `/ottla/v1/partitions${queryString({ ...filters, internal: this.#showsInternal, page: pageNumber(), page_size: PAGE_SIZE })}`;
  }

  #filters() {
    const chosen = this.param('broker');
    const replicas = this.#listing.value?.partitions.flatMap((one) => one.replicas) ?? [];
    const brokers = [...new Set([...(this.#inService.value ?? []), ...replicas].map(String).concat(chosen || []))];
    const choose = (/** @type {Event} */ event) =>
      this.setParams({ broker: /** @type {HTMLSelectElement} */ (event.target).value, page: null });
    return html`<div class="row">
      ${searchBox(this, 'Filter by topic')}
      <select aria-label="Broker" @change=${choose}>
        <option value="" .selected=${chosen === ''}>All brokers</option>
        ${brokers
          .sort((a, b) => Number(a) - Number(b))
          .map((id) => html`<option value=${id} .selected=${id === chosen}>Broker ${id}</option>`)}
      </select>
      <div class="row" role="group" aria-label="State">
        ${PROBLEMS.map(
          ([problem, text]) =>
            html`<button aria-pressed=${problem === this.param('problem')} @click=${() => this.setParams({ problem, page: null })}>${text}</button>`,
        )}
      </div>
      <button aria-pressed=${this.#showsInternal} @click=${() => this.setParams({ internal: this.#showsInternal ? null : 'true', page: null })}>
        Show healthy internal partitions
      </button>
    </div>`;
  }

  /** @param {Listing} listing */
  #map({ total, partitions }) {
    if (partitions.length === 0) {
      return location.search
        ? empty('No partition matches the filter', undefined, html`<a href="partitions">Show all partitions</a>`)
        : empty('No partitions', 'Each topic has one or more partitions.', html`<a href="topics">Go to the topics</a>`);
    }
    const name = (/** @type {Partition} */ one) =>
      html`<a href=${path`topics/${one.topic}/partitions?p=${one.partition}`}>${one.topic}-${one.partition}</a>`;
    return html`${partitionMap(partitions, this.#inService.value, name)}${pager(total, PAGE_SIZE)}`;
  }

  render() {
    const total = this.#listing.value?.total;
    const note = total === undefined ? html`&nbsp;` : plural(total, 'partition');
    const actions = html`<a class="button" href="partitions/balance">Balancing</a>`;
    return html`${this.heading('Partitions', { note, actions })}
    ${this.#filters()} ${loaded(this.#listing, (listing) => this.#map(listing))} ${this.#trace.render()}`;
  }
}
