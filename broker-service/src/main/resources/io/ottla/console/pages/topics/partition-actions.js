// The dialogs that change partitions: deleting records, reassigning replicas and electing leaders.
import { html, nothing } from 'lit';
import { path, queryString } from '../../core/api.js';
import { count, plural } from '../../core/format.js';
import { v3 } from '../../core/session.js';
import { act } from '../../ui/action.js';
import { callout, field } from '../../ui/parts.js';
import { heldBack } from './held-back.js';

/** @typedef {import('./partitions.js').Row} Row */

/**
 * @param {Row[]} rows
 * @param {boolean} allowsAll whether the action can apply to all partitions, whose value is `-`
 */
function partitionChoice(rows, allowsAll) {
  return field(
    'Partition',
    html`<select required name="partition" aria-label="Partition">
      ${allowsAll && rows.length > 1 ? html`<option value="-">All</option>` : nothing}
      ${rows.map((row) => html`<option>${row.partition}</option>`)}
    </select>`,
  );
}

/**
 * @param {Row[]} rows
 * @param {import('../../ui/action.js').Values} values
 */
const chosen = (rows, values) => rows.find((row) => String(row.partition) === values.partition);

/**
 * Throws an Error if the response reports a failure for some partitions.
 *
 * @param {{failures?: {partition_id: number, message: string}[]} | null} result
 */
function requireSuccess(result) {
  const [first, ...others] = result?.failures ?? [];
  if (first) {
    const more = others.length > 0 ? ` The request also failed for ${plural(others.length, 'other partition')}.` : '';
    throw new Error(`Partition ${first.partition_id}: ${first.message}${more}`);
  }
}

/**
 * The requests name the topic id and the offsets that the page has shown, so a retry deletes no newer records.
 *
 * @param {string} topic
 * @param {Row[]} all
 */
export function deleteRecords(topic, all) {
  const rows = all.filter((row) => row.high_watermark !== null);
  const omitted = all.filter((row) => row.high_watermark === null).map((row) => row.partition);
  const offset = (/** @type {Row} */ row) =>
    field(
      'Before offset',
      html`<input name="offset" type="number" min="0" />`,
      `The log starts at ${count(row.log_start_offset)} and ends at ${count(row.high_watermark)}. Leave the field empty to delete all records.`,
    );
  return act({
    title: `Delete records of ${topic}`,
    submit: 'Delete records',
    confirm: topic,
    form: (values) => {
      const row = chosen(rows, values);
      const which = row && values.offset ? `the records before offset ${values.offset}` : 'the current records';
      const kept = row && values.offset ? 0 : heldBack(row ? [row] : rows);
      return html`${partitionChoice(rows, true)} ${row ? offset(row) : nothing}
      ${omitted.length > 0 ? callout('warn', `These partitions are unavailable and keep their records: ${omitted.join(', ')}.`) : nothing}
      ${kept > 0 ? callout('warn', `This keeps the ${plural(kept, 'offset')} that an open transaction holds back.`) : nothing}
      ${callout('bad', `This permanently deletes ${which} of ${row ? `partition ${row.partition}` : 'the topic'}, even if no consumer has read them.`)}`;
    },
    call: (values) =>
      rows
        .filter((row) => ['-', String(row.partition)].includes(values.partition))
        .map((row) => ({
          method: 'POST',
          path:
            v3(path`/topics/${topic}/partitions/${row.partition}/records:delete`) +
            queryString({ topic_id: row.topic_id }),
          json: {
            before_offset: values.offset ? Number(values.offset) : (row.last_stable_offset ?? row.high_watermark),
          },
        })),
    done: () => `Deleted records of ${topic}.`,
  });
}

/**
 * @param {string} topic
 * @param {Row[]} rows
 * @param {number[]} brokers the brokers in service
 */
export function reassign(topic, rows, brokers) {
  const current = (/** @type {import('../../ui/action.js').Values} */ values) => {
    const row = chosen(rows, values);
    return row?.replicas.filter((id) => !row.removing?.includes(id)) ?? [];
  };
  const fewer = callout(
    'bad',
    'This lowers the replication factor, so fewer failed disks can lose acknowledged records.',
  );
  return act({
    title: `Reassign a partition of ${topic}`,
    submit: 'Reassign',
    form: (values) => html`${partitionChoice(rows, false)}
    ${field(
      'Replicas',
      html`<input name="replicas" required autocomplete="off" .value=${current(values).join(', ')} />`,
      `The first broker is the preferred leader. In service: ${brokers.join(', ')}.`,
    )}
    ${(values.replicas?.match(/\d+/g)?.length ?? Infinity) < current(values).length ? fewer : nothing}`,
    call: ({ partition, replicas = '' }) => {
      if (!/^\d{1,9}([\s,]+\d{1,9})*$/.test(replicas.trim())) {
        throw new Error('The replicas must be broker ids, separated by commas.');
      }
      const json = { replicas: replicas.match(/\d+/g)?.map(Number) };
      return { method: 'POST', path: v3(path`/topics/${topic}/partitions/${partition}/reassignment`), json };
    },
    fieldOf: () => 'replicas',
    done: (_, { partition }) => `Started the reassignment of partition ${partition}.`,
  });
}

/**
 * @param {string} topic
 * @param {number} partition
 */
export function cancelReassignment(topic, partition) {
  return act({
    title: `Cancel the reassignment of ${topic}-${partition}`,
    submit: 'Keep the old replicas',
    call: () => ({ method: 'DELETE', path: v3(path`/topics/${topic}/partitions/${partition}/reassignment`) }),
    done: () => `Cancelled the reassignment of partition ${partition}.`,
  });
}

/**
 * @param {string} topic
 * @param {Row[]} rows
 */
export function electLeaders(topic, rows) {
  return act({
    title: `Elect the preferred leaders of ${topic}`,
    submit: 'Elect leaders',
    form: () => html`<p>A partition's first replica becomes its leader if it is in sync. No record is lost.</p>
      ${partitionChoice(rows, true)}`,
    call: ({ partition }) => ({
      method: 'POST',
      path: v3(path`/topics/${topic}/partitions/${partition}/leader:elect`),
    }),
    done: (result) => {
      requireSuccess(result);
      return `Elected ${plural(result.elected.length, 'new leader')}.`;
    },
  });
}
