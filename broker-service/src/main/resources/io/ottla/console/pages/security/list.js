// What the lists of users, API keys, quotas and ACLs share. The API returns each list whole.
import { html } from 'lit';
import { get } from '../../core/api.js';
import { session, v3 } from '../../core/session.js';
import { pageNumber, pager, table } from '../../ui/table.js';

const PAGE_SIZE = 50;

/**
 * @param {string} target a path below the cluster in the v3 API
 * @param {AbortSignal} signal
 * @returns {Promise<any[]>}
 */
export async function loadList(target, signal) {
  return (await get(v3(target), signal)).data;
}

/**
 * @param {string} text
 * @param {string} wanted
 */
export function contains(text, wanted) {
  return text.toLowerCase().includes(wanted.trim().toLowerCase());
}

/**
 * Renders one page of rows. Their buttons appear only if the user may alter the cluster.
 *
 * @template T
 * @param {string} caption
 * @param {import('../../ui/table.js').Column<T>[]} columns
 * @param {T[]} rows
 * @param {(row: T) => unknown} buttons
 */
export function pagedTable(caption, columns, rows, buttons) {
  const first = (pageNumber() - 1) * PAGE_SIZE;
  const all = session.me.may.alter_cluster ? [...columns, { title: 'Actions', actions: true, cell: buttons }] : columns;
  return html`${table(caption, all, rows.slice(first, first + PAGE_SIZE))}${pager(rows.length, PAGE_SIZE)}`;
}

/**
 * @param {string} text
 * @param {string} subject tells screen readers which row the button belongs to
 * @param {() => unknown} click
 */
export function rowButton(text, subject, click) {
  return html`<button aria-label="${text}: ${subject}" @click=${click}>${text}</button> `;
}

/**
 * Suggestions for the input whose `list` attribute is `suggestions`.
 *
 * @param {string[]} values
 */
export function suggestions(values) {
  return html`<datalist id="suggestions">${values.map((value) => html`<option value=${value}></option>`)}</datalist>`;
}
