import { html, nothing } from 'lit';
import { repeat } from 'lit/directives/repeat.js';
import { ApiError, path, request, send } from '../../core/api.js';
import { curl } from '../../core/curl.js';
import { bytes, count, plural, visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { icon } from '../../ui/icons.js';
import { callout, card, command, failure, field, loaded } from '../../ui/parts.js';
import { readOnlyNotice } from '../mirrors/marks.js';
import { TopicPage } from '../topics/topic-page.js';
import { ifPermitted } from './access.js';
import { fromBase64, sizeOf, toBase64 } from './bytes.js';
import { download } from './download.js';
import { DraftError, draftOf, emptyDraft, keyOf, MAX_BODY_BYTES, MAX_COPIES, toRequest } from './draft.js';
import { partitionOf } from './partitioner.js';
import { parseRecordId } from './record.js';
import { readRecord, sourceOf } from './source.js';

/**
 * @typedef {import('./draft.js').Draft} Draft
 * @typedef {{partition: number, offset: number, error_code: number | null, error: string | null}} Result
 */

/** The curl command reads a longer body from a file. */
const MAX_INLINE_BODY = 16 * 1024;
const MAX_LINKS = 10;
const VALUE_ENCODINGS = { json: 'JSON', text: 'Text', base64: 'Base64', file: 'File' };
const KEY_ENCODINGS = { text: 'Text', base64: 'Base64' };
const HEADER_ENCODINGS = { ...KEY_ENCODINGS, null: 'No value' };
/** @type {Record<string, string | undefined>} */
const PLACEHOLDERS = { json: '{"amount":5}', base64: 'aGVsbG8=' };

/** Unlike crypto.randomUUID, this also works on a page that was loaded without TLS. */
function newIdempotencyKey() {
  return crypto.getRandomValues(new BigUint64Array(2)).reduce((text, part) => text + part.toString(36), '');
}

/**
 * Returns an event listener that copies a control's value to a property.
 *
 * @template {string} K
 * @param {Record<K, string>} target
 * @param {K} name
 */
function bind(target, name) {
  return (/** @type {Event} */ event) => (target[name] = /** @type {HTMLInputElement} */ (event.target).value);
}

/**
 * @param {string} label
 * @param {Record<string, string>} encodings
 * @param {import('./draft.js').Field} target
 */
function encodingSelect(label, encodings, target) {
  return html`<select aria-label=${label} @input=${bind(target, 'encoding')}>
    ${Object.entries(encodings).map(([name, text]) => html`<option value=${name} .selected=${name === target.encoding}>${text}</option>`)}
  </select>`;
}

/** The form that produces records. The query parameter `like` fills it in from a record, such as `0:57`. */
export default class ProducePage extends TopicPage {
  /** It changes with the draft and after a success, so only a retry of the same records reuses it. */
  #idempotencyKey = newIdempotencyKey();
  #sending = false;
  /** @type {Result[]} */
  #results = [];
  /** @type {Error | undefined} */
  #error;

  #draft = new Query(
    this,
    async (signal) => {
      const position = parseRecordId(this.param('like'));
      this.#idempotencyKey = newIdempotencyKey();
      return position ? draftOf(await readRecord(sourceOf(this), position, signal)) : emptyDraft();
    },
    { key: () => this.param('like') },
  );

  /** Which of `key` and `value` the topic encodes with a schema. */
  #typedParts = new Query(this, async (signal) => {
    const { headers, body } = await request({ method: 'GET', path: path`/topics/${this.topic}` }, signal);
    await body?.cancel();
    return headers.get('Typed-Parts')?.split(',') ?? [];
  });

  #edited() {
    this.#idempotencyKey = newIdempotencyKey();
    this.#error = this.#error instanceof DraftError ? undefined : this.#error;
    this.requestUpdate();
  }

  /** @param {Draft} draft */
  #call(draft) {
    const { type, query, body } = toRequest(draft, this.#typedParts.value);
    return {
      method: 'POST',
      path: path`/topics/${this.topic}` + query,
      headers: { 'Content-Type': type, 'Idempotency-Key': this.#idempotencyKey, Prefer: 'handling=strict' },
      body,
    };
  }

  /**
   * @param {SubmitEvent} event
   * @param {Draft} draft
   */
  async #submit(event, draft) {
    event.preventDefault();
    if (this.#sending) {
      return;
    }
    this.#sending = true;
    this.#results = [];
    this.#error = undefined;
    this.requestUpdate();
    try {
      this.#results = (await send(this.#call(draft))).offsets;
      if (this.#results.every((result) => !result.error_code)) {
        this.#idempotencyKey = newIdempotencyKey();
      }
    } catch (error) {
      this.#error = /** @type {Error} */ (error);
      if (error instanceof DraftError) {
        /** @type {HTMLElement | null} */ (this.querySelector(`[name="${error.control}"]`))?.focus();
      }
    }
    this.#sending = false;
    this.requestUpdate();
  }

  /**
   * @param {Event} event
   * @param {Draft} draft
   */
  async #chooseFile(event, draft) {
    const file = /** @type {HTMLInputElement} */ (event.target).files?.[0];
    draft.file = null;
    try {
      if (file && file.size > MAX_BODY_BYTES) {
        throw new Error(`It is larger than ${bytes(MAX_BODY_BYTES)}.`);
      }
      draft.file = file ? { name: file.name, base64: toBase64(new Uint8Array(await file.arrayBuffer())) } : null;
      this.#edited();
    } catch (error) {
      this.#error = new DraftError('value', `Cannot read the file. ${/** @type {Error} */ (error).message}`);
      this.requestUpdate();
    }
  }

  /** @param {string} control */
  #isInvalid(control) {
    return this.#error instanceof DraftError && this.#error.control === control;
  }

  /** @param {Draft} draft */
  #keyControls({ key }) {
    return html`<div class="field">
      <span>Key</span>
      <div class="joined">
        <input name="key" class="mono" aria-label="Key" autocomplete="off" spellcheck="false" aria-invalid=${this.#isInvalid('key')}
          placeholder=${key.encoding === 'text' ? 'No key' : 'An empty key'} .value=${key.text} @input=${bind(key, 'text')} />
        ${encodingSelect('Encoding of the key', KEY_ENCODINGS, key)}
      </div>
    </div>`;
  }

  /** @param {Draft} draft */
  #valueControls(draft) {
    const { value, file, tombstone } = draft;
    const choose = (/** @type {string} */ encoding) => {
      value.encoding = encoding;
      this.#edited();
    };
    const editor =
      value.encoding === 'file'
        ? html`<input type="file" name="value" aria-label="File" ?disabled=${tombstone} aria-invalid=${this.#isInvalid('value')}
              @change=${(/** @type {Event} */ event) => this.#chooseFile(event, draft)} />
            ${file ? html`<small>${visible(file.name)}: ${bytes(sizeOf(file.base64))}</small>` : nothing}`
        : html`<textarea name="value" aria-label="Value" rows="6" spellcheck="false" ?disabled=${tombstone}
            aria-invalid=${this.#isInvalid('value')} placeholder=${PLACEHOLDERS[value.encoding] ?? ''} .value=${value.text}
            @input=${bind(value, 'text')}></textarea>`;
    return html`<div class="field">
      <div class="row">
        <span class="grow label">Value</span>
        <div class="segments" role="group" aria-label="Format of the value">
          ${Object.entries(VALUE_ENCODINGS).map(
            ([name, text]) => html`<button type="button" class="small" aria-pressed=${name === value.encoding}
              ?disabled=${tombstone} @click=${() => choose(name)}>${text}</button>`,
          )}
        </div>
      </div>
      ${editor}
      <label class="check">
        <input type="checkbox" .checked=${tombstone} @input=${() => (draft.tombstone = !draft.tombstone)} />
        <span>Tombstone <span class="muted">(no value; deletes the key from a compacted topic)</span></span>
      </label>
    </div>`;
  }

  /** @param {Draft} draft */
  #headerControls({ headers }) {
    const change = async (/** @type {() => unknown} */ edit, /** @type {string} */ focus) => {
      edit();
      this.#edited();
      await this.updateComplete;
      /** @type {HTMLElement | undefined} */ ([...this.querySelectorAll(focus)].at(-1))?.focus();
    };
    const add = () => change(() => headers.push({ name: '', text: '', encoding: 'text' }), '.header-name');
    const row = (/** @type {Draft['headers'][0]} */ header, /** @type {number} */ i) => html`<div class="joined header">
      <input class="mono header-name" aria-label="Name of header ${i + 1}" placeholder="Name" spellcheck="false"
        .value=${header.name} @input=${bind(header, 'name')} />
      <input class="mono" name="header-${i}" aria-label="Value of header ${i + 1}" placeholder="Value" autocomplete="off"
        spellcheck="false" ?disabled=${header.encoding === 'null'} aria-invalid=${this.#isInvalid(`header-${i}`)}
        .value=${header.text} @input=${bind(header, 'text')} />
      ${encodingSelect(`Encoding of header ${i + 1}`, HEADER_ENCODINGS, header)}
      <button type="button" class="plain" aria-label="Remove header ${i + 1}"
        @click=${() => change(() => headers.splice(i, 1), '.add-header')}>${icon('close')}</button>
    </div>`;
    return html`<div class="field header-list" role="group" aria-label="Headers">
      <span>Headers</span>
      ${repeat(headers, (header) => header, row)}
      <div><button type="button" class="small add-header" @click=${add}>${icon('plus')}Add header</button></div>
    </div>`;
  }

  /**
   * @param {Draft} draft
   * @param {number} partitions
   */
  #partitionHint(draft, partitions) {
    if (draft.partition || partitions === 0) {
      return undefined;
    }
    try {
      const key = keyOf(draft);
      if (key !== null && draft.key.encoding === 'text' && this.#typedParts.value?.includes('key')) {
        return 'The encoded key selects one.';
      }
      return key === null
        ? 'The broker chooses one.'
        : `The key maps to partition ${partitionOf(fromBase64(key), partitions)}.`;
    } catch {
      return undefined; // The command's panel reports the invalid key.
    }
  }

  /** @param {Draft} draft */
  #options(draft) {
    const partitions = this.description.value?.partitions_count ?? 0;
    return html`<div class="fields">
      ${field(
        'Partition',
        html`<select aria-label="Partition" @input=${bind(draft, 'partition')}>
          <option value="" .selected=${draft.partition === ''}>Automatic</option>
          ${Array.from({ length: partitions }, (_, i) => html`<option .selected=${draft.partition === String(i)}>${i}</option>`)}
        </select>`,
        this.#partitionHint(draft, partitions),
      )}
      ${field(
        'Timestamp',
        html`<input placeholder="Time of arrival" .value=${draft.timestamp} @input=${bind(draft, 'timestamp')} />`,
        'ISO-8601 or milliseconds.',
      )}
      ${field(
        'Copies',
        html`<input type="number" name="copies" required min="1" max=${MAX_COPIES} aria-invalid=${this.#isInvalid('copies')}
          .value=${draft.copies} @input=${bind(draft, 'copies')} />`,
      )}
    </div>`;
  }

  #outcome() {
    const written = this.#results.filter((result) => !result.error_code);
    const failed = this.#results.filter((result) => result.error_code);
    const link = (/** @type {Result} */ { partition, offset }) => {
      const text = `Offset ${offset} in partition ${partition}`;
      return html`<li>${this.may.value?.read ? html`<a href="${this.topicPath}/messages/${partition}/${offset}">${text}</a>` : text}</li>`;
    };
    const success = html`Produced ${plural(written.length, 'record')}.
      <ul class="produced">
        ${written.slice(0, MAX_LINKS).map(link)}
        ${written.length > MAX_LINKS ? html`<li>and ${count(written.length - MAX_LINKS)} more</li>` : nothing}
      </ul>`;
    // If no record was written, the response has the status of the failure, but its message is in the results.
    const cause = this.#error instanceof ApiError ? this.#error.body.offsets?.[0] : undefined;
    const error = cause?.error ? new ApiError(0, cause.error, cause) : this.#error;
    const inDoubt = failed.length > 0 || (error instanceof ApiError && error.unknown);
    const advice =
      'Records may have been written. If you produce again without changing the form, no record is written twice.';
    return html`<div role="status">${written.length > 0 ? callout('ok', success) : nothing}</div>
      ${failed.length > 0 ? failure(new Error(`${plural(failed.length, 'record')} failed. ${failed[0].error}`)) : nothing}
      ${error ? failure(error) : nothing} ${inDoubt ? callout('warn', advice) : nothing}`;
  }

  /** @param {Draft} draft */
  #command(draft) {
    try {
      const call = this.#call(draft);
      const inline = call.body.length <= MAX_INLINE_BODY;
      const save = () => download('request.json', [call.body]);
      return html`${command(curl(inline ? call : { ...call, body: new File([], 'request.json') }))}
      ${inline ? nothing : html`<div><button type="button" @click=${save}>Download request.json</button></div>`}
      <p class="muted">With the same <code>Idempotency-Key</code>, a repeated request writes nothing. Change this header
        to produce the records again.</p>`;
    } catch (error) {
      return html`<p class="muted">${/** @type {Error} */ (error).message}</p>`;
    }
  }

  /** @param {Draft} draft */
  #form(draft) {
    const like = parseRecordId(this.param('like'));
    // The first click of a double click may have finished before the second one.
    const ignoreRepeat = (/** @type {MouseEvent} */ event) => event.detail > 1 && event.preventDefault();
    return html`<div class="message-columns">
      <form class="card produce" aria-label="Produce" @input=${this.#edited}
        @submit=${(/** @type {SubmitEvent} */ event) => this.#submit(event, draft)}>
        <h2>${like ? `Produce a record like offset ${like.offset} in partition ${like.partition}` : 'Produce a record'}</h2>
        ${readOnlyNotice(this.mirrorMark)}
        ${this.#keyControls(draft)} ${this.#valueControls(draft)} ${this.#headerControls(draft)} ${this.#options(draft)}
        <div class="row">
          <button class="primary" ?disabled=${this.mirrorMark !== undefined} aria-disabled=${this.#sending} @click=${ignoreRepeat}>Produce</button>
        </div>
        ${this.#outcome()}
      </form>
      ${card('The same with curl', this.#command(draft))}
    </div>`;
  }

  render() {
    const known = () => loaded(this.#typedParts, () => loaded(this.#draft, (draft) => this.#form(draft)));
    return this.frame('produce', ifPermitted(this, 'write', known));
  }
}
