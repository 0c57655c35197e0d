// The dialogs that change the state of a queue or a subscription.
import { html, nothing } from 'lit';
import { count, plural } from '../../core/format.js';
import { act } from '../../ui/action.js';
import { field } from '../../ui/parts.js';
import { parseTime, timeField } from '../groups/parts.js';
import { pathOf, SUBSCRIPTION } from './kinds.js';
import { parseDuration, secretNotice } from './settings.js';

const MAX_REDRIVEN = 10_000;

/** @typedef {import('./kinds.js').Kind} Kind */
/** @typedef {import('./kinds.js').Queue} Queue */

/** @type {Record<string, {text: string, effect: string}>} */
const SEEK_TARGETS = {
  earliest: { text: 'Earliest offset (replay)', effect: 'Every record in the topic is delivered again.' },
  latest: { text: 'Latest offset (purge)', effect: 'The records that are not yet settled are skipped.' },
  time: { text: 'A time', effect: 'Earlier records are skipped, and all later records are delivered.' },
  positions: { text: 'Offsets', effect: 'Earlier records are skipped, and all later records are delivered.' },
};

/** @param {string} text */
function parsePositions(text = '') {
  if (!/^\s*\d{1,15}(\s*,\s*\d{1,15})*\s*$/.test(text)) {
    throw new Error('Enter one offset for each partition, separated by commas.');
  }
  return text.split(',').map(Number);
}

/**
 * @param {Kind} kind
 * @param {Queue} queue
 * @param {number[]} positions the lowest unsettled offset of each partition
 */
export function seek(kind, queue, positions) {
  const offsets = field(
    'Offsets',
    html`<input name="positions" value=${positions.join(', ')} required autocomplete="off" />`,
    'One for each partition, starting with partition 0',
  );
  return act({
    title: `Seek ${queue.name}`,
    submit: 'Seek',
    confirm: queue.name,
    form: ({ to = 'earliest' }) => html`<div class="fields">
        ${field(
          'Continue at',
          html`<select name="to">
            ${Object.entries(SEEK_TARGETS).map(([value, { text }]) => html`<option value=${value}>${text}</option>`)}
          </select>`,
        )}
        ${to === 'time' ? timeField() : nothing} ${to === 'positions' ? offsets : nothing}
      </div>
      <p>
        ${SEEK_TARGETS[to].effect} A seek also resets the delivery counts, invalidates the deliveries in progress, and
        discards the dead letters that are not yet copied.
      </p>`,
    call: (values) => ({
      method: 'POST',
      path: pathOf(kind, queue, '/seek'),
      json:
        values.to === 'positions'
          ? { positions: parsePositions(values.positions) }
          : { to: values.to === 'time' ? parseTime(values.time) : values.to },
    }),
    done: () => `Moved the ${kind.noun} ${queue.name} to the new position.`,
  });
}

/**
 * @param {Kind} kind
 * @param {Queue} queue
 */
export function redrive(kind, queue) {
  return act({
    title: `Redrive ${queue.name}`,
    submit: 'Redrive',
    form: () => html`<p>
        The ${kind.noun} delivers its dead records again, with new delivery counts. Each dead letter is redriven only
        once, and stays in ${queue.dead_letter_topic}.
      </p>
      ${field(
        'Maximum number of dead letters',
        html`<input name="max_records" type="number" min="1" max=${MAX_REDRIVEN} value="1000" required />`,
      )}`,
    call: (values) => ({
      method: 'POST',
      path: pathOf(kind, queue, '/redrive'),
      json: { max_records: Number(values.max_records) },
    }),
    done: ({ redriven, missing, more, removed }) =>
      [
        `Redrove ${plural(redriven, 'record')} of ${queue.name}.`,
        missing > 0 ? `Dead letters without an original or a signed copy: ${count(missing)}.` : '',
        removed > 0 ? `Dead letters that were deleted or compacted before the redrive: ${count(removed)}.` : '',
        more ? 'More dead letters may remain. Redrive again to continue.' : '',
      ].join(' '),
  });
}

/**
 * @param {Kind} kind
 * @param {Queue} queue
 */
