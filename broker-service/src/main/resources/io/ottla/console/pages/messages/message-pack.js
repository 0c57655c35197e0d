// Converts MessagePack directly to JSON text, so that 64-bit integers stay exact and a map keeps all its entries.
import { decodeUtf8, toBase64 } from './bytes.js';

/** @typedef {import('./byte-reader.js').ByteReader} ByteReader */

const MAX_DEPTH = 100;
/** @type {Record<number, string | undefined>} */
const LITERALS = { 0xc0: 'null', 0xc2: 'false', 0xc3: 'true' };

/** @param {Uint8Array} bytes */
const binary = (bytes) => `{"base64":"${toBase64(bytes)}"}`;

/** @param {Uint8Array} bytes */
function string(bytes) {
  const text = decodeUtf8(bytes);
  return text === null ? binary(bytes) : JSON.stringify(text);
}

/**
 * @param {ByteReader} reader
 * @param {number} length
 */
function extension(reader, length) {
  return `{"extension":${reader.signed(1)},"base64":"${toBase64(reader.take(length))}"}`;
}

/**
 * @param {ByteReader} reader
 * @param {number} size
 * @param {boolean} isMap
 * @param {number} depth
 * @returns {string}
 */
function container(reader, size, isMap, depth) {
  if (depth >= MAX_DEPTH) {
    throw new Error('The data is nested too deeply, or the key of a map is an array or a map.');
  }
  const entries = [];
  while (entries.length < size) {
    // Containers as keys would double their escapes at each level.
    const key = isMap ? readMessagePack(reader, MAX_DEPTH) : '';
    const name = key && `${key.startsWith('"') ? key : JSON.stringify(key)}:`;
    entries.push(name + readMessagePack(reader, depth + 1));
  }
  return isMap ? `{${entries.join()}}` : `[${entries.join()}]`;
}

/**
 * Reads one value. Throws an Error if it is malformed.
 *
 * @param {ByteReader} reader
 * @returns {string} JSON
 */
export function readMessagePack(reader, depth = 0) {
  const [type] = reader.take(1);
  /** In each family of types, the width doubles from the type whose width is one byte. */
  const width = (/** @type {number} */ narrowest) => 2 ** (type - narrowest);
  const size = (/** @type {number} */ narrowest) => Number(reader.unsigned(width(narrowest)));
  if (type < 0x80 || type >= 0xe0) {
    return String((type << 24) >> 24);
  } else if (type < 0xa0) {
    return container(reader, type & 0x0f, type < 0x90, depth);
  } else if (type < 0xc0) {
    return string(reader.take(type & 0x1f));
  } else if (type < 0xc4) {
    const literal = LITERALS[type];
    if (literal === undefined) {
      throw new Error('The type 0xc1 does not exist.');
    }
    return literal;
  } else if (type < 0xc7) {
    return binary(reader.take(size(0xc4)));
  } else if (type < 0xca) {
    return extension(reader, size(0xc7));
  } else if (type < 0xcc) {
    return reader.float(4 * width(0xca));
  } else if (type < 0xd4) {
    return String(type < 0xd0 ? reader.unsigned(width(0xcc)) : reader.signed(width(0xd0)));
  } else if (type < 0xd9) {
    return extension(reader, width(0xd4));
  } else if (type < 0xdc) {
    return string(reader.take(size(0xd9)));
  }
  return container(reader, Number(reader.unsigned(type % 2 === 0 ? 2 : 4)), type >= 0xde, depth);
}
