// The decoders that need no schema. Each converts a key or value to JSON text, or throws an Error.
import { ByteReader } from './byte-reader.js';
import { fromBase64, hex, readableText, sizeOf, textToBase64, toBase64 } from './bytes.js';
import { tokenize } from './json.js';
import { readMessagePack } from './message-pack.js';
import { readProtobuf } from './raw-protobuf.js';

/** @typedef {import('./record.js').BinaryRecord} BinaryRecord */

const MAX_BYTES = 256 * 1024;

/**
 * @param {ByteReader} reader
 * @param {number[]} sizes
 */
function sizeAmong({ remaining }, ...sizes) {
  if (!sizes.includes(remaining)) {
    throw new Error(`The size in bytes is ${remaining}, but must be ${sizes.join(' or ')}.`);
  }
  return remaining;
}

/** @param {ByteReader} reader */
function uuid(reader) {
  const digits = hex(reader.take(sizeAmong(reader, 16))).replaceAll(' ', '');
  return digits.replace(/(.{8})(.{4})(.{4})(.{4})(.{12})/, '"$1-$2-$3-$4-$5"');
}

/** @param {ByteReader} reader */
function schemaId(reader) {
  if (reader.take(1)[0] !== 0) {
    throw new Error('The data does not start with a schema id.');
  }
  return reader.signed(4);
}

/** @param {ByteReader} reader */
function withSchemaId(reader) {
  const id = schemaId(reader);
  const payload = reader.take(reader.remaining);
  const text = readableText(payload) ?? '';
  return `{"schema_id":${id},${tokenize(text).tokens ? `"payload":${text}` : `"base64":"${toBase64(payload)}"`}}`;
}

/** @param {ByteReader} reader */
function protobufWithSchemaId(reader) {
  const id = schemaId(reader);
  for (let indexes = reader.varint() / 2n; indexes > 0; indexes--) {
    reader.varint(); // The indexes select a message of the schema.
  }
  return `{"schema_id":${id},"payload":${readProtobuf(reader)}}`;
}

/** @type {{name: string, label: string, read: (reader: ByteReader) => string}[]} */
export const DECODERS = [
  { name: 'integer', label: 'Integer', read: (reader) => String(reader.signed(sizeAmong(reader, 1, 2, 4, 8))) },
  { name: 'float', label: 'Floating point', read: (reader) => reader.float(sizeAmong(reader, 4, 8)) },
  { name: 'uuid', label: 'UUID', read: uuid },
  { name: 'msgpack', label: 'MessagePack', read: readMessagePack },
  { name: 'protobuf', label: 'Raw Protobuf', read: readProtobuf },
  { name: 'id', label: 'Schema id and payload', read: withSchemaId },
  { name: 'id-protobuf', label: 'Schema id and Protobuf', read: protobufWithSchemaId },
];

/**
 * Replaces the broker's decoding of a key or value with that of the named decoder, if there is one.
 *
 * @param {BinaryRecord} record
 * @param {'key' | 'value'} part
 * @param {string | undefined} name
 * @returns {BinaryRecord}
 */
function decodePart(record, part, name) {
  const decoder = DECODERS.find((one) => one.name === name);
  const stored = record[part];
  if (!decoder || !stored) {
    return record;
  }
  let decoded, problem;
  try {
    if (sizeOf(stored) > MAX_BYTES) {
      throw new Error(`The console decodes at most ${MAX_BYTES / 1024} KiB.`);
    }
    const reader = new ByteReader(fromBase64(stored));
    const json = decoder.read(reader);
    if (reader.remaining > 0) {
      throw new Error('More data follows the first value.');
    }
    decoded = textToBase64(json);
  } catch (error) {
    problem = `The decoder "${decoder.label}" failed. ${/** @type {Error} */ (error).message}`;
  }
  return {
    ...record,
    [`${part}_decoded`]: decoded,
    [`${part}_decode_error`]: problem,
    [`${part}_schema_id`]: undefined,
  };
}

/**
 * @param {BinaryRecord} record
 * @param {import('./record.js').Layout} layout
 */
export function decode(record, { keyAs, valueAs } = {}) {
  return decodePart(decodePart(record, 'key', keyAs), 'value', valueAs);
}
