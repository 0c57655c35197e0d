// The dialogs that change an existing topic.
import { html, nothing } from 'lit';
import { path, queryString } from '../../core/api.js';
import { plural, visible } from '../../core/format.js';
import { v3 } from '../../core/session.js';
import { act } from '../../ui/action.js';
import { callout, field } from '../../ui/parts.js';

const MAX_NAMED_READERS = 5;

/** @param {string[]} names */
function listed(names) {
  const shown = names.slice(0, MAX_NAMED_READERS).map((one) => visible(one));
  return shown.join(', ') + (names.length > shown.length ? ` and ${names.length - shown.length} more` : '');
}

/**
 * @param {import('./topic-page.js').Topic} topic
 * @param {string[]} ordered the names of the topic's ordered queues and subscriptions
 */
export function addPartitions({ topic_name: name, partitions_count: current }, ordered) {
  const effect =
    ordered.length > 0
      ? `${listed(ordered)} can deliver its records out of order. Stop the producers and drain the backlog first.`
      : 'its new records can be consumed before its older ones.';
  return act({
    title: `Add partitions to ${name}`,
    submit: 'Add partitions',
    confirm: ordered.length > 0 ? name : undefined,
    form: () => html`${field(
      'New number of partitions',
      html`<input name="partitions" type="number" min=${current + 1} value=${current + 1} required />`,
      `The topic has ${plural(current, 'partition')}. The number cannot be reduced later.`,
    )}
    ${callout('warn', `A key may then map to a different partition, so ${effect}`)}
    ${
      ordered.length > 0
        ? html`<label class="check"><input type="checkbox" name="force" />Also if records are unsettled</label>`
        : nothing
    }`,
    call: (values) => ({
      method: 'PATCH',
      path: v3(path`/topics/${name}`),
      json: { partitions_count: Number(values.partitions), force: values.force ? true : undefined },
    }),
    fieldOf: () => 'partitions',
    done: (topic) => `The topic ${name} now has ${plural(topic.partitions_count, 'partition')}.`,
  });
}

/** @param {import('./topic-page.js').Topic} topic */
export function addReplicas({ topic_name: name, replication_factor: current }) {
  return act({
    title: `Add replicas to ${name}`,
    submit: 'Add replicas',
    form: () =>
      field(
        'New replication factor',
        html`<input name="replicas" type="number" min=${current + 1} value=${current + 1} required />`,
        `Each partition has ${plural(current, 'replica')}. The new replicas copy the records in the background.`,
      ),
    call: (values) => ({
      method: 'PATCH',
      path: v3(path`/topics/${name}`),
      json: { replication_factor: Number(values.replicas) },
    }),
    fieldOf: () => 'replicas',
    done: (topic) => `The topic ${name} is growing to ${plural(topic.replication_factor, 'replica')}.`,
  });
}

/**
 * @param {string} name
 * @param {string | undefined} topicId the id of the topic that the page shows, if known
 * @param {number | undefined} records the number of records, if known
 * @param {import('./readers.js').Reader[]} readers
 */
export function deleteTopic(name, topicId, records, readers) {
  const named = readers.map((one) => one.name);
  return act({
    title: `Delete ${name}`,
    submit: 'Delete topic',
    confirm: name,
    form: () =>
      callout(
        'bad',
        html`This permanently deletes the topic with its settings and
        ${records === undefined ? 'all its records' : plural(records, 'record')}.
        ${named.length > 0 ? `The topic is read by ${listed(named)}.` : nothing}`,
      ),
    call: () => ({ method: 'DELETE', path: v3(path`/topics/${name}`) + queryString({ topic_id: topicId }) }),
    done: () => `Deleted the topic ${name}.`,
  });
}

/**
 * @param {string} name
 * @param {string} current the text of the topic's schema, or an empty string
 */
export function setSchema(name, current) {
  return act({
    title: `Set the JSON Schema of ${name}`,
    submit: 'Set schema',
    wide: true,
    form: () =>
      field(
        'JSON Schema',
        html`<textarea name="schema" class="mono" rows="12" required spellcheck="false" .value=${current}></textarea>`,
        'It replaces any earlier schema. Brokers then reject every produced value that does not match. They do not check stored records.',
      ),
    call: (values) => ({
      method: 'PUT',
      path: path`/topics/${name}/schema`,
      headers: { 'Content-Type': 'application/json' },
      body: values.schema ?? '',
    }),
    fieldOf: () => 'schema',
    done: ({ version }) => `The schema of ${name} is at version ${version}.`,
  });
}

/** @param {string} name */
export function removeSchema(name) {
  return act({
    title: `Remove the JSON Schema of ${name}`,
    submit: 'Remove schema',
    form: () => callout('warn', 'Brokers then accept values that do not match the schema.'),
    call: () => ({ method: 'DELETE', path: path`/topics/${name}/schema` }),
    done: () => `Removed the schema of ${name}.`,
  });
}
