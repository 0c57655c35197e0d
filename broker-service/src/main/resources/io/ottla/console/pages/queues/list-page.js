import { html, nothing } from 'lit';
import { get } from '../../core/api.js';
import { curl } from '../../core/curl.js';
import { count, plural, visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { session } from '../../core/session.js';
import { icon } from '../../ui/icons.js';
import { Page } from '../../ui/page.js';
import { badge, command, empty, loaded, searchBox } from '../../ui/parts.js';
import { pageNumber, pager, table } from '../../ui/table.js';
import { topicLink } from '../groups/parts.js';
import { hrefOf, ownerBadge, queueBadges } from './kinds.js';
import { create } from './settings.js';

const PAGE_SIZE = 50;
const POLL_MS = 2000;

/** @typedef {import('./kinds.js').Queue} Queue */
/** @typedef {import('../../ui/table.js').Column<Queue>} Column */

/** The base of the lists of queues and subscriptions. */
export class ListPage extends Page {
  #kind;
  /** @type {Column[]} */
  #columns;

  /** @type {Query<Queue[]>} */
  #queues = new Query(this, async (signal) => (await get(`/${this.#kind.path}`, signal))[this.#kind.path], {
    pollMs: POLL_MS,
  });

  /**
   * @param {import('./kinds.js').Kind} kind
   * @param {Column[]} columns those between the topic and the counts
   */
  constructor(kind, columns) {
    super();
    this.#kind = kind;
    /** @type {[string, keyof NonNullable<Queue['counts']>][]} */
    const counts = [
      ['Available', 'available'],
      [kind.leased, 'leased'],
      ['Delayed', 'delayed'],
      ['Dead', 'dead'],
      ['Lost', 'lost'],
    ];
    const bound = (/** @type {Queue} */ queue) => (queue.unavailable_partitions ? '≥ ' : '');
    this.#columns = [
      {
        title: 'Name',
        sort: 'name',
        cell: (queue) => html`<a href=${hrefOf(kind, queue)}>${visible(queue.name)}</a> ${queueBadges(queue)}
          ${queue.key_backlogs ? badge('warn', 'Key backlog') : nothing} ${ownerBadge(queue)}`,
      },
      { title: 'Topic', cell: ({ topic }) => html`<span class="names">${topicLink(topic)}</span>` },
      ...columns,
      ...counts.map(([title, name]) => ({
        title,
        sort: name,
        numeric: true,
        cell: (/** @type {Queue} */ queue) => (name === 'available' ? bound(queue) : '') + count(queue.counts?.[name]),
      })),
    ];
  }

  async #create() {
    if (await create(this.#kind, () => this.#queues.value ?? [])) {
      this.#queues.refresh();
    }
  }

  get #mayCreate() {
    return session.me.may.create_queue && (!this.#kind.needsAlter || session.me.may.alter_cluster);
  }

  /** @param {Queue[]} queues */
  #list(queues) {
    const { noun, title, path, example } = this.#kind;
    if (queues.length === 0) {
      return this.#mayCreate
        ? empty(
            `No ${noun}s`,
            `Create a ${noun} on any topic, here or with the REST API.`,
            command(curl({ method: 'PUT', path: `/${path}/NAME`, json: example })),
          )
        : empty(`No ${noun}s`, `The cluster has no ${noun} that you may describe.`);
    }
    const text = this.param('q').trim().toLowerCase();
    const sort = this.param('sort') || 'name';
    const countOf = (/** @type {Queue} */ queue) =>
      /** @type {Record<string, number> | null} */ (queue.counts)?.[sort.replace(/^-/, '')] ?? -1;
    const found = queues
      .filter(({ name, topic }) => name.toLowerCase().includes(text) || topic.toLowerCase().includes(text))
      .sort(
        (one, other) =>
          countOf(one) - countOf(other) || one.name.localeCompare(other.name) || one.topic.localeCompare(other.topic),
      );
    if (sort.startsWith('-')) {
      found.reverse();
    }
    const first = (pageNumber() - 1) * PAGE_SIZE;
    return html`<div class="row">
        ${searchBox(this, 'Filter by name or topic')}<span class="muted push">${plural(found.length, noun)}</span>
      </div>
      ${
        found.length === 0
          ? empty(`No ${noun} matches`, undefined, html`<a href=${path}>Show all ${noun}s</a>`)
          : table(title, this.#columns, found.slice(first, first + PAGE_SIZE), sort)
      }
      ${pager(found.length, PAGE_SIZE)}`;
  }

  render() {
    const { noun, title, purpose } = this.#kind;
    const button = html`<button class="primary" @click=${this.#create}>${icon('plus')}Create ${noun}</button>`;
    return html`${this.heading(title, { note: purpose, actions: this.#mayCreate && this.#queues.value ? button : nothing })}
    ${loaded(this.#queues, (queues) => this.#list(queues))}`;
  }
}
