// The state of the produce form, and its conversion from a record and to a request body. Both keep every byte.
import { fromBase64, readableText, sizeOf, toBase64 } from './bytes.js';
import { isEmbeddable, tokenize } from './json.js';

/**
 * A key or a header's value. The encoding `null` ignores the text, and so does an empty key in the encoding `text`.
 *
 * @typedef {{text: string, encoding: string}} Field the encoding is `text`, `base64` or `null`
 */

/**
 * @typedef {object} Draft
 * @property {Field} key
 * @property {Field} value the encoding is `json`, `text`, `base64` or `file`
 * @property {{name: string, base64: string} | null} file
 * @property {boolean} tombstone
 * @property {(Field & {name: string})[]} headers
 * @property {string} partition empty to let the broker choose
 * @property {string} timestamp empty for the time of arrival
 * @property {string} copies
 */

export const MAX_COPIES = 1000;
/** A larger value is not put into the text area. */
const MAX_EDITABLE_BYTES = 64 * 1024;
/** Protects the tab's memory. The broker's limit is a setting, and lower by default. */
export const MAX_BODY_BYTES = 64 * 1024 * 1024;

/** Invalid input in the form. */
export class DraftError extends Error {
  /**
   * @param {string} control the name of the control
   * @param {string} message
   */
  constructor(control, message) {
    super(message);
    this.control = control;
  }
}

/** @returns {Draft} */
export function emptyDraft() {
  return {
    key: { text: '', encoding: 'text' },
    value: { text: '', encoding: 'json' },
    file: null,
    tombstone: false,
    headers: [],
    partition: '',
    timestamp: '',
    copies: '1',
  };
}

/**
 * @param {string} base64
 * @param {RegExp} lost the characters that the control would remove or change
 * @returns {Field}
 */
function toField(base64, lost) {
  const text = readableText(fromBase64(base64));
  return text === null || lost.test(text) ? { text: base64, encoding: 'base64' } : { text, encoding: 'text' };
}

/**
 * Returns a draft with the key, the value and the headers of a record.
 *
 * @param {import('./record.js').BinaryRecord} record
 */
export function draftOf({ key, value, headers = [] }) {
  const draft = emptyDraft();
  draft.key = key === null ? draft.key : toField(key, /[\r\n]|^$/);
  draft.tombstone = value === null;
  if (value !== null && sizeOf(value) > MAX_EDITABLE_BYTES) {
    draft.value.encoding = 'file';
    draft.file = { name: 'The value of the original record', base64: value };
  } else if (value !== null) {
    draft.value = toField(value, /\r/);
    draft.value.encoding =
      draft.value.encoding === 'text' && tokenize(draft.value.text).tokens ? 'json' : draft.value.encoding;
  }
  draft.headers = headers.map((header) => ({
    name: header.key,
    ...(header.value === null ? { text: '', encoding: 'null' } : toField(header.value, /[\r\n]/)),
  }));
  return draft;
}

/**
 * @param {Field} field
 * @param {string} control
 * @param {string} what its name in an error message
 */
function base64Of({ text, encoding }, control, what) {
  if (encoding !== 'base64') {
    return toBase64(new TextEncoder().encode(text));
  }
  try {
    return btoa(atob(text));
  } catch {
    throw new DraftError(control, `${what} is not valid base64.`);
  }
}

/**
 * @param {Draft} draft
 * @returns {string | null} the key in base64, or null if the record has none
 */
export function keyOf({ key }) {
  return key.encoding === 'text' && key.text === '' ? null : base64Of(key, 'key', 'The key');
}

/** @param {string} text */
function requireJson(text) {
  const { errorAt } = tokenize(text);
  if (errorAt !== undefined) {
    const lines = text.slice(0, errorAt).split('\n');
    const where = `line ${lines.length}, column ${lines[lines.length - 1].length + 1}`;
    throw new DraftError('value', text.trim() ? `The value is not valid JSON at ${where}.` : 'Enter a JSON value.');
  }
}

