import { html, nothing } from 'lit';
import { count } from '../core/format.js';
import { navigate, withQuery } from '../core/router.js';
import { icon } from './icons.js';

/**
 * @template T
 * @typedef {object} Column
 * @property {string} title
 * @property {(row: T) => unknown} cell
 * @property {boolean} [numeric] aligns the column to the right
 * @property {boolean} [actions] hides the title visually, and aligns the column to the right
 * @property {string} [sort] the value of the query parameter `sort` that sorts by this column; `-` reverses it
 */

/**
 * @template T
 * @param {Column<T>} column
 * @param {string} sort
 */
function header(column, sort) {
  if (!column.sort) {
    return html`<th scope="col" class=${column.numeric ? 'num' : ''}>
      <span class=${column.actions ? 'visually-hidden' : ''}>${column.title}</span>
    </th>`;
  }
  const order = sort === column.sort ? 'ascending' : sort === `-${column.sort}` ? 'descending' : undefined;
  const next = order === 'ascending' || (!order && column.numeric) ? `-${column.sort}` : column.sort;
  return html`<th scope="col" class=${column.numeric ? 'num' : ''} aria-sort=${order ?? nothing}>
    <button class="plain" @click=${() => navigate(withQuery({ sort: next, page: null }))}>
      ${column.title}${order ? icon(order === 'ascending' ? 'up' : 'down') : nothing}
    </button>
  </th>`;
}

/**
 * A table whose first column names each row. The keys j and k move between the rows' first links.
 *
 * @template T
 * @param {string} caption for screen readers; unique on its page
 * @param {Column<T>[]} columns
 * @param {T[]} rows
 * @param {string} sort the order in effect
 */
export function table(caption, columns, rows, sort = '') {
  const cell = (/** @type {Column<T>} */ column, /** @type {T} */ row) =>
    column === columns[0]
      ? html`<th scope="row">${column.cell(row)}</th>`
      : html`<td class=${column.numeric || column.actions ? 'num' : ''}>${column.cell(row)}</td>`;
  return html`<div class="table" role="region" aria-label=${caption} tabindex="0">
    <table>
      <thead>
        <tr>${columns.map((column) => header(column, sort))}</tr>
      </thead>
      <tbody>
        ${rows.map((row) => html`<tr>${columns.map((column) => cell(column, row))}</tr>`)}
      </tbody>
    </table>
  </div>`;
}

/** Returns the query parameter `page`, counted from 1. */
export function pageNumber() {
  return Math.max(1, Math.floor(Number(new URLSearchParams(location.search).get('page'))) || 1);
}

/**
 * Links to the previous and the next page of a list.
 *
 * @param {number} total
 * @param {number} size
 */
export function pager(total, size) {
  const page = pageNumber();
  if (total <= size && page === 1) {
    return nothing;
  }
  const last = Math.max(1, Math.ceil(total / size));
  return html`<nav class="pager" aria-label="Pages">
    <span class="muted">Page ${count(page)} of ${count(last)}</span>
    ${page > 1 ? html`<a class="button" href=${withQuery({ page: Math.min(last, page - 1) })}>Previous</a>` : nothing}
    ${page < last ? html`<a class="button" href=${withQuery({ page: page + 1 })}>Next</a>` : nothing}
  </nav>`;
}
