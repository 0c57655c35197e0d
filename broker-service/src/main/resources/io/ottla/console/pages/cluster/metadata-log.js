import { html, nothing } from 'lit';
import { ApiError, get, path, queryString } from '../../core/api.js';
import { count, plural, visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { Page } from '../../ui/page.js';
import { callout, empty, loaded } from '../../ui/parts.js';
import { table } from '../../ui/table.js';
import { quorumTabs } from './quorum-parts.js';

/**
 * @typedef {{type: string} & Record<string, any>} MetadataRecord
 * @typedef {{index: number, term: number, records: MetadataRecord[]}} Entry
 * @typedef {{entries: Entry[], next: number, log_start_index: number, commit_index: number}} LogPage
 */

const PAGE_SIZE = 25;
/** Some entries, such as those about users, cause no event. */
const POLL_MS = 5000;
const MAX_RECORDS_SHOWN = 3;

/**
 * Reads a page. If its first entry is only in a snapshot, reads from the start of the log instead.
 *
 * @param {string} from an index, or an empty string for the latest entries
 * @param {AbortSignal} signal
 * @returns {Promise<LogPage>}
 */
async function readPage(from, signal) {
  const read = (/** @type {string | number | null} */ first) =>
    get(`/ottla/v1/metadata${queryString({ from: first, max: PAGE_SIZE })}`, signal);
  try {
    return await read(from || Math.max(1, (await get('/ottla/v1/overview', signal)).metadata_index - PAGE_SIZE + 1));
  } catch (error) {
    if (error instanceof ApiError && error.status === 410) {
      return read(null);
    }
    throw error;
  }
}

/**
 * Returns the link to the object that a field names, if there is one.
 *
 * @param {MetadataRecord} record
 * @param {string} name
 */
function linkOf(record, name) {
  if (record[name] === null || record.type.startsWith('Remove')) {
    return undefined;
  }
  if (name === 'topic' || (name === 'resource_name' && record.type === 'Config' && record.resource_type === 'TOPIC')) {
    return path`topics/${record[name]}`;
  }
  if (name === 'name' && record.type === 'Queue') {
    return path`${record.state === undefined ? 'queues' : 'subscriptions'}/${record.name}`;
  }
  return name === 'broker_id' ? path`brokers/${record.broker_id}` : undefined;
}

/** @param {MetadataRecord} record */
function recordLine(record) {
  // Most records of a topic are easier to read without its id.
  const hidden = ['type', record.topic && record.type !== 'Topic' ? 'topic_id' : ''];
  const fields = Object.entries(record).filter(([name]) => !hidden.includes(name));
  return html`<div class="metadata-record">
    <strong>${record.type}</strong>
    <div>
      ${fields.map(([name, value]) => {
        const text = visible(typeof value === 'string' ? value : JSON.stringify(value));
        const href = linkOf(record, name);
        return html`<span><span class="muted">${name}</span> ${href ? html`<a href=${href}>${text}</a>` : text}</span> `;
      })}
    </div>
  </div>`;
}

/** The committed entries of the metadata log, the latest first. The query parameter `from` is the lowest index. */
export default class MetadataLogPage extends Page {
  /** The indexes of the entries that show all their records. @type {Set<number>} */
  #expanded = new Set();

  #page = new Query(this, (signal) => readPage(this.param('from'), signal), {
    key: () => this.param('from'),
    pollMs: POLL_MS,
    on: () => this.param('from') === '',
  });

  /** @param {number} index */
  #toggle(index) {
    if (!this.#expanded.delete(index)) {
      this.#expanded.add(index);
    }
    this.requestUpdate();
  }

  /** @param {Entry} entry */
  #records({ index, records }) {
    if (records.length === 0) {
      return html`<span class="muted">An entry of the quorum, or one that you are not authorized to see</span>`;
    }
    const expanded = this.#expanded.has(index);
    const more = records.length - MAX_RECORDS_SHOWN;
    return html`${(expanded ? records : records.slice(0, MAX_RECORDS_SHOWN)).map(recordLine)}
    ${
      more > 0
        ? html`<button class="plain link" aria-expanded=${expanded} @click=${() => this.#toggle(index)}>
            ${expanded ? 'Show fewer records' : `Show ${plural(more, 'more record')}`}
          </button>`
        : nothing
    }`;
  }

  /** @param {LogPage} page */
  #content({ entries, next, log_start_index: start, commit_index: committed }) {
    const from = this.param('from');
    const latest = html`<a class="button" href="quorum/log">Latest</a>`;
    if (entries.length === 0) {
      return empty('No entries from this index', `The last committed entry has index ${count(committed)}.`, latest);
    }
    const first = entries[0].index;
    const trimmed = `The log starts at index ${count(start)}. Earlier entries were replaced by a snapshot.`;
    return html`${from && Number(from) < start ? callout('neutral', trimmed) : nothing}
      <div class="metadata-log">
        ${table(
          'Entries of the metadata log',
          [
            { title: 'Index', cell: (entry) => count(entry.index) },
            { title: 'Term', cell: (entry) => count(entry.term) },
            { title: 'Records', cell: (entry) => this.#records(entry) },
          ],
          entries.toReversed(),
        )}
      </div>
      <nav class="row end" aria-label="Pages">
        <span class="muted">Entries ${count(first)} to ${count(next - 1)} of ${count(committed)}</span>
        ${from ? latest : nothing}
        ${next <= committed ? html`<a class="button" href="quorum/log?from=${next}">Newer</a>` : nothing}
        ${first > start ? html`<a class="button" href="quorum/log?from=${Math.max(start, first - PAGE_SIZE)}">Older</a>` : nothing}
      </nav>`;
  }

  /** @param {SubmitEvent} event */
  #jump(event) {
    event.preventDefault();
    this.setParams({ from: String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get('from')) });
  }

  render() {
    return html`${this.heading('Controllers', { note: 'The Raft quorum that stores the cluster metadata' })}
      ${quorumTabs('quorum/log')}
      <form class="row" @submit=${this.#jump}>
        <input type="number" name="from" min="1" aria-label="First index" placeholder="First index" .value=${this.param('from')} />
        <button>Go</button>
        <span class="muted">Passwords, keys and secrets are never shown.</span>
      </form>
      ${loaded(this.#page, (page) => this.#content(page))}`;
  }
}
