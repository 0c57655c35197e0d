import { html, nothing } from 'lit';
import { ApiError, get, path, request } from '../../core/api.js';
import { bytes, count, plural, visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { navigate } from '../../core/router.js';
import { session } from '../../core/session.js';
import { trafficCharts } from '../../ui/chart.js';
import { card, copyButton, empty, facts, loaded, stats } from '../../ui/parts.js';
import { pageNumber, pager, table } from '../../ui/table.js';
import { highlight } from '../messages/content.js';
import { indent, tokenize } from '../messages/json.js';
import { addPartitions, addReplicas, deleteTopic, removeSchema, setSchema } from './actions.js';
import { createTopic } from './create.js';
import { heldBack, heldBackNotice } from './held-back.js';
import { orderedQueues, ReaderSearch } from './readers.js';
import { isOwn, loadSettings, readable, settingValue } from './settings.js';
import { localBytes, usesBucket } from './sizes.js';
import { TopicPage } from './topic-page.js';

const POLL_MS = 5000;
const READERS_PER_PAGE = 10;

/**
 * @typedef {object} Partition
 * @property {number | null} leader
 * @property {number[]} isr
 * @property {number | null} log_start_offset
 * @property {number | null} high_watermark
 * @property {number | null} [last_stable_offset]
 * @property {number | null} [remote_bytes]
 * @property {{broker_id: number, bytes: number | null}[]} replicas
 */

/** @param {Partition} partition */
function recordsIn({ log_start_offset: start, high_watermark: end }) {
  return start === null || end === null ? null : end - start;
}

/** @param {(number | null)[]} values */
function sum(values) {
  return values.reduce((/** @type {number} */ total, value) => total + (value ?? 0), 0);
}

/**
 * Formats a sum, as a lower bound if some of its terms are unknown.
 *
 * @param {(number | null)[]} values
 * @param {(value: number | null) => string} format
 */
function total(values, format) {
  return values.every((one) => one === null) ? format(null) : (values.includes(null) ? '≥ ' : '') + format(sum(values));
}

/**
 * @param {string} topic
 * @param {AbortSignal} signal
 * @returns {Promise<{text: string, version: string | null} | null>} null without a schema that the user may read
 */
async function loadSchema(topic, signal) {
  try {
    const response = await request({ method: 'GET', path: path`/topics/${topic}/schema` }, signal);
    return { text: await response.text(), version: response.headers.get('Schema-Version') };
  } catch (error) {
    if (error instanceof ApiError && (error.status === 404 || error.status === 403)) {
      return null;
    }
    throw error;
  }
}

/** @param {string} json */
function formatted(json) {
  const { tokens } = tokenize(json);
  return tokens ? highlight(indent(tokens)) : visible(json);
}

/** @type {import('../../ui/table.js').Column<import('./readers.js').Reader>[]} */
const READER_COLUMNS = [
  { title: 'Name', cell: (reader) => html`<a href=${reader.href}>${visible(reader.name)}</a>` },
  { title: 'Type', cell: (reader) => reader.kind },
  { title: 'Lag', numeric: true, cell: (reader) => count(reader.backlog) },
];

export default class SummaryPage extends TopicPage {
  #listingQueues = false;
  #search = new ReaderSearch();
  #readers = new Query(this, (signal) => this.#search.load(this.topic, signal), { pollMs: POLL_MS });
  #settings = new Query(this, (signal) => loadSettings(this.topic, signal), { pollMs: POLL_MS });
  #schema = new Query(this, (signal) => loadSchema(this.topic, signal), { pollMs: POLL_MS });

  /** @type {Query<{topic_id: string, partitions: Partition[]}>} */
  #replicas = new Query(this, (signal) => get(path`/ottla/v1/topics/${this.topic}/replicas`, signal), {
    pollMs: POLL_MS,
    on: (event) => this.concerns(event),
  });

  /** @param {import('./topic-page.js').Topic} topic */
  async #grow(topic) {
    if (this.#listingQueues) {
      return; // A second click must not open a second dialog.
    }
    this.#listingQueues = true;
    const ordered = await orderedQueues(topic.topic_name);
    this.#listingQueues = false;
    if (this.isConnected && (await addPartitions(topic, ordered))) {
      this.description.refresh();
      this.#replicas.refresh();
    }
  }

  /** @param {import('./topic-page.js').Topic} topic */
  async #clone(topic) {
    const created = await createTopic(`${this.topic}-copy`, {
      topic: this.topic,
      partitions: topic.partitions_count,
      replicas: topic.replication_factor,
      settings: this.#settings.value?.filter(isOwn) ?? [],
    });
    if (created) {
      navigate(path`topics/${created.result.topic_name}`);
    }
  }

  async #delete() {
    const records = this.#replicas.value?.partitions.map(recordsIn) ?? [null];
    const known = records.includes(null) ? undefined : sum(records);
    if (await deleteTopic(this.topic, this.#replicas.value?.topic_id, known, this.#readers.value?.readers ?? [])) {
      navigate('topics');
    }
  }

  #actions() {
    const topic = this.description.value;
    const may = this.may.value;
    if (!topic || !may || topic.is_internal) {
      return nothing;
    }
    const editSchema = () => setSchema(this.topic, this.#schema.value?.text ?? '').then(() => this.#schema.refresh());
    const replicate = () => addReplicas(topic).then(() => this.description.refresh());
    const awaitsId = !this.#replicas.value && !this.#replicas.error;
    const mayClone = session.me.may.create_topic && may.describe_configs;
    return html`${may.alter ? html`<button @click=${() => this.#grow(topic)}>Add partitions</button>` : nothing}
    ${session.me.may.alter_cluster ? html`<button @click=${replicate}>Add replicas</button>` : nothing}
    ${may.alter_configs ? html`<button ?disabled=${this.#schema.value === undefined} @click=${editSchema}>Set schema</button>` : nothing}
    ${mayClone ? html`<button ?disabled=${!this.#settings.value} @click=${() => this.#clone(topic)}>Clone</button>` : nothing}
    ${may.delete ? html`<button ?disabled=${awaitsId} @click=${() => this.#delete()}>Delete</button>` : nothing}`;
  }

  /** @returns {{label: string, value: string, note?: string}[]} */
  #retention() {
    const values = Object.fromEntries(this.#settings.value?.map((one) => [one.name, one.value]) ?? []);
    const policy = values['cleanup.policy'];
    if (policy === undefined) {
      return [];
    }
    if (!policy.includes('delete')) {
      return [{ label: 'Retention', value: 'Compacted', note: 'Latest record per key' }];
    }
    const limit = Number(values['retention.bytes']);
    const notes = [limit >= 0 ? `Up to ${bytes(limit)} per partition` : 'No size limit'];
    notes.push(...(policy.includes('compact') ? ['compacted'] : []));
    return [{ label: 'Retention', value: readable('retention.ms', values['retention.ms']), note: notes.join(', ') }];
  }

  /** @param {Partition[]} partitions */
  #numbers(partitions) {
    const offline = partitions.filter((one) => one.leader === null).length;
    const lagging = partitions.filter((one) => one.isr.length < one.replicas.length).length;
    const stored = partitions.flatMap((one) => one.replicas.map((replica) => replica.bytes));
    const remote = partitions.filter(usesBucket).map((one) => one.remote_bytes ?? null);
    const held = heldBack(partitions);
    return stats([
      {
        label: 'Records',
        value: total(partitions.map(recordsIn), count),
        note: held > 0 ? `${count(held)} held back` : 'Readable offsets',
      },
      {
        label: remote.length > 0 ? 'Local size' : 'Size',
        value: total(partitions.map(localBytes), bytes),
        note: `${total(stored, bytes)} with replicas`,
      },
      ...(remote.length > 0 ? [{ label: 'Remote size', value: total(remote, bytes), note: 'In the bucket' }] : []),
      ...this.#retention(),
      {
        label: 'Under-replicated',
        value: count(lagging),
        note: `of ${plural(partitions.length, 'partition')}`,
        tone: lagging > 0 ? 'warn' : undefined,
      },
      {
        label: 'Without leader',
        value: count(offline),
        note: `of ${plural(partitions.length, 'partition')}`,
        tone: offline > 0 ? 'bad' : undefined,
      },
    ]);
  }

  #checkAllGroups() {
    this.#search.exhaustive = true;
    this.#readers.refresh();
  }

  #readersCard() {
    const first = (pageNumber() - 1) * READERS_PER_PAGE;
    const content = loaded(this.#readers, ({ readers, unchecked }) => [
      readers.length > 0
        ? table('Consumers of the topic', READER_COLUMNS, readers.slice(first, first + READERS_PER_PAGE))
        : empty('No consumers found', 'Consumer groups, queues and subscriptions that read this topic appear here.'),
      pager(readers.length, READERS_PER_PAGE),
      unchecked > 0
        ? html`<div class="row">
            <span class="muted grow">${plural(unchecked, 'consumer group')} not checked yet.</span>
            <button class="small" @click=${() => this.#checkAllGroups()}>Check all</button>
          </div>`
        : nothing,
    ]);
    return card('Consumers', content);
  }

  #settingsCard() {
    const content = loaded(this.#settings, (settings) =>
      settings.some(isOwn)
        ? facts(settings.filter(isOwn).map((one) => [one.name, settingValue(one.name, one.value)]))
        : empty('Default settings', 'This topic does not override any setting.'),
    );
    const link = this.may.value?.describe_configs ? html`<a href="${this.topicPath}/config">All settings</a>` : nothing;
    return card('Overridden settings', content, link);
  }

  #schemaCard() {
    const { value, error } = this.#schema;
    if (!value && !error) {
      return nothing;
    }
    const content = loaded(
      this.#schema,
      (schema) =>
        schema &&
        html`<p class="muted">Version ${schema.version}. Brokers reject a produced value that does not match it.</p>
          <div class="command schema">
            <pre tabindex="0">${formatted(schema.text)}</pre>
            ${copyButton(schema.text, 'schema')}
          </div>`,
    );
    const remove = () => removeSchema(this.topic).then(() => this.#schema.refresh());
    const mayRemove = value && this.may.value?.alter_configs;
    return card(
      'JSON Schema',
      content,
      mayRemove ? html`<button class="small" @click=${remove}>Remove</button>` : nothing,
    );
  }

  render() {
    return this.frame(
      'summary',
      html`${heldBackNotice(this, heldBack(this.#replicas.value?.partitions ?? []))}
        ${loaded(this.#replicas, ({ partitions }) => this.#numbers(partitions))} ${trafficCharts({ topic: this.topic })}
        <div class="columns">${this.#readersCard()}${this.#settingsCard()}</div>
        ${this.#schemaCard()}`,
      this.#actions(),
    );
  }
}
