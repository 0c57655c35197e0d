// Renders keys, values and headers. Their content is untrusted, and only ever becomes text nodes.
import { html } from 'lit';
import { visible } from '../../core/format.js';
import { decodeUtf8, fromBase64, hex, readableText, sizeOf } from './bytes.js';
import { tokenize } from './json.js';

/** @typedef {import('./record.js').BinaryRecord} BinaryRecord */

const LINE_BYTES = 200;
const LINE_HEX_BYTES = 48;

/**
 * Decodes the start of a key or value. `text` is null for binary data, and `tokens` is undefined unless it is JSON.
 *
 * @param {string} base64
 * @param {number} limit in bytes
 */
export function inspect(base64, limit) {
  const bytes = fromBase64(base64, limit);
  const truncated = bytes.length < sizeOf(base64);
  const text = readableText(bytes, truncated);
  // The start of a long scalar is no evidence of JSON.
  const mayBeJson = text !== null && (!truncated || /^\s*[[{]/.test(text));
  return { bytes, truncated, text, tokens: mayBeJson ? tokenize(text, truncated).tokens : undefined };
}

/**
 * Renders JSON tokens with syntax highlighting. Only values get an element, which keeps the document small.
 *
 * @param {import('./json.js').Token[]} tokens
 */
export function highlight(tokens) {
  const parts = [];
  let plain = '';
  for (const { kind, text } of tokens) {
    if (kind === 'string' || kind === 'number' || kind === 'literal') {
      parts.push(html`${visible(plain)}<span class="json-${kind}">${visible(text)}</span>`);
      plain = '';
    } else {
      plain += text;
    }
  }
  return html`${parts}${visible(plain)}`;
}

/**
 * Renders the start of a key or value on one line.
 *
 * @param {string | null | undefined} base64
 * @param {string} absent the word for null
 */
export function oneLine(base64, absent) {
  if (!base64) {
    return html`<span class="absent">${base64 === '' ? 'empty' : absent}</span>`;
  }
  const { bytes, truncated, text, tokens } = inspect(base64, LINE_BYTES);
  if (text === null) {
    const more = bytes.length > LINE_HEX_BYTES ? '…' : '';
    return html`<span class="preview"><span class="encoding">hex</span> ${hex(bytes.subarray(0, LINE_HEX_BYTES))}${more}</span>`;
  }
  const content = tokens ? highlight(tokens) : visible(text).replaceAll('\n', '␊');
  return html`<span class="preview ${tokens ? 'json' : ''}">${content}${truncated ? '…' : ''}</span>`;
}

/**
 * Renders the start of a record's value on one line.
 *
 * @param {Pick<BinaryRecord, 'value' | 'value_decoded'>} record
 */
export function preview(record) {
  return oneLine(record.value_decoded ?? record.value, 'tombstone');
}

/**
 * Returns the last value of a header as text, with marks for control characters, or in hexadecimal if it is not UTF-8.
 * Returns an empty string if the record has no such header.
 *
 * @param {Pick<BinaryRecord, 'headers'>} record
 * @param {string} name
 */
export function headerText(record, name) {
  const bytes = fromBase64(record.headers?.findLast((header) => header.key === name)?.value ?? '');
  return visible(decodeUtf8(bytes) ?? hex(bytes));
}
