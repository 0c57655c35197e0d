// Locates the text of a search in a record that the broker has selected.
import { fromBase64 } from './bytes.js';

/** @typedef {{place: string, before: string, text: string, after: string}} Match */

const MAX_BYTES = 1024 * 1024;
const BEFORE = 12;
const AFTER = 60;

/** @param {string | null | undefined} base64 */
const textOf = (base64) => new TextDecoder().decode(fromBase64(base64 ?? '', MAX_BYTES));

/** @param {string} json */
const unescaped = (json) => json.replace(/\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/g, (escape) => JSON.parse(`"${escape}"`));

/**
 * Returns the first occurrence of a text, in any case, with its surroundings.
 *
 * @param {import('./record.js').BinaryRecord} record
 * @param {string} wanted
 * @returns {Match | undefined}
 */
export function findMatch(record, wanted) {
  // Unlike a regular expression, the broker does not distinguish the dotted and the dotless i.
  const pattern = new RegExp(wanted.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&').replace(/[iIİı]/g, '[iİı]'), 'iu');
  const places = [
    ['key', textOf(record.key_decoded ?? record.key)],
    ['value', textOf(record.value_decoded ?? record.value)],
    ...(record.headers ?? []).map((one) => ['header', `${one.key}: ${textOf(one.value)}`]),
  ];
  for (const [place, content] of places) {
    const found = pattern.exec(content) ?? pattern.exec(unescaped(content));
    if (found) {
      const { index, input, 0: text } = found;
      const before = (index > BEFORE ? '…' : '') + input.slice(Math.max(0, index - BEFORE), index);
      const after = input.slice(index + text.length, index + text.length + AFTER);
      // A slice of a string would keep the whole string in memory.
      return structuredClone({ place, before: before.toWellFormed(), text, after: after.toWellFormed() });
    }
  }
  return undefined;
}