export function remove(kind, queue) {
  return act({
    title: `Delete ${queue.name}`,
    submit: `Delete ${kind.noun}`,
    confirm: queue.name,
    form: () => html`<p>
      Deliveries stop, and the ${kind.noun} loses its settings and the state of each record. The records stay in the topic
      ${queue.topic}.
    </p>`,
    call: () => ({ method: 'DELETE', path: pathOf(kind, queue) }),
    done: () => `Deleted the ${kind.noun} ${queue.name}.`,
  });
}

/**
 * @param {Kind} kind
 * @param {Queue} queue
 */
export function pause(kind, queue) {
  const effect =
    kind === SUBSCRIPTION
      ? 'The broker starts no further attempts, and completes those in progress.'
      : 'Workers receive no further records, and can still settle those that they have leased.';
  return act({
    title: `Pause ${queue.name}`,
    submit: 'Pause',
    form: () => html`<p>${effect} New records wait in the topic, whose retention continues to apply.</p>`,
    call: () => ({ method: 'POST', path: pathOf(kind, queue, '/pause') }),
    done: () => `Paused the ${kind.noun} ${queue.name}.`,
  });
}

/**
 * @param {Kind} kind
 * @param {Queue} queue
 */
export function resume(kind, queue) {
  return act({
    title: `Resume ${queue.name}`,
    submit: 'Resume',
    form: () => html`<p>The ${kind.noun} delivers the records that have waited, and then each new record.</p>`,
    call: () => ({ method: 'POST', path: pathOf(kind, queue, '/resume') }),
    done: () => `Resumed the ${kind.noun} ${queue.name}.`,
  });
}

/** @typedef {{partition: number, offset: number, copy?: boolean}} Position a copy's is in the dead-letter topic */

/** @param {Position} record */
export function recordName({ partition, offset, copy }) {
  return `${copy ? 'the copy at ' : ''}offset ${offset} of partition ${partition}`;
}

/**
 * @param {Kind} kind
 * @param {Queue} queue
 * @param {Position} record
 * @param {string} action
 */
function recordCall(kind, queue, { partition, offset, copy }, action) {
  return {
    method: 'POST',
    path: pathOf(kind, queue, `/records/${partition}/${offset}/${action}`, { copy: copy || null }),
  };
}

/**
 * @param {Kind} kind
 * @param {Queue} queue
 * @param {Position} record
 */
export function cancelRecord(kind, queue, record) {
  return act({
    title: `Cancel ${recordName(record)}`,
    submit: 'Cancel record',
    form: () => html`<p>
      The ${kind.noun} settles the record without a delivery, and writes no dead letter. The record stays in the topic.
    </p>`,
    call: () => recordCall(kind, queue, record, 'cancel'),
    done: () => `Cancelled ${recordName(record)}.`,
  });
}

/**
 * @param {Kind} kind
 * @param {Queue} queue
 * @param {Position} record
 */
export function makeDue(kind, queue, record) {
  const order = queue.ordering === 'key' ? ' It still waits for the earlier records of its key.' : '';
  return act({
    title: `Make ${recordName(record)} due`,
    submit: 'Make due',
    form: () => html`<p>The record's delay ends now.${order}</p>`,
    call: () => recordCall(kind, queue, record, 'due'),
    done: () => `Made ${recordName(record)} due.`,
  });
}

/** @param {Queue} subscription */
export function rotateSecret({ name }) {
  return act({
    title: `Rotate the secret of ${name}`,
    submit: 'Rotate secret',
    form: () => html`<p>While the old secret is kept, each request has a signature for both secrets.</p>
      ${field(
        'Keep the old secret for',
        html`<input name="keep_old_ms" value="1 d" required autocomplete="off" />`,
        'Up to 7 d. If the old secret has leaked, enter 0.',
      )}`,
    call: (values) => ({
      method: 'POST',
      path: pathOf(SUBSCRIPTION, { name }, '/rotate-secret'),
      json: { keep_old_ms: parseDuration(values.keep_old_ms ?? '') },
    }),
    fieldOf: () => 'keep_old_ms',
    done: ({ secret }) => html`Rotated the secret of ${name}. ${secretNotice(secret)}`,
  });
}