/**
 * Returns the most readable format that keeps the bytes of the key and the value, and both as JSON texts.
 *
 * @param {Draft} draft
 * @returns {{format: 'json' | 'text' | 'binary', key: string | null, value: string}}
 */
function encode(draft) {
  const { key, value, file, tombstone } = draft;
  const encoding = tombstone ? 'null' : value.encoding;
  const keyBytes = keyOf(draft);
  if (encoding === 'json') {
    requireJson(value.text);
  } else if (encoding === 'file' && !file) {
    throw new DraftError('value', 'Choose a file.');
  }
  if (key.encoding === 'base64' || encoding === 'base64' || encoding === 'file') {
    const bytes = tombstone ? null : encoding === 'file' ? file?.base64 : base64Of(value, 'value', 'The value');
    return { format: 'binary', key: keyBytes === null ? null : `"${keyBytes}"`, value: JSON.stringify(bytes) };
  }
  const embedded = encoding === 'json' && isEmbeddable(value.text);
  return {
    format: embedded ? 'json' : 'text',
    key: keyBytes === null ? null : JSON.stringify(key.text),
    value: embedded ? value.text : JSON.stringify(tombstone ? null : value.text),
  };
}

/** @param {Draft['headers']} headers */
function encodeHeaders(headers) {
  return headers.flatMap((header, i) => {
    if (header.encoding === 'text') {
      const isBlank = header.name === '' && header.text === '';
      return isBlank ? [] : { key: header.name, value: header.text, value_encoding: 'text' };
    }
    const value = header.encoding === 'null' ? null : base64Of(header, `header-${i}`, `The value of header ${i + 1}`);
    return /** @type {object} */ ({ key: header.name, value, value_encoding: 'base64' });
  });
}

/**
 * Returns the query that marks the JSON in a text or binary body, which a typed topic would otherwise only validate.
 *
 * @param {Draft} draft
 * @param {string} format
 * @param {string[]} typed
 */
function encodeQuery({ key, value }, format, typed) {
  const parts = typed.filter((part) =>
    part === 'key' ? format === 'binary' && key.encoding === 'text' : value.encoding === 'json',
  );
  return parts.length > 0 ? `?encode=${parts.join(',')}` : '';
}

/**
 * Returns the body of a request to POST /topics/{topic}, its media type and its query. Throws a DraftError.
 *
 * @param {Draft} draft
 * @param {string[]} typed which of `key` and `value` the topic encodes with a schema
 */
export function toRequest(draft, typed = []) {
  const { format, key, value } = encode(draft);
  const headers = encodeHeaders(draft.headers);
  const copies = Number(draft.copies);
  if (!Number.isInteger(copies) || copies < 1 || copies > MAX_COPIES) {
    throw new DraftError('copies', `The number of copies must be from 1 to ${MAX_COPIES}.`);
  }
  const timestamp = draft.timestamp.trim();
  const members = [
    key !== null && `"key":${key}`,
    `"value":${value}`,
    headers.length > 0 && `"headers":${JSON.stringify(headers)}`,
    draft.partition && `"partition":${draft.partition}`,
    timestamp && `"timestamp":${JSON.stringify(/^\d{1,15}$/.test(timestamp) ? Number(timestamp) : timestamp)}`,
  ];
  const record = `{${members.filter(Boolean).join(',')}}`;
  if (record.length * copies > MAX_BODY_BYTES) {
    throw new DraftError(copies > 1 ? 'copies' : 'value', 'The request is larger than 64 MiB.');
  }
  return {
    type: format === 'json' ? 'application/json' : `application/vnd.kafka.${format}.v2+json`,
    query: format !== 'json' ? encodeQuery(draft, format, typed) : key === null ? '' : '?text_keys=true',
    body: `{"records":[${Array(copies).fill(record).join(',')}]}`,
  };
}
