// Records as the API returns them with format=binary and decode=true, and the bounded form in which lists keep them.
import { decodeUtf8, fromBase64, sizeOf, textToBase64, toBase64 } from './bytes.js';
import { decode } from './decoders.js';
import { fieldOf } from './fields.js';
import { isEmbeddable, tokenize } from './json.js';
import { findMatch } from './match.js';

/**
 * @typedef {object} BinaryRecord
 * @property {string} topic
 * @property {number} partition
 * @property {number} offset
 * @property {number} timestamp
 * @property {string | null} key in base64
 * @property {string | null} value in base64; null for a tombstone
 * @property {{key: string, value: string | null}[]} [headers] with values in base64
 * @property {string} [key_decoded] the JSON of a key that has a schema, in base64
 * @property {string} [value_decoded]
 * @property {number} [key_schema_id]
 * @property {number} [value_schema_id]
 * @property {string} [key_message]
 * @property {string} [value_message]
 * @property {string} [key_decode_error]
 * @property {string} [value_decode_error]
 */

/**
 * A record in a list. If `abridged` is true, it has only the start of its key and value, and no headers.
 *
 * @typedef {BinaryRecord & {size: number, headerCount: number, abridged: boolean} & Extracts} Row
 */

/**
 * @typedef {object} Extracts
 * @property {(string | null)[]} fields the start of each column's JSON, in base64
 * @property {import('./match.js').Match} [match]
 */

/**
 * How a list shows its records.
 *
 * @typedef {object} Layout
 * @property {string} [keyAs] the name of a decoder
 * @property {string} [valueAs]
 * @property {string[]} [columns] the paths of fields of the value
 * @property {string} [text] the text that a search or tail looks for
 */

const MAX_ROW_BYTES = 4096;
const MAX_PARSED_BYTES = 256 * 1024;
const ABRIDGED_BYTES = 512;

/**
 * @param {BinaryRecord} record
 * @param {string[]} columns
 */
function fieldsOf(record, columns) {
  if (sizeOf(record.value_decoded ?? record.value) > MAX_PARSED_BYTES) {
    return columns.map(() => textToBase64('(value too large)'));
  }
  const json = columns.length > 0 && decodeUtf8(fromBase64(record.value_decoded ?? record.value ?? ''));
  const { tokens } = tokenize(json || '');
  return columns.map((path) => {
    const field = tokens && fieldOf(tokens, path);
    return field ? textToBase64(field.slice(0, ABRIDGED_BYTES)) : null;
  });
}

/**
 * Returns a row of at most a few KiB, however large the record is.
 *
 * @param {BinaryRecord} received
 * @param {Layout} layout
 * @returns {Row}
 */
export function toRow(received, layout = {}) {
  const record = decode(received, layout);
  const extracts = {
    fields: fieldsOf(record, layout.columns ?? []),
    match: layout.text ? (findMatch(record, layout.text) ?? findMatch(received, layout.text)) : undefined,
  };
  const headers = record.headers ?? [];
  const size = sizeOf(record.value);
  const fields = size + sizeOf(record.key) + sizeOf(record.key_decoded) + sizeOf(record.value_decoded);
  const total = headers.reduce((sum, one) => sum + 8 + one.key.length + sizeOf(one.value), fields);
  const row = { ...record, ...extracts, size, headerCount: headers.length, abridged: total > MAX_ROW_BYTES };
  // A slice of a string would keep the whole string in memory.
  const start = (/** @type {string | null} */ base64) => base64 && toBase64(fromBase64(base64, ABRIDGED_BYTES));
  if (!row.abridged) {
    return row;
  }
  for (const name of /** @type {const} */ (['key_decoded', 'value_decoded'])) {
    if (row[name]) {
      row[name] = start(row[name]) ?? undefined;
    }
  }
  return { ...row, key: start(record.key), value: start(record.value), headers: [] };
}

/**
 * Returns a record's position as it appears in the query parameters `m` and `like`.
 *
 * @param {{partition: number, offset: number}} record
 */
export function recordId({ partition, offset }) {
  return `${partition}:${offset}`;
}

/** @param {string} id */
export function parseRecordId(id) {
  const parts = /^(\d{1,9}):(\d{1,15})$/.exec(id);
  return parts ? { partition: Number(parts[1]), offset: Number(parts[2]) } : null;
}

/**
 * @param {'key' | 'value'} name
 * @param {string | null} base64
 */
function member(name, base64) {
  if (base64 === null) {
    return `"${name}":null`;
  }
  const text = decodeUtf8(fromBase64(base64));
  return text !== null && isEmbeddable(text)
    ? `"${name}":${text}`
    : `"${name}":${JSON.stringify(text ?? base64)},"${name}_encoding":"${text === null ? 'base64' : 'text'}"`;
}

/**
 * Returns a line of NDJSON in the API's auto format. JSON with white space becomes text, so that its bytes are kept.
 *
 * @param {BinaryRecord} record
 * @param {boolean} textKeys whether the topic's keys are text
 */
export function toLine({ topic, partition, offset, timestamp, key, value, headers }, textKeys = false) {
  const text = textKeys && key !== null ? decodeUtf8(fromBase64(key)) : null;
  const keyMember = text === null ? member('key', key) : `"key":${JSON.stringify(text)}`;
  const declared = headers?.map((header) =>
    header.value && decodeUtf8(fromBase64(header.value)) === null ? { ...header, value_encoding: 'base64' } : header,
  );
  const rest = JSON.stringify({ partition, offset, timestamp, headers: declared }).slice(1);
  return `{"topic":${JSON.stringify(topic)},${keyMember},${member('value', value)},${rest}\n`;
}
