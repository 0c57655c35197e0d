import { html, nothing } from 'lit';
import { ApiError, get } from '../../core/api.js';
import { count, visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { navigate } from '../../core/router.js';
import { permissions, session } from '../../core/session.js';
import { Page } from '../../ui/page.js';
import { callout, card, empty, loaded, stats } from '../../ui/parts.js';
import { table } from '../../ui/table.js';
import { messagesHref, topicLink } from '../groups/parts.js';
import { redrive, remove, seek } from './actions.js';
import { DeadLetters } from './dead-letters.js';
import { pathOf } from './kinds.js';
import { editSettings, settingFacts } from './settings.js';

const POLL_MS = 2000;

/** @typedef {import('./kinds.js').Queue} Queue */

/** The base of the pages about one queue or subscription. It never receives records, which would lease them. */
export class DetailPage extends Page {
  #kind;

  /** @type {Query<Queue>} */
  #queue = new Query(this, (signal) => get(this.#path, signal), { pollMs: POLL_MS });

  /** @type {Query<number[]>} */
  #positions = new Query(this, async (signal) => (await get(`${this.#path}/positions`, signal)).positions, {
    pollMs: POLL_MS,
  });

  #may = new Query(
    this,
    (signal) => permissions({ group: this.params.name, topic: this.#queue.value?.topic }, signal),
    {
      key: () => this.#queue.value?.topic,
    },
  );

  #deadLetters = new DeadLetters(this, () => (this.#isMissing ? undefined : this.#queue.value));

  /** @param {import('./kinds.js').Kind} kind */
  constructor(kind) {
    super();
    this.#kind = kind;
  }

  get #path() {
    return `/${pathOf(this.#kind, this.params.name)}`;
  }

  get #isMissing() {
    return this.#queue.error instanceof ApiError && this.#queue.error.status === 404;
  }

  /** Whether the user may seek, redrive, pause and resume. */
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
   */
  button(label, open) {
    const click = async () => {
      if (await open()) {
        this.#queue.refresh();
        this.#positions.refresh();
      }
    };
    return html`<button @click=${click}>${label}</button>`;
  }

  /**
   * Returns the parts that only this kind has: a badge and buttons in the heading, and content above the counts.
   *
   * @type {(queue: Queue) => {badge?: unknown, actions?: unknown, status?: unknown}}
   */
  ownParts = () => ({});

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
      ${stats([
        { label: 'Available', value: (unavailable ? '≥ ' : '') + count(counts?.available), note: 'Ready for delivery' },
        { label: kind.leased, value: count(counts?.leased), note: 'Not yet acknowledged' },
        { label: 'Delayed', value: count(counts?.delayed), note: 'Not yet due' },
        { label: 'Dead', value: count(counts?.dead), note: 'Running total', tone: counts?.dead ? 'warn' : undefined },
        {
          label: 'Lost',
          value: count(counts?.lost),
          note: 'Removed unsettled',
          tone: counts?.lost ? 'warn' : undefined,
        },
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
      ${card(
        'Dead letters',
        this.#deadLetters.render(queue),
        mayRedrive ? this.button('Redrive', () => redrive(kind, queue)) : nothing,
      )}`;
  }

  render() {
    const { noun, title, path } = this.#kind;
    const name = visible(this.params.name);
    const queue = this.#queue.value;
    if (this.#isMissing) {
      return html`${this.heading(name, { parent: [title, path] })}
      ${empty(
        `This ${noun} does not exist`,
        'It may have been deleted, possibly together with its topic.',
        html`<a href=${path}>Show all ${noun}s</a>`,
      )}`;
    }
    const own = queue && this.ownParts(queue);
    return html`${this.heading(name, {
      parent: [title, path],
      note: queue
        ? html`${own?.badge}<span class="wrap">Delivers the records of ${topicLink(queue.topic)}</span>`
        : html`&nbsp;`,
      actions: html`${own?.actions}
      ${queue && this.#may.value?.delete_group ? html`<button @click=${() => this.#delete(queue)}>Delete ${noun}</button>` : nothing}`,
    })}
    ${loaded(this.#queue, (value) => this.#content(value))}`;
  }
}
