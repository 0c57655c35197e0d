// A JSON tokenizer and formatter that changes only white space. JSON.parse would round large numbers, drop duplicate
// names and rewrite escapes.

/**
 * @typedef {object} Token
 * @property {'name' | 'string' | 'number' | 'literal' | 'punctuation' | 'space'} kind
 * @property {string} text
 */

/** Deeper levels are not indented further, so that the output stays proportional to the input. */
const MAX_INDENT = 32;
const SPACE = /[ \t\r\n]*/y;
const SCALAR = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/y;
const TRUNCATED_SCALAR = /(?:-?[\d.eE+-]*|t|tr|tru|f|fa|fal|fals|n|nu|nul)$/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y;
const TRUNCATED_ESCAPE = /\\(?:u[\da-fA-F]{0,3})?$/y;

/**
 * Returns the position after a match at `at`, or -1.
 *
 * @param {RegExp} pattern
 * @param {string} text
 * @param {number} at
 */
function skip(pattern, text, at) {
  pattern.lastIndex = at;
  return pattern.test(text) ? pattern.lastIndex : -1;
}

/**
 * Returns the position after the string that starts at `start`, or -1 if the string is invalid.
 *
 * @param {string} text
 * @param {number} start
 * @param {boolean} truncated
 */
function skipString(text, start, truncated) {
  let at = start + 1;
  while (at >= 0 && at < text.length) {
    if (text[at] === '"') {
      return at + 1;
    } else if (text[at] === '\\') {
      at = Math.max(skip(ESCAPE, text, at), skip(TRUNCATED_ESCAPE, text, at));
    } else {
      at = text[at] < ' ' ? -1 : at + 1;
    }
  }
  return truncated ? at : -1;
}

/**
 * Splits a JSON text into tokens, without the white space. It does not recurse, so any depth is allowed.
 *
 * @param {string} text
 * @param {boolean} truncated whether the text is only the start of a value
 * @returns {{tokens: Token[], errorAt?: undefined} | {tokens?: undefined, errorAt: number}}
 */
export function tokenize(text, truncated = false) {
  /** @type {Token[]} */
  const tokens = [];
  /** The brackets that close the open objects and arrays. @type {string[]} */
  const closers = [];
  /** @type {'value' | 'name' | 'colon' | 'separator'} */
  let expected = 'value';
  let mayClose = false;
  for (let at = skip(SPACE, text, 0); at < text.length;) {
    const first = text[at];
    /** @type {Token['kind']} */
    let kind = 'punctuation';
    let end = at + 1;
    if (mayClose && first === closers.at(-1)) {
      closers.pop();
      expected = 'separator';
    } else if (expected === 'separator' && first === ',' && closers.length > 0) {
      expected = closers.at(-1) === '}' ? 'name' : 'value';
    } else if (expected === 'colon' && first === ':') {
      expected = 'value';
    } else if (expected === 'value' && (first === '{' || first === '[')) {
      closers.push(first === '{' ? '}' : ']');
      expected = first === '{' ? 'name' : 'value';
    } else if (first === '"' && (expected === 'name' || expected === 'value')) {
      kind = expected === 'name' ? 'name' : 'string';
      end = skipString(text, at, truncated);
      expected = expected === 'name' ? 'colon' : 'separator';
    } else if (expected === 'value') {
      kind = 'tfn'.includes(first) ? 'literal' : 'number';
      end = Math.max(skip(SCALAR, text, at), truncated ? skip(TRUNCATED_SCALAR, text, at) : -1);
      expected = 'separator';
    } else {
      end = -1;
    }
    if (end < 0) {
      return { errorAt: at };
    }
    mayClose = expected === 'separator' || first === '{' || first === '[';
    tokens.push({ kind, text: text.slice(at, end) });
    at = skip(SPACE, text, end);
  }
  return truncated || (expected === 'separator' && closers.length === 0) ? { tokens } : { errorAt: text.length };
}

/**
 * Inserts line breaks and indentation.
 *
 * @param {Token[]} tokens
 * @returns {Token[]}
 */
export function indent(tokens) {
  /** @type {Token[]} */
  const result = [];
  let depth = 0;
  let previous = '';
  for (const token of tokens) {
    const opened = previous === '{' || previous === '[';
    const closes = token.text === '}' || token.text === ']';
    depth += Number(opened) - Number(closes);
    if (opened !== closes || previous === ',') {
      result.push({ kind: 'space', text: `\n${'  '.repeat(Math.min(depth, MAX_INDENT))}` });
    } else if (previous === ':') {
      result.push({ kind: 'space', text: ' ' });
    }
    result.push(token);
    previous = token.text;
  }
  return result;
}

/** @param {Token[]} tokens */
export function join(tokens) {
  return tokens.map((token) => token.text).join('');
}

/**
 * Returns whether a text is JSON without white space between its tokens, which can be embedded in other JSON as it is.
 * The text `null` is excluded, because an embedded null means that there is no value.
 *
 * @param {string} text
 */
export function isEmbeddable(text) {
  const { tokens } = tokenize(text);
  return tokens !== undefined && text !== 'null' && join(tokens) === text;
}
