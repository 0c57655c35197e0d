import { html, nothing } from 'lit';
import { get, queryString } from '../../core/api.js';
import { count, plural, visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { v3 } from '../../core/session.js';
import { icon } from '../../ui/icons.js';
import { Page } from '../../ui/page.js';
import { badge, command, empty, loaded, searchBox } from '../../ui/parts.js';
import { pageNumber, pager, table } from '../../ui/table.js';
import { stateBadge, STATES, topicLink } from './parts.js';
import { VisibleLags } from './visible-lags.js';

const PAGE_SIZE = 50;
const POLL_MS = 5000;
const SHOWN_TOPICS = 2;

/** @typedef {import('./parts.js').Group} Group */
/** @typedef {import('./visible-lags.js').Progress} Progress */

/** @param {Progress} progress */
function topicsCell({ topics }) {
  const more = topics.length - SHOWN_TOPICS;
  return html`<span class="names">
    ${topics.slice(0, SHOWN_TOPICS).map(topicLink)}
    ${more > 0 ? html`<span class="muted">and ${count(more)} more</span>` : nothing} ${topics.length === 0 ? '–' : nothing}
  </span>`;
}

/** @param {Progress} progress */
function lagCell({ lag, change }) {
  const direction = change > 0 ? 'Rising' : 'Falling';
  const trend = html`<span class="trend ${change > 0 ? 'warn' : 'ok'}" role="img" aria-label=${direction} title=${direction}>
    ${icon(change > 0 ? 'up' : 'down')}
  </span>`;
  return html`${change === 0 ? nothing : trend}${lag.complete || lag.sum === null ? '' : '≥ '}${count(lag.sum)}`;
}

export default class GroupsPage extends Page {
  /** @type {Query<Group[]>} */
  #groups = new Query(this, async (signal) => (await get(v3('/consumer-groups'), signal)).data, { pollMs: POLL_MS });
  #lags = new VisibleLags(this);

  /**
   * Renders a cell whose value is loaded only when its row is visible.
   *
   * @param {Group} group
   * @param {(progress: Progress) => unknown} render
   */
  #lazy(group, render) {
    const entry = this.#lags.of(group.consumer_group_id);
    return entry?.value ? render(entry.value) : html`<span class="muted">${entry ? '–' : '…'}</span>`;
  }

  /** @type {import('../../ui/table.js').Column<Group>[]} */
  #columns = [
    {
      title: 'Group',
      sort: 'name',
      cell: ({ consumer_group_id: id, state }) =>
        html`<a href="group${queryString({ id })}" data-group=${id} data-state=${state}>${visible(id)}</a>`,
    },
    { title: 'State', sort: 'state', cell: (group) => stateBadge(group.state) },
    { title: 'Topics', cell: (group) => this.#lazy(group, topicsCell) },
    { title: 'Members', numeric: true, cell: (group) => this.#lazy(group, ({ members }) => count(members)) },
    {
      title: 'Lag',
      numeric: true,
      cell: (group) => {
        const error = this.#lags.of(group.consumer_group_id)?.error;
        return error
          ? html`<span title=${error.message}>${badge('warn', 'Unavailable')}</span>`
          : this.#lazy(group, lagCell);
      },
    },
  ];

  /** @param {Group[]} groups sorted by name */
  #list(groups) {
    if (groups.length === 0) {
      return empty(
        'No consumer groups',
        'A group appears when a consumer joins it or commits an offset, over HTTP or the Kafka protocol.',
        command('ottla consume TOPIC --group GROUP --from-beginning'),
      );
    }
    const text = this.param('q').trim().toLowerCase();
    const state = this.param('state').toUpperCase();
    const sort = this.param('sort') || 'name';
    const found = groups.filter(
      (group) => group.consumer_group_id.toLowerCase().includes(text) && (!state || group.state === state),
    );
    if (sort.endsWith('state')) {
      found.sort((one, other) => one.state.localeCompare(other.state));
    }
    if (sort.startsWith('-')) {
      found.reverse();
    }
    const first = (pageNumber() - 1) * PAGE_SIZE;
    return html`<div class="row">
        ${searchBox(this, 'Filter groups')}
        <div class="row" role="group" aria-label="State">
          ${Object.entries(STATES).map(([name, { text }]) => {
            const toggle = () => this.setParams({ state: name === state ? null : name.toLowerCase(), page: null });
            return html`<button aria-pressed=${name === state} @click=${toggle}>${text}</button>`;
          })}
        </div>
        <span class="muted push">${plural(found.length, 'group')}</span>
      </div>
      ${
        found.length === 0
          ? empty('No group matches', undefined, html`<a href="groups">Show all groups</a>`)
          : table('Consumer groups', this.#columns, found.slice(first, first + PAGE_SIZE), sort)
      }
      ${pager(found.length, PAGE_SIZE)}`;
  }

  render() {
    return html`${this.heading('Consumer groups', {
      note: 'The members of a group share the partitions of its topics. Lag is the number of offsets left to consume.',
    })}
    ${loaded(this.#groups, (groups) => this.#list(groups))}`;
  }
}
