// The parts of the filter language that the search, the live tail and the settings of queues share.
import { html, nothing } from 'lit';
import { ApiError } from '../../core/api.js';
import { visible } from '../../core/format.js';

const EXAMPLES = [
  ['timeout', 'The value contains this word.'],
  ['key = "user-7"', 'The key is this text.'],
  ['value.order.amount > 10', 'A field of a JSON value is greater than this number.'],
  ['header.trace ~ "a1" and value.paid = true', 'The header contains this text, and the field is true.'],
  ['value.city =* "paris"', 'The field is this text, in upper or lower case.'],
  ['not (key = "a" or key = "b")', 'The key is neither of these texts.'],
];

export function filterHelp() {
  return html`<details>
    <summary>Filter syntax</summary>
    <p>
      The broker evaluates the filter. The operators are <code>=</code>, <code>!=</code>, <code>&lt;</code>,
      <code>&lt;=</code>, <code>&gt;</code>, <code>&gt;=</code> and <code>~</code> (contains). The operators
      <code>=*</code>, <code>!=*</code> and <code>~*</code> ignore case. Combine terms with <code>not</code>,
      <code>and</code> and <code>or</code>, in this order of precedence, and with parentheses. Write
      <code>not ( a )</code> and <code>( a and b )</code> with spaces. In the filter of a queue or a subscription,
      text must be in double quotes.
    </p>
    <dl class="facts">${EXAMPLES.map(([term, meaning]) => html`<dt><code>${term}</code></dt><dd>${meaning}</dd>`)}</dl>
  </details>`;
}

/**
 * @param {Error | undefined} error
 * @returns {number | undefined} the position of a syntax error in a filter
 */
export function errorPosition(error) {
  return error instanceof ApiError ? error.body.position : undefined;
}

/**
 * Shows a filter with a mark from the position of its syntax error on. Shows nothing for any other error.
 *
 * @param {string} filter
 * @param {Error} error
 */
export function markedFilter(filter, error) {
  const position = errorPosition(error);
  return position === undefined
    ? nothing
    : html`<pre class="filter-error">${visible(filter.slice(0, position))}<mark>${visible(filter.slice(position)) || ' '}</mark></pre>`;
}
