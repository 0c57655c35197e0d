import { html, nothing } from 'lit';
import { ApiError, get, path, queryString } from '../../core/api.js';
import { curl } from '../../core/curl.js';
import { count, visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { v3 } from '../../core/session.js';
import { badge, card, command, copyButton, empty, loaded } from '../../ui/parts.js';
import { table } from '../../ui/table.js';
import { TopicPage } from '../topics/topic-page.js';
import { ifPermitted } from './access.js';
import { recordDetail } from './detail.js';
import { mapConcurrently } from './merge.js';
import { parseRecordId, recordId } from './record.js';
import { locate, readPage, readParams, readRecord, recordsPath, sourceOf } from './source.js';

/**
 * @typedef {{partition: number, offset: number}} Position
 * @typedef {{id: string, offset: number}} Commit
 */

const HEX_WIDTH = 16;
/** Each group takes one request. */
const MAX_GROUPS = 50;

/**
 * Returns the offsets of the nearest records before and after a position. Compaction may have removed those between.
 *
 * @param {import('./source.js').Source} source
 * @param {Position} position
 * @param {AbortSignal} signal
 */
function readNeighbors(source, { partition, offset }, signal) {
  const nearest = async (/** @type {number} */ from, /** @type {boolean} */ backward) => {
    const located = await locate({ ...source, partition }, { kind: 'offset', value: from }, signal);
    return (await readPage(source, located, backward, 1, signal)).rows.at(0)?.offset;
  };
  return Promise.all([nearest(offset, true), nearest(offset + 1, false)]);
}

/**
 * Returns the groups' offsets in a partition, and the number of groups that were not checked.
 *
 * @param {string} topic
 * @param {number} partition
 * @param {AbortSignal} signal
 */
async function readCommits(topic, partition, signal) {
  /** @type {{consumer_group_id: string}[]} */
  const groups = (await get(v3('/consumer-groups'), signal)).data;
  let unchecked = Math.max(0, groups.length - MAX_GROUPS);
  const commits = await mapConcurrently(groups.slice(0, MAX_GROUPS), async ({ consumer_group_id: id }) => {
    try {
      /** @type {({topic: string} & Position)[]} */
      const offsets = (await get(path`/consumers/${id}/offsets`, signal)).offsets;
      return offsets
        .filter((one) => one.topic === topic && one.partition === partition)
        .map(({ offset }) => ({ id, offset }));
    } catch (error) {
      unchecked += error instanceof ApiError && error.status === 404 ? 0 : 1;
      return [];
    }
  });
  return { commits: commits.flat(), unchecked };
}

/** The permalink of one record. */
export default class MessagePage extends TopicPage {
  #record = this.#query((position, signal) => readRecord(sourceOf(this), position, signal));
  #neighbors = this.#query((position, signal) => readNeighbors(sourceOf(this), position, signal));
  #groups = this.#query((position, signal) => readCommits(this.topic, position.partition, signal));

  get #position() {
    return parseRecordId(`${this.params.partition}:${this.params.offset}`);
  }

  /**
   * @template T
   * @param {(position: Position, signal: AbortSignal) => Promise<T>} load
   * @returns {Query<T | null>}
   */
  #query(load) {
    return new Query(this, async (signal) => this.#position && load(this.#position, signal));
  }

  /** @param {Position} position */
  #links({ partition }) {
    const view = queryString({ view: this.param('view'), ...readParams(this) });
    return ['Previous', 'Next'].map((text, i) => {
      const offset = this.#neighbors.value?.[i];
      return offset === undefined
        ? html`<button type="button" disabled>${text}</button>`
        : html`<a class="button" title="Offset ${offset}" href="${this.topicPath}/messages/${partition}/${offset}${view}">${text}</a>`;
    });
  }

  /**
   * @param {Position} position
   * @param {{commits: Commit[], unchecked: number}} groups
   */
  #commits({ offset }, { commits, unchecked }) {
    /** @type {import('../../ui/table.js').Column<Commit>[]} */
    const columns = [
      { title: 'Group', cell: ({ id }) => html`<a href="group${queryString({ id })}">${visible(id)}</a>` },
      { title: 'Committed', numeric: true, cell: (commit) => commit.offset },
      {
        title: 'This record',
        cell: (commit) => (commit.offset > offset ? badge('ok', 'Passed') : badge('neutral', 'Not passed')),
      },
    ];
    return html`${
      commits.length > 0
        ? table('Consumer groups', columns, commits)
        : html`<p class="muted">No group with a committed offset in this partition was found.</p>`
    }
    ${unchecked > 0 ? html`<p class="muted">Groups that were not checked: ${count(unchecked)}.</p>` : nothing}`;
  }

  /** @param {Position} position */
  #content(position) {
    const { partition, offset } = position;
    const { isolation } = readParams(this);
    const target = `${recordsPath({ topic: this.topic, partition })}/${offset}`;
    return html`<div class="message-columns">
      <section class="card record" aria-label="Record">
        <div class="card-head">
          <div class="row">
            <h2>Offset ${offset} <span class="muted">in partition ${partition}</span></h2>
            ${copyButton(location.href, 'link')}
          </div>
          <nav class="pager" aria-label="Records of the partition">${this.#links(position)}</nav>
        </div>
        ${recordDetail(this, this.#record, HEX_WIDTH)}
      </section>
      <div class="stack">
        ${card(
          'Consumer groups',
          loaded(this.#groups, (groups) => groups && this.#commits(position, groups)),
        )}
        ${card(
          'The same with curl',
          html`<div><h3>The value, byte for byte</h3>${command(curl({ method: 'GET', path: target + queryString({ isolation }) }))}</div>
            <div><h3>The whole record</h3>${command(curl({ method: 'GET', path: target + queryString({ format: 'auto', isolation }) }))}</div>`,
        )}
      </div>
    </div>`;
  }

  /** @param {Position} position */
  #actions(position) {
    const { isolation } = readParams(this);
    const list = queryString({
      p: position.partition,
      from: position.offset,
      m: recordId(position),
      ...readParams(this),
    });
    return html`<a class="button" href="${this.topicPath}/messages${list}">Show in the list</a>
      ${
        this.may.value?.write && this.#record.value
          ? html`<a class="button primary" href="${this.topicPath}/produce?like=${recordId(position)}${isolation && `&isolation=${isolation}`}">Produce like this</a>`
          : nothing
      }`;
  }

  render() {
    const position = this.#position;
    if (!position) {
      return this.frame(
        'messages',
        empty('This link is invalid', 'The partition and the offset must be whole numbers.'),
      );
    }
    const content = ifPermitted(this, 'read', () => this.#content(position));
    return this.frame('messages', content, this.may.value?.read ? this.#actions(position) : nothing);
  }
}
