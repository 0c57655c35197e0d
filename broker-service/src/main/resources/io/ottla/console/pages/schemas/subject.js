import { html, nothing } from 'lit';
import { get, path } from '../../core/api.js';
import { plural, visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { withQuery } from '../../core/router.js';
import { Page } from '../../ui/page.js';
import { badge, card, copyButton, empty, facts, field, loaded, tabs } from '../../ui/parts.js';
import { CompatibilityCheck } from './check.js';
import { comparison } from './comparison.js';
import { formatted, loadVersion, subjectHref, TYPE_NAMES } from './registry.js';

const POLL_MS = 5000;
const VIEWS = [
  ['', 'Schema'],
  ['compare', 'Compare'],
  ['check', 'Compatibility'],
];

/** @typedef {import('./registry.js').Version} Version */

/** @param {Version} version */
function details(version) {
  const text = formatted(version);
  const references = (version.references ?? []).map(
    (one) =>
      html`<div>
        ${visible(one.name)}:
        <a href=${subjectHref(one.subject, { version: one.version })}>
          ${visible(one.subject)}, version ${one.version}
        </a>
      </div>`,
  );
  return card(
    `Version ${version.version}`,
    html`${facts([
      ['Type', TYPE_NAMES[version.schemaType]],
      ['Schema id', version.id],
      ['References', references.length > 0 ? references : 'None'],
    ])}
      <div class="command schema"><pre tabindex="0">${visible(text)}</pre>${copyButton(text, 'schema')}</div>`,
  );
}

/** One subject. The query has its `name`, the `view`, the `version`, and the version `from` which to compare. */
export default class SubjectPage extends Page {
  /** @type {Query<number[]>} */
  #versions = new Query(this, (signal) => get(path`/subjects/${this.#name}/versions`, signal), {
    key: () => this.#name,
    pollMs: POLL_MS,
  });
  /** @type {Query<{compatibilityLevel?: string, compatibilityPolicy?: string}>} */
  #config = new Query(this, (signal) => get(path`/config/${this.#name}?defaultToGlobal=true`, signal), {
    key: () => this.#name,
    pollMs: POLL_MS,
  });
  #content = new Query(this, (signal) => this.#load(signal), {
    // A new version must not replace a draft.
    key: () => [this.#name, this.param('view'), this.param('view') === 'check' || [this.#version, this.#from]],
  });
  /** The forms by subject, because a link to a reference keeps this element. @type {Map<string, CompatibilityCheck>} */
  #checks = new Map();

  get #name() {
    return this.param('name');
  }

  /** @returns {number | undefined} */
  get #version() {
    return Number(this.param('version')) || this.#versions.value?.at(-1);
  }

  /** The default is the preceding version, or for the first version the next one. @returns {number | undefined} */
  get #from() {
    const shown = this.#version ?? 0;
    const all = this.#versions.value ?? [];
    return Number(this.param('from')) || (all.findLast((one) => one < shown) ?? all.find((one) => one > shown));
  }

  /**
   * @param {AbortSignal} signal
   * @returns {Promise<() => unknown>} renders the view
   */
  async #load(signal) {
    const [name, view, from] = [this.#name, this.param('view'), this.#from];
    const version = await loadVersion(name, this.#version ?? 'latest', signal);
    if (view === 'check') {
      const check = this.#checks.get(name) ?? new CompatibilityCheck(this, version);
      this.#checks.set(name, check);
      return () => card('Test a new version', check.render());
    }
    let content = details(version);
    if (view === 'compare') {
      content =
        from === undefined
          ? empty('Nothing to compare', 'The subject has only one version.')
          : card(
              `Changes from version ${from} to version ${version.version}`,
              comparison(await loadVersion(name, from, signal), version),
            );
    }
    return () => content;
  }

  /**
   * @param {string} label
   * @param {string} parameter
   * @param {number | undefined} selected
   * @param {number[]} versions
   */
  #picker(label, parameter, selected, versions) {
    const change = (/** @type {Event} */ event) =>
      this.setParams({ [parameter]: /** @type {HTMLSelectElement} */ (event.target).value });
    const options = versions.toReversed().map((one) => html`<option .selected=${one === selected}>${one}</option>`);
    return field(label, html`<select @change=${change}>${options}</select>`);
  }

  /** @param {number[]} versions */
  #views(versions) {
    const view = this.param('view');
    const compares = view === 'compare' && versions.length > 1;
    const pickers = html`<div class="row version-pickers">
      ${compares ? this.#picker('From version', 'from', this.#from, versions) : nothing}
      ${this.#picker(compares ? 'To version' : 'Version', 'version', this.#version, versions)}
    </div>`;
    return html`${tabs(
      'Views of the subject',
      VIEWS.map(([id, text]) => ({ text, href: withQuery({ view: id }), current: id === view })),
    )}
    ${view === 'check' ? nothing : pickers} ${loaded(this.#content, (render) => render())}`;
  }

  render() {
    const versions = this.#versions.value;
    const { compatibilityLevel: level, compatibilityPolicy: policy } = this.#config.value ?? {};
    const note = html`${plural(versions?.length ?? 0, 'version')}
    ${level && badge('neutral', `Compatibility: ${level}`)}
    ${policy === 'LENIENT' ? badge('neutral', 'Policy: LENIENT') : nothing}`;
    const title = visible(this.#name) || 'Subject';
    return html`${this.heading(title, { parent: ['Schemas', 'schemas'], note: versions && note })}
    ${loaded(this.#versions, (all) => this.#views(all))}`;
  }
}
