// Records as the API returns them with format=binary and decode=true, and the bounded form in which lists keep them.
import { decodeUtf8, fromBase64, sizeOf, toBase64 } from './bytes.js';
import { isEmbeddable } from './json.js';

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
 * @property {string} [key_decode_error]
 * @property {string} [value_decode_error]
 */

/**
 * A record in a list. If `abridged` is true, it has only the start of its key and value, and no headers.
 *
 * @typedef {BinaryRecord & {size: number, headerCount: number, abridged: boolean}} Row
 */

const MAX_ROW_BYTES = 4096;
const ABRIDGED_BYTES = 512;

/**
 * Returns a row of at most a few KiB, however large the record is.
 *
 * @param {BinaryRecord} record
 * @returns {Row}
 */
export function toRow(record) {
  const headers = record.headers ?? [];
  const size = sizeOf(record.value);
  const fields = size + sizeOf(record.key) + sizeOf(record.key_decoded) + sizeOf(record.value_decoded);
  const total = headers.reduce((sum, one) => sum + 8 + one.key.length + sizeOf(one.value), fields);
  const row = { ...record, size, headerCount: headers.length, abridged: total > MAX_ROW_BYTES };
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
 */
export function toLine({ topic, partition, offset, timestamp, key, value, headers }) {
  const rest = JSON.stringify({ partition, offset, timestamp, headers }).slice(1);
  return `{"topic":${JSON.stringify(topic)},${member('key', key)},${member('value', value)},${rest}\n`;
}
