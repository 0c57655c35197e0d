import { html, nothing } from 'lit';
import { queryString } from '../../core/api.js';
import { curl } from '../../core/curl.js';
import { count, plural } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { withQuery } from '../../core/router.js';
import { icon } from '../../ui/icons.js';
import { callout, command, empty, failure, loaded } from '../../ui/parts.js';
import { blockedPartitions, heldBack, heldBackNotice } from '../topics/held-back.js';
import { TopicPage } from '../topics/topic-page.js';
import { ifPermitted } from './access.js';
import { recordDetail } from './detail.js';
import { downloadRows } from './download.js';
import { MAX_COLUMNS, parseColumns, testedFields } from './fields.js';
import { filterHelp } from './filter.js';
import { formatPositions, parsePositions, parseStart } from './positions.js';
import { parseRecordId } from './record.js';
import { recordTable, removeStaleMarkers } from './rows.js';
import { Search } from './search.js';
import { locate, readPage, readParams, readRecord, recordsPath, sourceOf } from './source.js';
import { Tail } from './tail.js';
import { filterOf, FIRST_PAGE, LIMITS, toolbar } from './toolbar.js';

/**
 * @typedef {import('./record.js').Row} Row
 * @typedef {Awaited<ReturnType<typeof readPage>> & import('./source.js').Located} RecordPage
 */

const DEFAULT_LIMIT = 50;
/** A page is read again while its log is empty or a partition has no leader. */
const POLL_MS = 2000;
const PANE_HEX_WIDTH = 8;
const NDJSON = { Accept: 'application/x-ndjson' };

/** @param {RecordPage | null | undefined} page */
function isEmptyLog(page) {
  return page?.ranges.every((range) => range.beginning === range.end) ?? false;
}

/**
 * The messages of a topic: a page of them, the matches of a search, or a live tail.
 *
 * The query parameters are `from`, `p` (partition), `limit`, `before` or `after` (the positions of a later page), `q`
 * (a filter), `text`, `until` and `cursor` (a search), `follow` (`1` or `paused`), `isolation`, `key_as` and `value_as`
 * (decoders), `columns`, and `m`, `view` and `all` (the detail pane).
 */
export default class MessagesPage extends TopicPage {
  /** @type {Search | Tail | undefined} */
  #run;
  #runKey = '';
  #downloading = false;
  /** @type {Error | undefined} */
  #downloadError;
  #shownId = '';

  /** @type {Query<RecordPage | null>} */
  #page = this.#pageQuery();

  #record = new Query(
    this,
    async (signal) => {
      const position = parseRecordId(this.param('m'));
      return position && readRecord(this.#source, position, signal);
    },
    { key: () => [this.param('m'), readParams(this)] },
  );

  #blocked = blockedPartitions(this);

  get filter() {
    return filterOf(new URLSearchParams(location.search));
  }

  get mode() {
    return this.param('follow')
      ? 'tail'
      : this.filter || this.param('text') || this.param('until')
        ? 'search'
        : 'browse';
  }

  get start() {
    return parseStart(this.mode === 'tail' ? '' : this.param('from'));
  }

  get until() {
    const end = parseStart(this.param('until'));
    return end?.kind === 'time' ? end.value : undefined;
  }

  get limit() {
    const limit = Math.floor(Number(this.param('limit')));
    return limit >= 1 ? Math.min(limit, Math.max(...LIMITS)) : DEFAULT_LIMIT;
  }

