// The dialog that resets a group's offsets. The REST API only stores offsets, so the preview is computed here.
import { html, nothing } from 'lit';
import { get, path, queryString } from '../../core/api.js';
import { count, plural, visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { act } from '../../ui/action.js';
import { PlainElement } from '../../ui/element.js';
import { callout, field, loaded } from '../../ui/parts.js';
import { table } from '../../ui/table.js';
import { memberNames } from './members.js';
import { groupPath, loadLags, mapLimited, parseTime, timeField } from './parts.js';

const MAX_PREVIEW_ROWS = 200;

const TARGETS = {
  earliest: 'Earliest offset',
  latest: 'Latest offset',
  time: 'A time',
  offset: 'An offset',
  shift: 'Shift by',
};

/**
 * @typedef {import('../../ui/action.js').Values} Values
 * @typedef {{name: string, partitions: number}} Topic
 *
 * @typedef {object} Position the state of one partition
 * @property {string} topic
 * @property {number} partition
 * @property {number | null} current the group's offset
 * @property {number} beginning
 * @property {number} end
 * @property {number} atTime the first offset at or after the chosen time, or else the end
 *
 * @typedef {Position & {next: number | null, clamped: boolean}} Change `next` is null if the offset stays unchanged
 */

/** @param {string | undefined} text */
function parseInteger(text) {
  if (!text || !Number.isSafeInteger(Number(text))) {
    throw new Error('Enter a whole number.');
  }
  return Number(text);
}

/**
 * @param {Position} position
 * @param {Values} values
 * @returns {number | null} the requested offset, which may be outside the log
 */
function wanted(position, values) {
  switch (values.to) {
    case 'earliest':
      return position.beginning;
    case 'latest':
      return position.end;
    case 'time':
      return position.atTime;
    case 'offset':
      return parseInteger(values.offset);
    default: {
      const shift = parseInteger(values.shift);
      return position.current === null ? null : position.current + shift;
    }
  }
}

/**
 * @param {Position} position
 * @param {number | null} offset
 */
function lagAt({ beginning, end }, offset) {
  return offset === null ? null : Math.max(0, end - Math.max(offset, beginning));
}

/** @type {import('../../ui/table.js').Column<Change>[]} */
const COLUMNS = [
  { title: 'Topic', cell: (one) => one.topic },
  { title: 'Partition', numeric: true, cell: (one) => one.partition },
  { title: 'Old offset', numeric: true, cell: (one) => one.current ?? html`<span class="muted">No commit</span>` },
  {
    title: 'New offset',
    numeric: true,
    cell: (one) =>
      one.next === null
        ? html`<span class="muted">Unchanged</span>`
        : html`${one.clamped ? html`<span class="muted">${one.next === one.end ? 'Latest' : 'Earliest'}</span>` : nothing}
          <strong>${one.next}</strong>`,
  },
  { title: 'Old lag', numeric: true, cell: (one) => count(lagAt(one, one.current)) },
  { title: 'New lag', numeric: true, cell: (one) => html`<strong>${count(lagAt(one, one.next))}</strong>` },
];

/** Loads the selected partitions and shows their old and new offsets. It dispatches `input` when they have arrived. */
class ResetPreview extends PlainElement {
  group = '';
  /** @type {Topic[]} */
  topics = [];
  /** @type {Values} */
  #values = {};
  /** @type {Query<{selection: string, positions: Position[]}>} */
  #loaded = new Query(this, (signal) => this.#load(signal), { key: () => this.#selection });
  /** @type {unknown} */
  #announced;

  /** The form's values that select which offsets are loaded. */
  get #selection() {
    const { to, topic, partition, time } = this.#values;
    return JSON.stringify([to !== undefined, topic, partition, time]);
  }

  /** @param {Values} values */
  show(values) {
    this.#values = values;
    this.requestUpdate();
    return this;
  }

  /** @param {AbortSignal} signal */
  async #load(signal) {
    const selection = this.#selection;
    const { to, topic, partition, time } = this.#values;
    if (to === undefined || time === '') {
      return { selection, positions: [] };
    }
    const query = queryString({ timestamp: time === undefined ? null : parseTime(time) });
    const selected = this.topics
      .filter(({ name }) => !topic || name === topic)
      .flatMap(({ name, partitions }) => Array.from({ length: partitions }, (_, number) => ({ name, number })))
      .filter(({ number }) => !partition || String(number) === partition);
    const lags = await loadLags(this.group, signal);
    const offsets = new Map(lags.map((one) => [`${one.topic_name}/${one.partition_id}`, one.current_offset]));
    const positions = await mapLimited(selected, async ({ name, number }) => {
      const range = await get(path`/topics/${name}/partitions/${number}/offsets` + query, signal);
      return {
        topic: name,
        partition: number,
        current: offsets.get(`${name}/${number}`) ?? null,
        beginning: range.beginning_offset,
        end: range.end_offset,
        atTime: (range.offset ?? -1) < 0 ? range.end_offset : range.offset,
      };
    });
    return { selection, positions };
  }

  /** @returns {Change[]} the result for the form's current values; throws an Error if there is none yet */
  changes() {
    const { value, error } = this.#loaded;
    if (this.#values.to === 'time') {
      parseTime(this.#values.time);
    }
    if (value?.selection !== this.#selection) {
      throw new Error(error ? 'The offsets could not be loaded.' : 'The offsets are still loading.');
    }
    return value.positions.map((position) => {
      const offset = wanted(position, this.#values);
      const next = offset === null ? null : Math.min(Math.max(offset, position.beginning), position.end);
      return { ...position, next, clamped: next !== offset };
    });
  }

  updated() {
    const outcome = this.#loaded.value ?? this.#loaded.error;
    if (outcome !== this.#announced) {
      this.#announced = outcome;
      this.dispatchEvent(new Event('input', { bubbles: true }));
    }
  }

  #table() {
    try {
      const changes = this.changes();
      const more = changes.length - MAX_PREVIEW_ROWS;
      return html`<div class="limited">${table('Preview of the offsets', COLUMNS, changes.slice(0, MAX_PREVIEW_ROWS))}</div>
        ${more > 0 ? html`<p class="muted">The reset also changes ${plural(more, 'further partition')}.</p>` : nothing}`;
    } catch (error) {
      return html`<p class="muted">${/** @type {Error} */ (error).message}</p>`;
    }
  }

  render() {
    return html`<h3>Preview</h3>${loaded(this.#loaded, () => this.#table())}`;
  }
}
customElements.define('ot-reset-preview', ResetPreview);

