import { html, nothing } from 'lit';
import { get, path } from '../../core/api.js';
import { bytes, count } from '../../core/format.js';
import { liveQuery } from '../../core/live-query.js';
import { Query } from '../../core/query.js';
import { withQuery } from '../../core/router.js';
import { session, v3 } from '../../core/session.js';
import { copyProgress } from '../../ui/copy-progress.js';
import { applyPartitionEvent, brokersInService, partitionMap } from '../../ui/partition-map.js';
import { PartitionTrace } from '../../ui/partition-trace.js';
import { callout, empty, loaded } from '../../ui/parts.js';
import { pageNumber, pager } from '../../ui/table.js';
import { heldBack, heldBackNotice } from './held-back.js';
import { cancelReassignment, deleteRecords, electLeaders, reassign } from './partition-actions.js';
import { localBytes, REMOTE_SIZE, usesBucket } from './sizes.js';
import { TopicPage } from './topic-page.js';

/**
 * @typedef {object} Offsets
 * @property {string} topic_id
 * @property {number | null} log_start_offset
 * @property {number | null} high_watermark
 * @property {number | null} [last_stable_offset]
 * @property {number | null} local_bytes
 * @property {number | null} [remote_bytes]
 * @property {number[]} elr
 *
 * @typedef {import('../../ui/partition-map.js').Partition & Offsets} Row
 * @typedef {{broker_id: number, log_end_offset: number | null, bytes: number | null}} Replica
 * @typedef {{partition_id: number, adding_replicas: number[], removing_replicas: number[]}} Move
 * @typedef {Move & import('../../ui/copy-progress.js').CopyProgress} Reassignment
 */

const PAGE_SIZE = 100;
const POLL_MS = 2000;
const MAX_COPIES_SHOWN = 10;

/** The replicas of a topic. The query parameter `p` selects one partition. */
export default class TopicPartitionsPage extends TopicPage {
  #inService = brokersInService(this);

  #rows = liveQuery(this, (signal) => this.#load(signal), applyPartitionEvent, {
    pollMs: POLL_MS,
    on: (event) => this.concerns(event),
  });

  /** @type {Query<{data: Reassignment[]}>} */
  #reassignments = new Query(this, (signal) => get(v3(path`/topics/${this.topic}/partitions/-/reassignment`), signal), {
    pollMs: POLL_MS,
    on: (event) => this.concerns(event),
  });

  #trace = new PartitionTrace(
    this,
    () => this.#rows.value,
    (row) => `Partition ${row.partition}`,
  );

  /**
   * @param {AbortSignal} signal
   * @returns {Promise<Row[]>}
   */
  async #load(signal) {
    /** @type {{topic_id: string, partitions: (Omit<Row, 'replicas' | 'topic_id'> & {replicas: Replica[]})[]}} */
    const { topic_id, partitions } = await get(path`/ottla/v1/topics/${this.topic}/replicas`, signal);
    return partitions.map((one) => ({
      ...one,
      topic: this.topic,
      topic_id,
      local_bytes: localBytes(one),
      replicas: one.replicas.map((replica) => replica.broker_id),
      ends: new Map(one.replicas.map((replica) => [replica.broker_id, replica.log_end_offset])),
    }));
  }

  /** @param {Row} row */
  #withReassignment(row) {
    const found = this.#reassignments.value?.data.find((one) => one.partition_id === row.partition);
    return { ...row, adding: found?.adding_replicas, removing: found?.removing_replicas };
  }

  /** @param {Row[]} rows the partitions on this page */
  #copies(rows) {
    const moves = (this.#reassignments.value?.data ?? []).filter((one) =>
      rows.some((row) => row.partition === one.partition_id),
    );
    const omitted = moves.length - MAX_COPIES_SHOWN;
    const cancel = (/** @type {Reassignment} */ one) =>
      session.me.may.alter_cluster
        ? html`<button class="small" @click=${() => cancelReassignment(this.topic, one.partition_id)}>Cancel</button>`
        : nothing;
    const shown = moves
      .slice(0, MAX_COPIES_SHOWN)
      .map(
        (one) => html`<div>Partition ${one.partition_id} is being reassigned. ${cancel(one)}${copyProgress(one)}</div>`,
      );
    return moves.length === 0
      ? nothing
      : callout(
          moves.some((one) => one.stalled_reason) ? 'warn' : 'info',
          html`${shown}${omitted > 0 ? html`<div>${count(omitted)} more are not shown.</div>` : nothing}`,
        );
  }

  /** @param {Row[]} all */
  #map(all) {
    const selected = this.param('p');
    const matching = this.#selected;
    const rows = matching.slice((pageNumber() - 1) * PAGE_SIZE, pageNumber() * PAGE_SIZE);
    const showAll = html`<a href=${withQuery({ p: null, page: null })}>Show all partitions</a>`;
    if (rows.length === 0) {
      return empty('No such partition', `The highest partition of this topic is ${all.length - 1}.`, showAll);
    }
    /** @type {import('../../ui/table.js').Column<Row>[]} */
    const columns = [
      { title: 'Log start', numeric: true, cell: (row) => count(row.log_start_offset) },
      { title: 'High watermark', numeric: true, cell: (row) => count(row.high_watermark) },
    ];
    if (heldBack(rows) > 0) {
      columns.splice(1, 0, {
        title: 'Last stable offset',
        numeric: true,
        cell: (row) => count(row.last_stable_offset),
      });
    }
    if (rows.some(usesBucket)) {
      columns.push({ title: 'Local size', numeric: true, cell: (row) => bytes(row.local_bytes) }, REMOTE_SIZE);
    }
    if (rows.some((row) => row.elr.length > 0)) {
      columns.push({ title: 'Eligible leaders', numeric: true, cell: (row) => row.elr.join(', ') });
    }
    const name = (/** @type {Row} */ row) =>
      this.may.value?.read
        ? html`<a href="${this.topicPath}/messages?p=${row.partition}" aria-label="Records of partition ${row.partition}">${row.partition}</a>`
        : row.partition;
    return html`${selected ? html`<p>${showAll}</p>` : nothing}${heldBackNotice(this, heldBack(matching))}${this.#copies(rows)}
    ${partitionMap(
      rows.map((row) => this.#withReassignment(row)),
      this.#inService.value,
      name,
      columns,
    )}
    ${pager(matching.length, PAGE_SIZE)}`;
  }

  get #selected() {
    return (this.#rows.value ?? []).filter((row) => ['', String(row.partition)].includes(this.param('p')));
  }

  #actions() {
    const [topic, rows] = [this.topic, this.#selected];
    const button = (
      /** @type {unknown} */ allowed,
      /** @type {string} */ text,
      /** @type {() => Promise<unknown>} */ open,
    ) =>
      allowed && rows.length > 0
        ? html`<button @click=${() => open().then(() => this.#rows.refresh())}>${text}</button>`
        : nothing;
    return [
      button(session.me.may.alter_cluster, 'Reassign', () => reassign(topic, rows, this.#inService.value ?? [])),
      button(session.me.may.alter_cluster, 'Elect leaders', () => electLeaders(topic, rows)),
      button(this.may.value?.delete && !this.description.value?.is_internal, 'Delete records', () =>
        deleteRecords(topic, rows),
      ),
    ];
  }

  render() {
    return this.frame(
      'partitions',
      html`${loaded(this.#rows, (rows) => this.#map(rows))}${this.#trace.render()}`,
      this.#actions(),
    );
  }
}
