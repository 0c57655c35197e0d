// One record in full, as the detail pane of the list and the page of a message show it.
import { html, nothing } from 'lit';
import { ApiError } from '../../core/api.js';
import { bytes, count, localTime, visible } from '../../core/format.js';
import { callout, copyButton, empty, facts, loaded } from '../../ui/parts.js';
import { decodeUtf8, fromBase64, hexDump, sizeOf, toBase64 } from './bytes.js';
import { highlight, inspect } from './content.js';
import { download } from './download.js';
import { indent, join } from './json.js';

/**
 * @typedef {import('./record.js').BinaryRecord} BinaryRecord
 * @typedef {import('../../ui/page.js').Page} Page
 * @typedef {ReturnType<typeof inspect>} Content
 */

const PREVIEW_BYTES = 4096;
/** Anything larger is available only as a download. */
const MAX_TEXT_BYTES = 1024 * 1024;
/** The limit for highlighting and hex dumps, which multiply the size of the content. */
const MAX_RICH_BYTES = 64 * 1024;
const MAX_FIELD_BYTES = 512;
const MAX_HEADERS = 100;
const VIEWS = { json: 'JSON', text: 'Text', hex: 'Hex', base64: 'Base64' };

/** @type {Record<number, string | undefined>} */
const MISSING = {
  40412: 'This offset has no readable record',
  41001: 'Retention or a deletion has removed this record',
  41601: 'This offset has no readable record yet',
};

/** A tail renders its page several times a second. @type {WeakMap<BinaryRecord, {key: string, template: unknown}>} */
const rendered = new WeakMap();

/**
 * Renders a key or a header's value, which are usually short.
 *
 * @param {string | null} base64
 * @param {string} what its name for screen readers
 */
function shortField(base64, what) {
  if (!base64) {
    return html`<span class="absent">${base64 === null ? 'none' : 'empty'}</span>`;
  }
  const { bytes: start, text, truncated } = inspect(base64, MAX_FIELD_BYTES);
  const save = () => download('field.bin', [fromBase64(base64)]);
  return html`<span class="copyable">
    <span class="mono">${text === null ? html`<span class="encoding">base64</span> ${toBase64(start)}` : visible(text)}${truncated ? '…' : ''}</span>
    ${
      truncated
        ? html`<button type="button" class="small" aria-label="Download ${what}" @click=${save}>Download</button>`
        : copyButton(text ?? base64, what)
    }
  </span>`;
}

/** @param {NonNullable<BinaryRecord['headers']>} headers */
function headerList(headers) {
  const name = (/** @type {string} */ key) =>
    visible(key.length > MAX_FIELD_BYTES ? `${key.slice(0, MAX_FIELD_BYTES)}…` : key);
  return html`<div>
    <h3>Headers</h3>
    ${
      headers.length === 0
        ? html`<p class="absent">none</p>`
        : html`<dl class="facts record-headers">
            ${headers
              .slice(0, MAX_HEADERS)
              .map(
                (one, i) =>
                  html`<dt class="mono">${name(one.key)}</dt><dd>${shortField(one.value, `header ${i + 1}`)}</dd>`,
              )}
          </dl>`
    }
    ${headers.length > MAX_HEADERS ? html`<p class="muted">Showing ${MAX_HEADERS} of ${count(headers.length)} headers.</p>` : nothing}
  </div>`;
}

/**
 * @param {Content} content
 * @param {string} view
 * @param {number} hexWidth
 */
function formatted({ bytes: data, tokens, truncated }, view, hexWidth) {
  if (view === 'json' && tokens) {
    return data.length > MAX_RICH_BYTES ? visible(join(indent(tokens))) : highlight(indent(tokens));
  } else if (view === 'text') {
    return visible(new TextDecoder('utf-8', { ignoreBOM: true }).decode(data, { stream: truncated }));
  }
  return view === 'hex' ? hexDump(data, hexWidth) : toBase64(data);
}

/**
 * @param {Page} page
 * @param {string} stored in base64
 * @param {string | undefined} decoded the JSON of a value that has a schema, in base64
 * @param {number} hexWidth
 */
