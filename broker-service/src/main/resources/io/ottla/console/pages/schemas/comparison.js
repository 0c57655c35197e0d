import { html, nothing } from 'lit';
import { plural, visible } from '../../core/format.js';
import { callout } from '../../ui/parts.js';
import { diff, withContext } from './diff.js';
import { formatted, TYPE_NAMES } from './registry.js';

const MAX_ROWS = 3000;

/** @typedef {import('./registry.js').Version} Version */

/**
 * Two versions can differ only in their type or their references, so the compared text includes both.
 *
 * @param {Version} version
 */
function comparedText(version) {
  return [
    `// ${TYPE_NAMES[version.schemaType]}`,
    ...(version.references ?? []).map((one) => `// Reference ${one.name}: ${one.subject}, version ${one.version}`),
    formatted(version),
  ].join('\n');
}

/** @param {import('./diff.js').Row} row */
function line(row) {
  switch (row.kind) {
    case 'added':
      return html`<ins class="ok">+ ${visible(row.text)}</ins>`;
    case 'removed':
      return html`<del class="bad">- ${visible(row.text)}</del>`;
    case 'skipped':
      return html`<span class="muted">… ${plural(row.count, 'unchanged line')}</span>`;
    default:
      return html`<span>${`  ${visible(row.text)}`}</span>`;
  }
}

/**
 * Compares two versions. The result is computed once, so that a page can render it repeatedly.
 *
 * @param {Version} before
 * @param {Version} after
 */
export function comparison(before, after) {
  const all = diff(comparedText(before), comparedText(after));
  const [added, removed] = ['added', 'removed'].map((kind) => all.filter((one) => one.kind === kind).length);
  if (added + removed === 0) {
    return callout('neutral', 'The two versions have the same schema and references.');
  }
  const rows = withContext(all);
  return html`<p class="muted">${plural(added, 'line')} added, ${plural(removed, 'line')} removed</p>
    <div class="diff mono" role="region" aria-label="Changes" tabindex="0">${rows.slice(0, MAX_ROWS).map(line)}</div>
    ${rows.length > MAX_ROWS ? callout('warn', `Only the first ${plural(MAX_ROWS, 'line')} are shown.`) : nothing}`;
}