/** @param {string | undefined} target returns the control for the target's value, if it needs one */
function amount(target) {
  switch (target) {
    case 'time':
      return timeField();
    case 'offset':
      return field(
        'Offset',
        html`<input name="offset" type="number" min="0" required />`,
        'The next offset to consume',
      );
    case 'shift':
      return field(
        'Number of offsets',
        html`<input name="shift" type="number" required />`,
        'A negative number rewinds',
      );
    default:
      return nothing;
  }
}

/**
 * Opens the dialog for an empty group.
 *
 * @param {string} group
 * @param {Topic[]} topics the group's topics that the user may read
 * @param {import('./parts.js').Member[]} readers the members with a manual assignment, which do not prevent a reset
 * @param {{topic_name: string, partition_id: number}} [start] the partition to select
 */
export function resetOffsets(group, topics, readers, start) {
  const preview = Object.assign(new ResetPreview(), { group, topics });
  const firstTopic = start?.topic_name ?? (topics.length === 1 ? topics[0].name : '');
  const changed = () => preview.changes().filter((one) => one.next !== null);
  let sent = 0;
  return act({
    title: `Reset the offsets of ${visible(group)}`,
    submit: 'Reset offsets',
    wide: true,
    form: (values) => {
      const topic = topics.find(({ name }) => name === (values.topic ?? firstTopic));
      const partitions = Array.from({ length: topic?.partitions ?? 0 }, (_, number) => number);
      return html`${
        readers.length > 0
          ? callout(
              'warn',
              `Consumers with a manual assignment can overwrite the new offsets: ${memberNames(readers)}.`,
            )
          : nothing
      }
        <div class="fields">
          ${field(
            'Topic',
            html`<select name="topic">
              ${topics.length > 1 ? html`<option value="">All topics</option>` : nothing}
              ${topics.map(({ name }) => html`<option ?selected=${name === firstTopic}>${name}</option>`)}
            </select>`,
          )}
          ${field(
            'Partition',
            html`<select name="partition" ?disabled=${!topic}>
              <option value="">All partitions</option>
              ${partitions.map((number) => html`<option ?selected=${number === start?.partition_id}>${number}</option>`)}
            </select>`,
          )}
          ${field(
            'Reset to',
            html`<select name="to">
              ${Object.entries(TARGETS).map(([value, text]) => html`<option value=${value}>${text}</option>`)}
            </select>`,
          )}
          ${amount(values.to)}
        </div>
        ${preview.show(values)}`;
    },
    call: () => {
      const offsets = changed().map((one) => ({
        topic_name: one.topic,
        partition_id: one.partition,
        offset: one.next,
      }));
      if (offsets.length === 0) {
        throw new Error('No selected partition has an offset to shift.');
      }
      sent = offsets.length;
      return { method: 'PUT', path: `${groupPath(group)}/offsets`, json: { offsets } };
    },
    done: () => `Reset the offsets of ${visible(group)} in ${plural(sent, 'partition')}.`,
  });
}
