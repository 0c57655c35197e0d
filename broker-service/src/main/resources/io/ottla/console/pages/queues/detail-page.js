import { html, nothing } from 'lit';
import { ApiError, get, path } from '../../core/api.js';
import { count, visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { navigate } from '../../core/router.js';
import { permissions, session } from '../../core/session.js';
import { Page } from '../../ui/page.js';
import { callout, card, empty, loaded, stats } from '../../ui/parts.js';
import { table } from '../../ui/table.js';
import { messagesHref, topicLink } from '../groups/parts.js';
import { pause, redrive, remove, resume, seek } from './actions.js';
import { DeadLetters } from './dead-letters.js';
import { HeldRecords } from './held-records.js';
import { pathOf } from './kinds.js';
import { editSettings, settingFacts } from './settings.js';

const POLL_MS = 2000;
const MAX_BACKLOGS = 10;

/** @typedef {import('./kinds.js').Queue} Queue */

/** @param {Queue} queue */
function backlogNotice({ topic, key_backlogs: backlogs }) {
  const item = (/** @type {NonNullable<Queue['key_backlogs']>[0]} */ { partition, offset, waiting }) => html`<li>
    Partition ${partition}: ${count(waiting)} records wait for the key of
    <a href=${path`topics/${topic}/messages/${partition}/${offset}`}>offset ${offset}</a>.
  </li>`;
  return backlogs?.length
    ? callout(
        'warn',
        html`The backlog of one key stops a partition from being read further, which also delays its other keys.
          <ul>${backlogs.slice(0, MAX_BACKLOGS).map(item)}</ul>
          ${backlogs.length > MAX_BACKLOGS ? `Further partitions: ${count(backlogs.length - MAX_BACKLOGS)}.` : nothing}`,
      )
    : nothing;
}

/** The base of the pages about one queue or subscription. It never receives records, which would lease them. */
export class DetailPage extends Page {
  #kind;

  /** @type {Query<Queue>} */
  #queue = new Query(this, (signal) => get(pathOf(this.#kind, this.address), signal), {
    key: () => this.address,
    pollMs: POLL_MS,
  });

  /** @type {Query<number[]>} */
  #positions = new Query(
    this,
    async (signal) => (await get(pathOf(this.#kind, this.address, '/positions'), signal)).positions,
    {
      key: () => this.address,
      pollMs: POLL_MS,
    },
  );

  #may = new Query(
    this,
    (signal) => permissions({ group: this.address.name, topic: this.#queue.value?.topic }, signal),
    {
      key: () => [this.address.name, this.#queue.value?.topic],
    },
  );

  #deadLetters = new DeadLetters(this, () => this.queue);
  #held;

  /** @param {import('./kinds.js').Kind} kind */
  constructor(kind) {
    super();
    this.#kind = kind;
    this.#held = new HeldRecords(this, kind, () => this.queue);
  }

  /** @returns {import('./kinds.js').Address} */
  get address() {
    const topic = this.param('topic');
    return { name: this.params.name ?? this.param('id'), topic, share_group: topic !== '' };
  }

  get queue() {
    return this.#isMissing ? undefined : this.#queue.value;
  }

  get #isMissing() {
    // Without a name, the request returns the list of all queues.
    return this.address.name === '' || (this.#queue.error instanceof ApiError && this.#queue.error.status === 404);
  }

  /** Whether the user may seek, redrive, pause, resume and change single records. */
  get mayControl() {
    return this.#may.value?.read_group === true && this.#may.value.read === true;
  }

  /** Whether the user may change the settings and the secret. */
  get mayConfigure() {
    return this.mayControl && (!this.#kind.needsAlter || session.me.may.alter_cluster === true);
  }

  /**
   * Renders a button that opens a dialog, and loads the queue again after the change.
   *
   * @param {string} label
   * @param {() => Promise<unknown>} open
   * @param {string} [name] for screen readers, if several buttons have the label
   */
  button(label, open, name) {
    const click = async () => {
      if (await open()) {
        this.#queue.refresh();
        this.#positions.refresh();
        this.#held.refresh();
      }
    };
    return html`<button aria-label=${name ?? nothing} @click=${click}>${label}</button>`;
  }

  /**
   * Returns the parts that only this kind has: a badge and buttons in the heading, and content above the counts and
   * below the settings.
   *
   * @type {(queue: Queue) => {badge?: unknown, actions?: unknown, status?: unknown, cards?: unknown}}
   */
  ownParts = () => ({});

  /** Returns the links to the other queues with this name. @type {() => unknown} */
  siblings = () => nothing;

  /** @param {Queue} queue */
  #pauseButton(queue) {
    const isActive = queue.state ? queue.state === 'active' : !queue.paused;
    return this.button(isActive ? 'Pause' : 'Resume', () => (isActive ? pause : resume)(this.#kind, queue));
  }

  /** @param {Queue} queue */
  async #delete(queue) {
    if (await remove(this.#kind, queue)) {
      navigate(this.#kind.path);
    }
  }

  /**
   * @param {Queue} queue
   * @param {number[]} positions
   */
  #positionsTable({ topic }, positions) {
    /** @type {import('../../ui/table.js').Column<[number, number]>[]} */
    const columns = [
      { title: 'Partition', cell: ([partition]) => partition },
      {
        title: 'First unsettled',
        numeric: true,
        cell: ([p, from]) =>
          this.#may.value?.read ? html`<a href=${messagesHref(topic, { p, from })}>${from}</a>` : from,
      },
    ];
    return html`<div class="limited">${table('Position in each partition', columns, [...positions.entries()])}</div>`;
  }

  /** @param {Queue} queue */
  #content(queue) {
    const kind = this.#kind;
    const { counts, unavailable_partitions: unavailable } = queue;
    const mayRedrive = this.mayControl && queue.dead_letter_topic;
    const noOwner = `This ${kind.noun} has no owner, so no revocation stops its work. Save its settings to adopt it.`;
    return html`${this.ownParts(queue).status}
      ${queue.blocked_reason ? callout('bad', visible(queue.blocked_reason)) : nothing}
      ${queue.needs_owner ? callout('warn', noOwner) : nothing}
      ${unavailable ? callout('warn', `The counts omit new records in partitions without a leader: ${unavailable.join(', ')}.`) : nothing}
      ${queue.dead_letter_error ? callout('warn', `Dead letters are pending (${count(counts?.pending_dead_letters)}). ${queue.dead_letter_error}`) : nothing}
      ${queue.read_error ? callout('warn', queue.read_error) : nothing}
      ${backlogNotice(queue)}
      ${stats([
        { label: 'Available', value: (unavailable ? '≥ ' : '') + count(counts?.available), note: 'Ready for delivery' },
        { label: kind.leased, value: count(counts?.leased), note: 'Not yet acknowledged' },
        { label: 'Delayed', value: count(counts?.delayed), note: 'Not yet due' },
        ...(queue.ordering === 'key'
          ? [{ label: 'Waiting for key', value: count(counts?.waiting_for_key), note: 'After an earlier record' }]
          : []),
        { label: 'Dead', value: count(counts?.dead), note: 'Running total', tone: counts?.dead ? 'warn' : undefined },
        {
          label: 'Lost',
          value: count(counts?.lost),
          note: 'Removed unsettled',
          tone: counts?.lost ? 'warn' : undefined,
        },
        ...(queue.filter || counts?.filtered
          ? [{ label: 'Filtered', value: count(counts?.filtered), note: 'Running total' }]
          : []),
        ...(counts?.cancelled ? [{ label: 'Cancelled', value: count(counts.cancelled), note: 'Running total' }] : []),
      ])}
      <div class="columns">
        ${card(
          'Settings',
          settingFacts(kind, queue),
          this.mayConfigure ? this.button('Edit settings', () => editSettings(kind, queue)) : nothing,
        )}
        ${card(
          'Positions',
          loaded(this.#positions, (positions) => this.#positionsTable(queue, positions)),
          this.mayControl ? this.button('Seek', () => seek(kind, queue, this.#positions.value ?? [])) : nothing,
        )}
      </div>
      ${this.ownParts(queue).cards}
      ${card(`${kind.leased}, delayed and retrying records`, this.#held.render(queue), this.#held.stateChoice())}
      ${card(
        'Dead letters',
        this.#deadLetters.render(queue),
        mayRedrive ? this.button('Redrive', () => redrive(kind, queue)) : nothing,
      )}`;
  }

  render() {
    const { noun, title, path: list } = this.#kind;
    const name = visible(this.address.name);
    const queue = this.#queue.value;
    if (this.#isMissing) {
      return html`${this.heading(name || title, { parent: [title, list] })}
      ${empty(
        `This ${noun} does not exist`,
        'It may have been deleted, possibly together with its topic.',
        html`<a href=${list}>Show all ${noun}s</a>`,
      )}`;
    }
    const own = queue && this.ownParts(queue);
    return html`${this.heading(name, {
      parent: [title, list],
      note: queue
        ? html`${own?.badge}<span class="wrap">Delivers the records of ${topicLink(queue.topic)}</span>`
        : html`&nbsp;`,
      actions: html`${queue && this.mayControl ? this.#pauseButton(queue) : nothing} ${own?.actions}
      ${queue && this.#may.value?.delete_group ? html`<button @click=${() => this.#delete(queue)}>Delete ${noun}</button>` : nothing}`,
    })}
    ${this.siblings()}
    ${loaded(this.#queue, (value) => this.#content(value))}`;
  }
}
