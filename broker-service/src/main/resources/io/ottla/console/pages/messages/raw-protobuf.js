// Converts Protobuf without a schema to JSON whose names are field numbers, like `protoc --decode_raw`.
import { ByteReader } from './byte-reader.js';
import { hex, readableText, toBase64 } from './bytes.js';

const MAX_DEPTH = 16;

/**
 * The wire format does not distinguish strings, messages and bytes, so this function guesses.
 *
 * @param {Uint8Array} bytes
 * @param {number} depth
 * @returns {string}
 */
function delimited(bytes, depth) {
  const text = readableText(bytes);
  // A message that starts with a string in field 1 starts with a line feed.
  if (depth < MAX_DEPTH && (text === null || text.startsWith('\n'))) {
    try {
      return readProtobuf(new ByteReader(bytes), depth + 1);
    } catch {
      // The field is not a message.
    }
  }
  return JSON.stringify(text ?? { base64: toBase64(bytes) });
}

/**
 * @param {ByteReader} reader
 * @param {number} wireType
 * @param {number} depth
 */
function fieldValue(reader, wireType, depth) {
  if (wireType === 0) {
    return String(BigInt.asIntN(64, reader.varint()));
  } else if (wireType === 2) {
    return delimited(reader.take(reader.varint()), depth);
  } else if (wireType === 1 || wireType === 5) {
    return `"0x${hex(reader.take(wireType === 1 ? 8 : 4).toReversed()).replaceAll(' ', '')}"`;
  }
  throw new Error(`The wire type ${wireType} is not supported.`);
}

/**
 * Reads fields up to the end of the data. Throws an Error if they are malformed.
 *
 * @param {ByteReader} reader
 * @returns {string} JSON
 */
export function readProtobuf(reader, depth = 0) {
  /** @type {Map<bigint, string[]>} */
  const fields = new Map();
  while (reader.remaining > 0) {
    const tag = reader.varint();
    if (tag < 8n || tag >= 2n ** 32n) {
      throw new Error('A field number is out of range.');
    }
    const values = fields.get(tag >> 3n) ?? [];
    values.push(fieldValue(reader, Number(tag & 7n), depth));
    fields.set(tag >> 3n, values);
  }
  return `{${[...fields].map(([number, all]) => `"${number}":${all.length > 1 ? `[${all.join()}]` : all[0]}`).join()}}`;
}
