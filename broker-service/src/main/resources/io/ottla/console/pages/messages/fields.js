// Selects fields of a JSON value by paths such as `order.items[0]."unit price"`. Numbers stay exact.
import { join } from './json.js';

/** @typedef {import('./json.js').Token} Token */

export const MAX_COLUMNS = 8;
const COLUMN = /(?:"[^"]*"|[^,])+/g;
const STEP = /"[^"]*"|[^.[\]]+/g;

/** @param {string} text paths, separated by commas */
export function parseColumns(text) {
  return (text.match(COLUMN) ?? []).map((one) => one.trim()).filter(Boolean);
}

/**
 * Returns the paths of the value's fields that a filter tests.
 *
 * @param {string} filter
 */
export function testedFields(filter) {
  const terms = filter.matchAll(/"(?:\\.|[^"\\])*"|(?<![^\s(])value(?:\.|(?=\[))((?:"[^"]*"|[^\s"=!<>~])+)\s*[=!<>~]/g);
  return [...new Set([...terms].map((term) => term[1]).filter(Boolean))];
}

/**
 * Returns the index after the value that starts at an index.
 *
 * @param {Token[]} tokens
 * @param {number} start
 */
function endOf(tokens, start) {
  let [at, depth] = [start, 0];
  do {
    const { text } = tokens[at++];
    depth += Number(text === '{' || text === '[') - Number(text === '}' || text === ']');
  } while (depth > 0);
  return at;
}

/**
 * Returns the index of a member or element of the value that starts at an index, or -1.
 *
 * @param {Token[]} tokens
 * @param {number} start
 * @param {string} step
 */
function child(tokens, start, step) {
  const isObject = tokens[start].text === '{';
  const last = endOf(tokens, start) - 1;
  for (let at = start + 1, index = 0; at < last; index++) {
    const value = isObject ? at + 2 : at;
    if ((isObject ? JSON.parse(tokens[at].text) : String(index)) === step) {
      return value;
    }
    at = endOf(tokens, value) + 1;
  }
  return -1;
}

/**
 * Returns the JSON of a field, or null if it does not exist. As in a filter, the path may start with `value`.
 *
 * @param {Token[]} tokens a whole JSON value
 * @param {string} path
 * @returns {string | null}
 */
export function fieldOf(tokens, path) {
  const steps = (path.match(STEP) ?? []).map((step) => step.replace(/^"|"$/g, ''));
  const at = steps.reduce((parent, step) => (parent < 0 ? -1 : child(tokens, parent, step)), 0);
  if (at >= 0) {
    return join(tokens.slice(at, endOf(tokens, at)));
  }
  return /^value[.[]/.test(path) ? fieldOf(tokens, path.slice('value'.length)) : null;
}
