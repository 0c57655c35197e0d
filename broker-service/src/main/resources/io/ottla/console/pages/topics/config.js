import { html, nothing } from 'lit';
import { visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { badge, empty, loaded, searchBox } from '../../ui/parts.js';
import { table } from '../../ui/table.js';
import { documentation, editSetting, resetSetting } from './edit-setting.js';
import { SETTING_DOCS } from './setting-docs.js';
import { defaultOf, isOwn, loadSettings, readable, settingValue } from './settings.js';
import { TopicPage } from './topic-page.js';

/** @typedef {import('./settings.js').Setting} Setting */

/** @type {import('../../ui/table.js').Column<Setting>[]} */
const COLUMNS = [
  { title: 'Setting', cell: ({ name }) => html`<b>${name}</b><small>${documentation(name)}</small>` },
  {
    title: 'Value',
    cell: (setting) => html`${settingValue(setting.name, setting.value)}
    ${isOwn(setting) ? html`<small>Default: ${readable(setting.name, defaultOf(setting))}</small>` : nothing}
    ${setting.warning ? html`<small class="warn">${visible(setting.warning)}</small>` : nothing}`,
  },
  {
    title: 'Source',
    cell: (setting) =>
      isOwn(setting)
        ? badge('info', 'Topic')
        : badge('neutral', setting.source === 'DEFAULT_CONFIG' ? 'Default' : 'Cluster'),
  },
];

export default class ConfigPage extends TopicPage {
  #settings = new Query(this, (signal) => loadSettings(this.topic, signal), {
    pollMs: 5000,
    on: (event) => event.type === 'topic' && this.concerns(event),
  });

  /** @param {Setting} setting */
  #buttons(setting) {
    if (setting.name === 'key.format') {
      return html`<span class="muted">Fixed</span>`;
    }
    const button = (/** @type {string} */ text, /** @type {typeof editSetting} */ dialog) => {
      const click = async () => (await dialog(this.topic, setting)) && this.#settings.refresh();
      return html`<button aria-label="${text} ${setting.name}" @click=${click}>${text}</button>`;
    };
    // A stored value that is invalid has no effect, so it appears only among the synonyms.
    return html`${setting.synonyms.some(isOwn) ? button('Reset', resetSetting) : nothing} ${button('Edit', editSetting)}`;
  }

  /** @param {Setting[]} settings */
  #table(settings) {
    const wanted = this.param('q').trim().toLowerCase();
    const shown = settings
      .filter((one) => isOwn(one) || !this.param('overridden'))
      .filter((one) => `${one.name} ${SETTING_DOCS[one.name]?.description}`.toLowerCase().includes(wanted));
    if (shown.length === 0) {
      return empty(wanted ? 'No setting matches the filter' : 'This topic does not override any setting');
    }
    const actions = { title: 'Actions', actions: true, cell: (/** @type {Setting} */ one) => this.#buttons(one) };
    const columns = this.may.value?.alter_configs ? [...COLUMNS, actions] : COLUMNS;
    return html`<div class="settings">${table('Settings', columns, shown)}</div>`;
  }

  render() {
    const overridden = this.param('overridden') !== '';
    return this.frame(
      'config',
      loaded(
        this.#settings,
        (settings) => html`<div class="row">
            ${searchBox(this, 'Filter settings')}
            <button aria-pressed=${overridden} @click=${() => this.setParams({ overridden: overridden ? null : 'true' })}>
              Overridden only
            </button>
          </div>
          ${this.#table(settings)}`,
      ),
    );
  }
}