function valueSection(page, stored, decoded, hexWidth) {
  const wanted = page.param('view');
  const showsStored = ['text', 'hex', 'base64'].includes(wanted);
  const value = decoded === undefined || showsStored ? stored : decoded;
  const size = sizeOf(value);
  const start = inspect(value, PREVIEW_BYTES);
  const isHex = wanted === 'hex' || (start.text === null && wanted !== 'text' && wanted !== 'base64');
  const fits = size <= (isHex ? MAX_RICH_BYTES : MAX_TEXT_BYTES);
  const content = start.truncated && fits && page.param('all') ? inspect(value, Infinity) : start;
  const detected = content.tokens ? 'json' : isHex ? 'hex' : 'text';
  const view = showsStored ? wanted : detected;
  const text = decodeUtf8(content.bytes, content.truncated);
  return html`<div class="value">
    <div class="row">
      <h3 class="grow">Value <span class="size">${bytes(sizeOf(stored))}</span></h3>
      <div class="segments" role="group" aria-label="Format of the value">
        ${Object.entries(VIEWS).map(
          ([name, label]) => html`<button type="button" class="small" aria-pressed=${name === view}
            ?disabled=${name === 'json' && !content.tokens && decoded === undefined} @click=${() => page.setParams({ view: name }, true)}>${label}</button>`,
        )}
      </div>
    </div>
    <div class="content">
      <pre class=${view} tabindex="0" role="group" aria-label="Value">${formatted(content, view, hexWidth)}</pre>
      ${content.truncated ? nothing : copyButton(view === 'base64' || text === null ? value : text, 'value')}
    </div>
    ${view === 'text' && text === null ? callout('warn', 'The value is not valid UTF-8. Invalid bytes are shown as \ufffd.') : nothing}
    <div class="row">
      <span class="grow muted">${content.truncated ? `Showing the first ${bytes(PREVIEW_BYTES)}.` : ''}</span>
      ${
        content.truncated && fits
          ? html`<button type="button" class="small" @click=${() => page.setParams({ all: 1 }, true)}>Show all</button>`
          : nothing
      }
      ${
        decoded === undefined
          ? nothing
          : html`<button type="button" class="small" @click=${() => download('value.json', [fromBase64(decoded)])}>Download JSON</button>`
      }
      <button type="button" class="small" @click=${() => download('value.bin', [fromBase64(stored)])}>Download value</button>
    </div>
  </div>`;
}

/**
 * @param {BinaryRecord} record
 * @returns {[string, unknown][]}
 */
function schemaFact(record) {
  const links = [
    ['Key', record.key_schema_id, record.key_message],
    ['Value', record.value_schema_id, record.value_message],
  ]
    .filter(([, id]) => id !== undefined)
    .map(([part, id, name]) => html`<div><a href="schemas/${id}">${part}: id ${id}</a>${name && `, ${name}`}</div>`);
  return links.length > 0 ? [['Schema', links]] : [];
}

/**
 * @param {string} what
 * @param {string | undefined} error
 */
function decodeError(what, error) {
  return error ? callout('warn', `The ${what} is shown as it is stored. ${visible(error)}`) : nothing;
}

/**
 * @param {Page} page
 * @param {BinaryRecord} record
 * @param {number} hexWidth
 */
function describe(page, record, hexWidth) {
  const { text, offset } = localTime(record.timestamp);
  const time = html`<span class="copyable">
    <span><time title=${record.timestamp}>${text}</time> <span class="muted">${offset}</span></span>
    ${copyButton(String(record.timestamp), 'timestamp')}
  </span>`;
  const absent = record.value === null ? 'This record is a tombstone: it has no value.' : 'The value is empty.';
  return html`${facts([
    ['Time', record.timestamp < 0 ? '–' : time],
    ['Key', shortField(record.key_decoded ?? record.key, 'key')],
    ...schemaFact(record),
  ])}
  ${decodeError('key', record.key_decode_error)} ${decodeError('value', record.value_decode_error)}
  ${record.value || record.value_decoded ? valueSection(page, record.value ?? '', record.value_decoded, hexWidth) : html`<div><h3>Value</h3><p class="absent">${absent}</p></div>`}
  ${headerList(record.headers ?? [])}`;
}

/**
 * Renders a record, or the reason why it is not available. The query parameter `view` selects the format of the value,
 * and `all` shows more than its start.
 *
 * @param {Page} page
 * @param {import('../../core/query.js').Query<BinaryRecord | null>} query
 * @param {number} hexWidth the bytes per line of a hex dump
 */
export function recordDetail(page, query, hexWidth) {
  const { error } = query;
  const missing = error instanceof ApiError ? MISSING[error.code ?? 0] : undefined;
  if (missing) {
    return empty(missing, error?.message);
  }
  return loaded(query, (record) => {
    if (!record) {
      return nothing;
    }
    const key = `${page.param('view')} ${page.param('all')}`;
    if (rendered.get(record)?.key !== key) {
      rendered.set(record, { key, template: describe(page, record, hexWidth) });
    }
    return rendered.get(record)?.template;
  });
}
