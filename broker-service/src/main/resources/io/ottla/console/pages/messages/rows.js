import { html, nothing } from 'lit';
import { repeat } from 'lit/directives/repeat.js';
import { bytes, localTime, visible } from '../../core/format.js';
import { navigate, withQuery } from '../../core/router.js';
import { oneLine, preview } from './content.js';
import { recordId } from './record.js';

/** @typedef {import('./record.js').Row} Row */

/** A row never changes, so a tail decodes it once instead of at each refresh. @type {WeakMap<Row, unknown>} */
const cellsOfRows = new WeakMap();

/** @param {Row} row */
function matchCell({ match }) {
  const line = (/** @type {string} */ text) => visible(text).replaceAll('\n', '␊');
  return match
    ? html`<span class="preview"><span class="encoding">${match.place}</span> ${line(match.before)}<mark>${line(match.text)}</mark>${line(match.after)}</span>`
    : html`<span class="absent">not located</span>`;
}

/**
 * @param {Row} row
 * @param {boolean} showsMatch
 */
function cells(row, showsMatch) {
  if (!cellsOfRows.has(row)) {
    const { text, offset } = localTime(row.timestamp);
    const time = html`<time title="${text} ${offset} (${row.timestamp})"><span class="date">${text.slice(0, -12)}</span>${text.slice(-12)}</time>`;
    cellsOfRows.set(
      row,
      html`<td class="partition num">${row.partition}</td>
        <td class="time">${row.timestamp < 0 ? '–' : time}</td>
        <td class="key">${oneLine(row.key_decoded ?? row.key, 'none')}</td>
        ${showsMatch ? html`<td>${matchCell(row)}</td>` : nothing}
        ${row.fields.map((field) => html`<td>${oneLine(field, 'none')}</td>`)}
        <td>${preview(row)}</td>
        <td class="size num">${row.value === null ? '–' : bytes(row.size)}</td>
        <td class="headers num">${row.headerCount}</td>`,
    );
  }
  return cellsOfRows.get(row);
}

/**
 * Makes the whole row a target for the pointer, unless the user has selected text. The keyboard uses the row's link.
 *
 * @param {MouseEvent} event
 */
function openRow({ target }) {
  const link = target instanceof Element && !target.closest('a') ? target.closest('tr')?.querySelector('a') : null;
  if (link && getSelection()?.isCollapsed) {
    link.focus({ preventScroll: true });
    navigate(link.href);
  }
}

/**
 * The table of records. Its rows are keyed, so that the focus stays on a record while a tail adds others.
 *
 * @param {Row[]} rows
 * @param {string} selected the id of the record in the detail pane
 * @param {import('./record.js').Layout} layout
 */
export function recordTable(rows, selected, { columns = [], text } = {}) {
  const widest = Math.max(...rows.map((row) => row.offset));
  return html`<div class="table records ${widest >= 1e7 ? 'long-offsets' : ''} ${text || columns.length > 0 ? 'extended' : ''}" role="region" aria-label="Records">
    <table>
      <thead>
        <tr>
          <th scope="col" class="offset num">Offset</th>
          <th scope="col" class="partition num">Partition</th>
          <th scope="col" class="time">Time</th>
          <th scope="col" class="key">Key</th>
          ${text ? html`<th scope="col" class="match">Match</th>` : nothing}
          ${columns.map((path) => html`<th scope="col" class="extract" title=${path}>${visible(path)}</th>`)}
          <th scope="col" class="content">Value</th>
          <th scope="col" class="size num">Size</th>
          <th scope="col" class="headers num">Headers</th>
        </tr>
      </thead>
      <tbody @click=${openRow}>
        ${repeat(
          rows,
          recordId,
          (row) => html`<tr>
            <th scope="row" class="num">
              <a href=${withQuery({ m: recordId(row), all: null })} aria-label="Offset ${row.offset} of partition ${row.partition}"
                aria-current=${recordId(row) === selected ? 'true' : nothing}>${row.offset}</a>
            </th>
            ${cells(row, Boolean(text))}
          </tr>`,
        )}
      </tbody>
    </table>
  </div>`;
}

/**
 * Lit's `repeat` puts an empty comment on either side of a row, and leaves one of them behind when it removes the row.
 * A fast tail would accumulate hundreds of them a second, so this function must be called after each render.
 *
 * @param {Element} page
 */
export function removeStaleMarkers(page) {
  for (const node of [...(page.querySelector('.records tbody')?.childNodes ?? [])]) {
    const marksRow = node.previousSibling instanceof Element || node.nextSibling instanceof Element;
    if (node instanceof Comment && node.data === '' && !marksRow) {
      node.remove();
    }
  }
}
