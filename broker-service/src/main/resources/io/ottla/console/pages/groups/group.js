import { html, nothing } from 'lit';
import { ApiError, get, path } from '../../core/api.js';
import { count, plural, visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { navigate } from '../../core/router.js';
import { permissions, session, v3 } from '../../core/session.js';
import { act } from '../../ui/action.js';
import { Page } from '../../ui/page.js';
import { badge, callout, card, empty, failure, loaded, stats } from '../../ui/parts.js';
import { pageNumber, pager, table } from '../../ui/table.js';
import { activeMembers, memberNames, membersTable } from './members.js';
import {
  groupPath,
  loadLags,
  loadMembers,
  mapLimited,
  messagesHref,
  stateBadge,
  topicLink,
  topicsOf,
  totalLag,
} from './parts.js';
import { resetOffsets } from './reset.js';

const POLL_MS = 2000;
const PAGE_SIZE = 100;

/**
 * @typedef {import('./parts.js').Lag & {isStart?: boolean}} Row `isStart` marks an offset that is not a commit
 * @typedef {{name: string, partitions: number, readable: boolean}} Topic
 */

/** @param {{topic_name: string, partition_id: number}} partition */
function keyOf(partition) {
  return `${partition.topic_name}/${partition.partition_id}`;
}

/** @param {Row} row */
function hasCommit(row) {
  return row.current_offset !== null && !row.isStart;
}

export default class GroupPage extends Page {
  #polled = { key: () => this.#id, pollMs: POLL_MS };

  #may = new Query(this, (signal) => permissions({ group: this.#id }, signal), { key: () => this.#id });

  #group = new Query(
    this,
    async (signal) => {
      /** @type {import('./parts.js').Group} */
      const group = await get(groupPath(this.#id), signal);
      return { ...group, members: await loadMembers(this.#id, signal) };
    },
    this.#polled,
  );

  /** @type {Query<Row[]>} */
  #lags = new Query(
    this,
    async (signal) => {
      // A start position can become a commit between the requests. In this order, it is never shown as one too early.
      /** @type {{offsets: {topic_name: string, partition_id: number, is_start: boolean}[]}} */
      const { offsets } = await get(`${groupPath(this.#id)}/offsets`, signal);
      const commits = new Set(offsets.filter((one) => !one.is_start).map(keyOf));
      return (await loadLags(this.#id, signal)).map((one) => ({ ...one, isStart: !commits.has(keyOf(one)) }));
    },
    this.#polled,
  );

  /** @type {Query<Topic[]>} */
  #topics = new Query(
    this,
    (signal) =>
      mapLimited(this.#topicNames, async (name) => ({
        name,
        partitions: (await get(v3(path`/topics/${name}`), signal)).partitions_count,
        readable: !session.me.acls || (await permissions({ topic: name }, signal)).read === true,
      })),
    {
      key: () => this.#topicNames,
      keep: true,
      on: ({ type, data }) =>
        type === 'partition' &&
        (this.#topics.value ?? []).some((one) => one.name === data.topic && one.partitions <= data.partition),
    },
  );

  /** The end offsets of the topics with partitions that the lags omit. @type {Query<Map<string, number | null>>} */
  #ends = new Query(
    this,
    async (signal) => {
      const ends = new Map();
      await mapLimited(this.#partlyReadTopics, async (topic) => {
        for (const one of (await get(path`/ottla/v1/topics/${topic}/replicas`, signal)).partitions) {
          ends.set(keyOf({ topic_name: topic, partition_id: one.partition }), one.high_watermark);
        }
      });
      return ends;
    },
    { key: () => this.#partlyReadTopics, pollMs: POLL_MS },
  );

  get #id() {
    return this.param('id');
  }

  get #topicNames() {
    return topicsOf(this.#lags.value ?? []);
  }

  get #currentTopics() {
    const names = new Set(this.#topicNames);
    return (this.#topics.value ?? []).filter((topic) => names.has(topic.name));
  }

  get #partlyReadTopics() {
    return topicsOf(this.#unreadPartitions());
  }

  /** @returns {Row[]} the partitions of the group's topics that have neither a consumer nor an offset */
  #unreadPartitions() {
    const listed = new Set(this.#lags.value?.map(keyOf));
    const nothingKnown = { current_offset: null, log_end_offset: null, lag: null, consumer_id: '', client_id: '' };
    return this.#currentTopics
      .flatMap(({ name, partitions }) =>
        Array.from({ length: partitions }, (_, i) => ({ topic_name: name, partition_id: i, ...nothingKnown })),
      )
      .filter((row) => !listed.has(keyOf(row)));
  }

  /** @param {Row[]} lags */
  #rows(lags) {
    const ends = this.#ends.error ? undefined : this.#ends.value;
    const unread = this.#unreadPartitions().map((row) => ({ ...row, log_end_offset: ends?.get(keyOf(row)) ?? null }));
    return [...lags, ...unread].sort(
      (one, other) => one.topic_name.localeCompare(other.topic_name) || one.partition_id - other.partition_id,
    );
  }

  get #resettableTopics() {
    return this.#may.value?.read_group ? this.#currentTopics.filter((topic) => topic.readable) : [];
  }

  /** @param {Row} [row] */
  async #reset(row) {
    const readers = activeMembers(this.#group.value?.members ?? []);
    if (await resetOffsets(this.#id, this.#resettableTopics, readers, row)) {
      this.#lags.refresh();
    }
  }

  async #delete() {
    const id = this.#id;
    const readers = activeMembers(this.#group.value?.members ?? []);
    const topics = this.#topicNames;
    const deleted = await act({
      title: `Delete ${visible(id)}`,
      submit: 'Delete group',
      confirm: id,
      form: () => html`<p>
          The group loses its offsets${topics.length > 0 ? ` in ${plural(topics.length, 'topic')}` : ''}. A consumer that
          joins it later starts at the position that its <code>auto.offset.reset</code> selects. No records are deleted.
        </p>
        ${readers.length > 0 ? callout('warn', html`Stop the group's members first: ${memberNames(readers)}.`) : nothing}`,
      call: () => ({ method: 'DELETE', path: groupPath(id) }),
      done: () => `Deleted the group ${visible(id)}.`,
    });
    if (deleted) {
      navigate('groups');
    }
  }

  /** @param {Row[] | undefined} rows */
  #figures(rows) {
    const { sum, complete } = totalLag(rows ?? []);
    const uncommitted = rows?.filter((row) => !hasCommit(row)).length;
    return stats([
      { label: 'Lag', value: `${complete || sum === null ? '' : '≥ '}${count(sum)}` },
      { label: 'Members', value: count(this.#group.value?.members.filter((one) => !one.is_expired).length) },
      { label: 'Topics', value: count(rows && topicsOf(rows).length) },
      {
        label: 'Partitions',
        value: count(rows?.length),
        note: uncommitted && `${count(uncommitted)} without a commit`,
      },
    ]);
  }

  /**
   * @param {Row[]} rows
   * @param {boolean} isEmpty whether the group's offsets can be changed
   */
  #partitions(rows, isEmpty) {
    if (rows.length === 0) {
      return empty('No offsets', 'The group has no offset and no assigned partition in a topic that you may describe.');
    }
    const readable = new Set(this.#currentTopics.filter((topic) => topic.readable).map((topic) => topic.name));
    const offset = (/** @type {Row} */ row) =>
      readable.has(row.topic_name)
        ? html`<a href=${messagesHref(row.topic_name, { p: row.partition_id, from: row.current_offset ?? '' })}
            title="Show the records from this offset">${row.current_offset}</a>`
        : row.current_offset;
    const uncommitted = (/** @type {Row} */ row) =>
      html`${row.current_offset === null ? nothing : html`<span class="muted">Starts at</span> ${offset(row)}`}
      ${badge('neutral', 'No commit')}`;
    /** @type {import('../../ui/table.js').Column<Row>[]} */
    const columns = [
      { title: 'Topic', cell: (row) => topicLink(row.topic_name) },
      { title: 'Partition', numeric: true, cell: (row) => row.partition_id },
      { title: 'Committed offset', numeric: true, cell: (row) => (hasCommit(row) ? offset(row) : uncommitted(row)) },
      { title: 'End offset', numeric: true, cell: (row) => row.log_end_offset ?? '–' },
      { title: 'Lag', numeric: true, cell: (row) => count(row.lag) },
      {
        title: 'Consumer',
        cell: (row) =>
          html`<span class="clipped" title=${visible(row.consumer_id)}>${visible(row.consumer_id) || '–'}</span>`,
      },
    ];
    if (isEmpty && this.#resettableTopics.length > 0) {
      const reset = (/** @type {Row} */ row) =>
        html`<button aria-label="Reset partition ${row.partition_id} of ${row.topic_name}" @click=${() => this.#reset(row)}>Reset</button>`;
      columns.push({
        title: 'Actions',
        actions: true,
        cell: (row) => (readable.has(row.topic_name) ? reset(row) : nothing),
      });
    }
    const first = (pageNumber() - 1) * PAGE_SIZE;
    return html`${table('Lag of each partition', columns, rows.slice(first, first + PAGE_SIZE))}
    ${pager(rows.length, PAGE_SIZE)}
    ${
      rows.some((row) => row.current_offset === null)
        ? html`<p class="muted">
            Without an offset, a partition's lag is unknown: the consumer's <code>auto.offset.reset</code> selects where
            it starts.
          </p>`
        : nothing
    }`;
  }

  /** @param {import('./parts.js').Group & {members: import('./parts.js').Member[]}} group */
  #content(group) {
    const rows = this.#lags.value && this.#rows(this.#lags.value);
    const isEmpty = group.state === 'EMPTY';
    const mayReset = this.#resettableTopics.length > 0;
    const reset = html`<button ?disabled=${!isEmpty} aria-describedby=${isEmpty ? nothing : 'reset-reason'} @click=${() => this.#reset()}>
      Reset offsets
    </button>`;
    const reason = html`<p id="reset-reason" class="muted wrap">
      Offsets can be reset only while the group is empty. Stop its members first:
      ${memberNames(group.members.filter((one) => !one.is_expired))}.
    </p>`;
    const topicsError = this.#topics.error && failure(this.#topics.error, () => this.#topics.refresh());
    return html`${this.#figures(this.#lags.error ? undefined : rows)} ${card('Members', membersTable(group.members))}
    ${card(
      'Offsets',
      html`${mayReset && !isEmpty ? reason : nothing} ${loaded(this.#lags, () => this.#partitions(rows ?? [], isEmpty))}
      ${this.#lags.error ? nothing : topicsError}`,
      mayReset ? reset : nothing,
    )}`;
  }

  /** @param {import('./parts.js').Group} group */
  #note(group) {
    const coordinator = group.coordinator?.related.split('/').at(-1);
    const assignor = `${visible(group.partition_assignor)} assignor${group.type === 'CLASSIC' ? ' (classic protocol)' : ''}`;
    const facts = [coordinator && `Coordinator: broker ${coordinator}`, group.partition_assignor && assignor];
    return html`${stateBadge(group.state)}<span>${facts.filter(Boolean).join(' · ')}</span>`;
  }

  render() {
    const { value, error } = this.#group;
    /** @type {[string, string]} */
    const parent = ['Consumer groups', 'groups'];
    if (!this.#id || (error instanceof ApiError && error.status === 404)) {
      return html`${this.heading(visible(this.#id) || 'Consumer group', { parent })}
      ${empty(
        'This group does not exist',
        'It may have been deleted, or its offsets may have expired.',
        html`<a href="groups">Show all groups</a>`,
      )}`;
    }
    return html`${this.heading(visible(this.#id), {
      parent,
      note: value ? this.#note(value) : html`&nbsp;`,
      actions:
        value && this.#may.value?.delete_group ? html`<button @click=${this.#delete}>Delete group</button>` : nothing,
    })}
    ${loaded(this.#group, (group) => this.#content(group))}`;
  }
}
