import { html } from 'lit';
import { visible } from '../../core/format.js';
import { card, empty, loaded, searchBox } from '../../ui/parts.js';
import { pageNumber, pager, table } from '../../ui/table.js';

/** @typedef {{name: string, value: string | null, source: string, is_sensitive: boolean}} Setting */

const PAGE_SIZE = 15;
/** @type {Record<string, string | undefined>} */
const SOURCES = {
  DEFAULT_CONFIG: 'Default',
  STATIC_BROKER_CONFIG: 'Node',
  DYNAMIC_BROKER_CONFIG: 'Broker',
  DYNAMIC_DEFAULT_BROKER_CONFIG: 'Cluster',
};

/** @type {import('../../ui/table.js').Column<Setting>[]} */
const COLUMNS = [
  { title: 'Setting', cell: (one) => one.name },
  { title: 'Source', cell: (one) => SOURCES[one.source] ?? one.source },
  { title: 'Value', cell: (one) => html`<code>${visible(one.value ?? (one.is_sensitive ? '(hidden)' : '–'))}</code>` },
];

/**
 * Renders a broker's settings, those with a default value last. The query parameter `q` selects them by name.
 *
 * @param {import('../../ui/page.js').Page} page
 * @param {import('../../core/query.js').Query<{data: Setting[]}>} query
 */
export function brokerSettings(page, query) {
  const rank = (/** @type {Setting} */ one) => Number(one.source === 'DEFAULT_CONFIG');
  const content = loaded(query, ({ data }) => {
    const all = data
      .filter((one) => one.name.includes(page.param('q').trim().toLowerCase()))
      .sort((a, b) => rank(a) - rank(b));
    const rows = all.slice((pageNumber() - 1) * PAGE_SIZE, pageNumber() * PAGE_SIZE);
    return [
      rows.length > 0 ? table('Settings of the broker', COLUMNS, rows) : empty('No setting matches'),
      pager(all.length, PAGE_SIZE),
    ];
  });
  const note = html`<p class="muted">The list omits the settings that only the node's own configuration has.</p>`;
  return card('Settings', [content, note], searchBox(page, 'Filter the settings'));
}
