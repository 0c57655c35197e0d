// What the pages of the schema registry share.
import { get, path, queryString } from '../../core/api.js';
import { indent, join, tokenize } from '../messages/json.js';

/**
 * @typedef {{name: string, subject: string, version: number}} Reference
 *
 * @typedef {object} Version
 * @property {string} subject
 * @property {number} version
 * @property {number} id
 * @property {string} schemaType
 * @property {string} schema
 * @property {Reference[]} [references]
 */

/** @type {Record<string, string>} */
export const TYPE_NAMES = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' };

/**
 * The name is in the query, because a subject can contain slashes.
 *
 * @param {string} name
 * @param {Record<string, string | number>} more
 */
export function subjectHref(name, more = {}) {
  return `subject${queryString({ name, ...more })}`;
}

/**
 * @param {string} subject
 * @param {string | number} version
 * @param {AbortSignal} signal
 * @returns {Promise<Version>}
 */
export function loadVersion(subject, version, signal) {
  return get(path`/subjects/${subject}/versions/${version}`, signal);
}

/**
 * Indents an Avro or JSON schema. Only white space changes, so large numbers stay exact.
 *
 * @param {Version} version
 */
export function formatted({ schemaType, schema }) {
  const tokens = schemaType === 'PROTOBUF' ? undefined : tokenize(schema).tokens;
  return tokens ? join(indent(tokens)) : schema.trimEnd();
}