  /** Unless the user has chosen columns, the fields that the filter tests show why a record matches. */
  get #columns() {
    return this.param('columns') ? parseColumns(this.param('columns')) : testedFields(this.filter);
  }

  get #source() {
    const source = sourceOf(this);
    const layout = { ...source.layout, columns: this.#columns.slice(0, MAX_COLUMNS), text: this.param('text') };
    return { ...source, layout, partition: /^\d{1,9}$/.test(this.param('p')) ? Number(this.param('p')) : null };
  }

  get #heldBack() {
    const { partition, isolation } = this.#source;
    const partitions = isolation ? [] : (this.#blocked.value ?? []);
    return heldBack(partitions.filter((one) => partition === null || one.partition === partition));
  }

  get #key() {
    const { mode, start, limit, filter } = this;
    return JSON.stringify([
      mode,
      start,
      limit,
      filter,
      this.#source,
      ['until', 'before', 'after', 'cursor'].map((one) => this.param(one)),
    ]);
  }

  #pageQuery() {
    /** @type {Query<RecordPage | null>} */
    const query = new Query(this, (signal) => this.#loadPage(signal), {
      key: () => this.#key,
      get pollMs() {
        return isEmptyLog(query.value) || query.value?.unavailable.length ? POLL_MS : undefined;
      },
    });
    return query;
  }

  /** @param {AbortSignal} signal */
  async #loadPage(signal) {
    const { start, limit } = this;
    if (this.mode !== 'browse' || !start) {
      return null;
    }
    const [before, after] = [parsePositions(this.param('before')), parsePositions(this.param('after'))];
    const newestFirst = start.kind === 'latest';
    const backward = before !== null || (after === null && newestFirst);
    const located = await locate(this.#source, before ?? after ?? start, signal);
    const page = await readPage(this.#source, located, backward, limit, signal);
    return { ...located, ...page, rows: backward === newestFirst ? page.rows : page.rows.reverse() };
  }

  /** Reads the page again, or starts the search or the tail again. */
  reload() {
    this.#runKey = '';
    this.#page.refresh();
    this.requestUpdate();
  }

  connectedCallback() {
    super.connectedCallback();
    addEventListener('keydown', this.#closeOnEscape);
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    removeEventListener('keydown', this.#closeOnEscape);
    this.#run?.stop();
    this.#run = undefined;
    this.#runKey = '';
  }

  willUpdate() {
    const { start, until, limit, filter } = this;
    if (this.isConnected && this.#key !== this.#runKey) {
      const changed = () => this.requestUpdate();
      this.#runKey = this.#key;
      this.#downloadError = undefined;
      this.#run?.stop();
      this.#run = this.mode === 'tail' ? new Tail(this.#source, filter, limit, changed) : undefined;
      if (this.mode === 'search' && start) {
        this.#run = new Search(
          { source: this.#source, filter, start, until, cursor: this.param('cursor'), limit },
          changed,
        );
      }
    }
    if (this.#run instanceof Tail) {
      this.#run.run(this.param('follow') === 'paused');
    }
  }

  updated() {
    removeStaleMarkers(this);
    this.#revealPane();
  }

  /** On a narrow screen, the pane is above the list and would open out of sight. */
  #revealPane() {
    const pane = this.querySelector('.record-pane');
    const id = pane ? this.param('m') : '';
    if (pane && id !== this.#shownId && getComputedStyle(pane).position !== 'sticky') {
      pane.scrollIntoView({ block: 'nearest' });
    }
    this.#shownId = id;
  }

  #closePane() {
    /** @type {HTMLElement | null} */ (this.querySelector('.records [aria-current]'))?.focus();
    this.setParams({ m: null, all: null });
  }

  #closeOnEscape = (/** @type {KeyboardEvent} */ event) => {
    const elsewhere = event.target instanceof Element && event.target.closest('input, select, dialog');
    if (event.key === 'Escape' && this.param('m') && !elsewhere) {
      this.#closePane();
    }
  };

  /** @param {Row[]} rows */
  async #download(rows) {
    if (!this.#downloading) {
      this.#downloading = true;
      this.requestUpdate();
      this.#downloadError = await downloadRows(this.#source, rows).catch((error) => error);
      this.#downloading = false;
      this.requestUpdate();
    }
  }

  /** The same button starts, pauses and resumes the tail, so that it keeps the focus. */
  #actions() {
    const follow = this.param('follow');
    const running = follow !== '' && follow !== 'paused';
    const toggle = () =>
      follow
        ? this.setParams({ follow: running ? 'paused' : 1 }, true)
        : this.setParams({ ...FIRST_PAGE, from: null, until: null, follow: 1 });
    return html`<button type="button" @click=${() => (follow ? this.setParams({ follow: null }) : this.reload())}>
        ${follow ? 'Stop' : 'Refresh'}
      </button>
      <button type="button" class="primary tail-toggle" ?data-pause=${follow} @click=${toggle}>
        ${icon(running ? 'pause' : 'play')}${running ? 'Pause' : follow ? 'Resume' : 'Live tail'}
      </button>`;
  }

  /**
   * @param {Row[]} rows
   * @param {string} note
   * @param {unknown} [links]
   */
  #list(rows, note, links) {
    return html`${recordTable(rows, this.param('m'), this.#source.layout)}
      <div class="row">
        <span class="grow muted list-note">${note}</span>
        <button type="button" aria-disabled=${this.#downloading} @click=${() => this.#download(rows)}>Download NDJSON</button>
        ${links}
      </div>
      ${this.#downloadError ? failure(this.#downloadError) : nothing}`;
  }

  #waiting() {
    if (this.#heldBack > 0) {
      return empty('No committed records yet', 'Records appear here when the open transaction ends.');
    }
    const example = { method: 'POST', path: recordsPath(this.#source), json: { hello: 'world' } };
    return empty(
      'Waiting for the first record',
      `This ${this.#source.partition === null ? 'topic' : 'partition'} has no records. New records appear here automatically.`,
      this.may.value?.write
        ? html`<a class="button" href="${this.topicPath}/produce">Produce a record</a>${command(curl(example))}`
        : nothing,
    );
  }

  /** @param {RecordPage} page */
  #pageLinks(page) {
    const link = (/** @type {boolean} */ exists, /** @type {string} */ text, /** @type {object} */ changes) =>
      exists
        ? html`<a class="button" href=${withQuery({ ...FIRST_PAGE, ...changes })} @click=${() => scrollTo(0, 0)}>${text}</a>`
        : nothing;
    const links = [
      link(page.hasOlder, 'Older', { before: formatPositions(page.low) }),
      link(page.hasNewer, 'Newer', { after: formatPositions(page.high) }),
    ];
    return page.hasOlder || page.hasNewer
      ? html`<nav class="pager" aria-label="Pages">${this.start?.kind === 'latest' ? links.reverse() : links}</nav>`
      : nothing;
  }

  /** @param {RecordPage} page */
  #pageWarnings({ unavailable, ranges }) {
    const { start } = this;
    const isFirstPage = !this.param('before') && !this.param('after');
    const offset = isFirstPage && start?.kind === 'offset' && start.value >= 0 ? start.value : Infinity;
    const trimmed = ranges.find((range) => range.beginning > offset);
    return [
      unavailable.length > 0 && `The list omits the records of partitions without a leader: ${unavailable.join(', ')}.`,
      trimmed &&
        `Offset ${offset} was removed from partition ${trimmed.partition}. Its oldest offset is ${trimmed.beginning}.`,
    ].map((text) => (text ? callout('warn', text) : nothing));
  }

  /** @param {RecordPage} page */
  #browse(page) {
    if (page.rows.length === 0) {
      const nothingHere = empty('No records at this position', 'Select another start or page.', this.#pageLinks(page));
      return html`${this.#pageWarnings(page)}${isEmptyLog(page) ? this.#waiting() : nothingHere}`;
    }
    const total = page.ranges.reduce((sum, range) => sum + range.end - range.beginning, 0);
    const order = this.start?.kind === 'latest' ? 'newest' : 'oldest';
    // Compaction leaves offsets without records.
    const shown =
      page.hasOlder || page.hasNewer
        ? `${count(page.rows.length)} of about ${plural(total, 'record')}`
        : plural(page.rows.length, 'record');
    return html`${this.#pageWarnings(page)}${this.#list(page.rows, `${shown}, ${order} first`, this.#pageLinks(page))}`;
  }

  #results() {
    const run = this.#run;
    if (!this.start) {
      return callout(
        'warn',
        'The start in the URL is invalid. It must be latest, earliest, an offset or an ISO-8601 time.',
      );
    } else if (!run) {
      return loaded(this.#page, (page) => page && this.#browse(page));
    } else if (run.rows.length > 0) {
      const order = this.start.kind === 'latest' ? 'Newest first' : 'In offset order within each partition';
      const note = run instanceof Tail ? `The tail keeps the newest ${plural(this.limit, 'record')}.` : order;
      return this.#list(run.rows, note);
    } else if (run instanceof Tail) {
      if (!run.isReady || run.errorPosition !== undefined) {
        return nothing;
      }
      return run.isFiltered
        ? empty('Waiting for a matching record', 'To search the existing records, stop the tail.')
        : this.#waiting();
    }
    return run.isComplete
      ? empty('No record matches', 'Change the text, the filter, the time range or the partition.')
      : nothing;
  }

  #pane() {
    const id = this.param('m');
    const position = parseRecordId(id);
    if (!position) {
      return nothing;
    }
    const { isolation } = readParams(this);
    const link = `${this.topicPath}/messages/${position.partition}/${position.offset}${queryString({ view: this.param('view'), ...readParams(this) })}`;
    return html`<section class="card record record-pane" aria-label="Selected record">
      <div class="card-head">
        <h2>Offset ${position.offset} <span class="muted">in partition ${position.partition}</span></h2>
        <button type="button" class="plain" aria-label="Close the record" @click=${this.#closePane}>${icon('close')}</button>
      </div>
      ${recordDetail(this, this.#record, PANE_HEX_WIDTH)}
      <div class="row record-links">
        <a class="button" href=${link}>Permalink</a>
        ${
          this.may.value?.write && this.#record.value
            ? html`<a class="button" href="${this.topicPath}/produce?like=${id}${isolation && `&isolation=${isolation}`}">Produce like this</a>`
            : nothing
        }
      </div>
    </section>`;
  }

  /** Returns the explanation and the request that read the same records in a shell. */
  #equivalent() {
    const source = this.#source;
    if (this.#run instanceof Search) {
      return ['Run this search:', this.#run.firstPath];
    } else if (this.#run) {
      return ['Print new records as they arrive:', this.#run.path({})];
    }
    const { kind, value } = this.start ?? { kind: 'earliest', value: 0 };
    const isOffset = kind === 'offset' && source.partition !== null;
    const from = kind === 'time' ? { timestamp: value } : { offset: isOffset ? value : 'earliest' };
    const text = kind === 'time' || isOffset ? 'Export the records from this start:' : 'Export all records:';
    return [text, recordsPath(source) + queryString({ ...from, follow: false, isolation: source.isolation })];
  }

  #content() {
    const [explanation, target] = this.#equivalent();
    const invalid = this.#run?.errorPosition !== undefined;
    return html`${toolbar(this, invalid)} ${this.#run?.status()}
      ${heldBackNotice(this, this.#heldBack, withQuery({ ...FIRST_PAGE, isolation: 'read_uncommitted' }))}
      ${this.#columns.length > MAX_COLUMNS ? callout('warn', `The list shows only the first ${MAX_COLUMNS} columns.`) : nothing}
      ${this.param('until') && this.until === undefined ? callout('warn', 'The end in the URL is not an ISO-8601 time, and has no effect.') : nothing}
      <div class="message-panes">
        <div class="stack message-list">${this.#results()}</div>
        ${this.#pane()}
      </div>
      <div class="message-help">
        ${filterHelp()}
        <details>
          <summary>The same with curl</summary>
          <p>${explanation}</p>
          ${command(curl({ method: 'GET', path: target, headers: NDJSON }).replace('curl', 'curl -N'))}
        </details>
      </div>`;
  }

  render() {
    const content = ifPermitted(this, 'read', () => this.#content());
    return this.frame('messages', content, this.may.value?.read ? this.#actions() : nothing);
  }
}
