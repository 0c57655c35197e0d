import { html, nothing } from 'lit';
import { path, send } from '../../core/api.js';
import { visible } from '../../core/format.js';
import { callout, failure, field } from '../../ui/parts.js';
import { formatted, TYPE_NAMES } from './registry.js';

/** @typedef {{is_compatible: boolean, messages?: string[]}} Verdict */

/** @param {string} text */
function parseReferences(text) {
  try {
    const references = JSON.parse(text.trim() || '[]');
    if (Array.isArray(references)) {
      return references;
    }
  } catch {
    // The error below applies.
  }
  throw new Error('The references must be a JSON array of objects with name, subject and version.');
}

/** @param {Verdict} verdict */
function report({ is_compatible: compatible, messages = [] }) {
  return compatible
    ? callout('ok', 'The schema is compatible. Nothing was registered.')
    : callout(
        'bad',
        html`The schema is not compatible.
          <ul class="wrap">${messages.map((message) => html`<li>${visible(message)}</li>`)}</ul>`,
      );
}

/** A form that tests a draft as a registration would. It keeps the draft while the page shows another view. */
export class CompatibilityCheck {
  #host;
  #subject;
  #draft;
  /** @type {unknown} */
  #outcome = nothing;
  /** @type {AbortController | undefined} */
  #running;

  /**
   * @param {import('lit').ReactiveControllerHost} host
   * @param {import('./registry.js').Version} initial the version from which the draft starts
   */
  constructor(host, initial) {
    this.#host = host;
    this.#subject = initial.subject;
    this.#draft = {
      schemaType: initial.schemaType,
      schema: formatted(initial),
      references: initial.references?.length ? JSON.stringify(initial.references) : '',
    };
  }

  /** A verdict applies only to the draft that was sent. @param {unknown} outcome */
  #replaceOutcome(outcome) {
    this.#running?.abort();
    this.#running = undefined;
    this.#outcome = outcome;
    this.#host.requestUpdate();
  }

  /** @param {'schemaType' | 'schema' | 'references'} name */
  #edit(name) {
    return (/** @type {Event} */ event) => {
      this.#draft[name] = /** @type {HTMLInputElement} */ (event.target).value;
      this.#replaceOutcome(nothing);
    };
  }

  /** @param {Event} event */
  async #submit(event) {
    event.preventDefault();
    this.#replaceOutcome(html`<p class="muted">Testing…</p>`);
    const { signal } = (this.#running = new AbortController());
    let outcome;
    try {
      const json = { ...this.#draft, references: parseReferences(this.#draft.references) };
      const target = path`/compatibility/subjects/${this.#subject}/versions?verbose=true`;
      outcome = report(await send({ method: 'POST', path: target, json }, signal));
    } catch (error) {
      outcome = failure(/** @type {Error} */ (error));
    }
    if (!signal.aborted) {
      this.#replaceOutcome(outcome);
    }
  }

  render() {
    const { schemaType, schema, references } = this.#draft;
    const options = Object.entries(TYPE_NAMES).map(
      ([type, name]) => html`<option value=${type} .selected=${type === schemaType}>${name}</option>`,
    );
    return html`<form class="stack" @submit=${(/** @type {Event} */ event) => this.#submit(event)}>
      <div class="row">${field('Type', html`<select @change=${this.#edit('schemaType')}>${options}</select>`)}</div>
      ${field(
        'New schema',
        html`<textarea rows="16" required spellcheck="false" .value=${schema}
          @input=${this.#edit('schema')}></textarea>`,
      )}
      ${field(
        'References',
        html`<textarea rows="2" spellcheck="false" .value=${references} @input=${this.#edit('references')}></textarea>`,
        'Optional. For example: [{"name": "money.proto", "subject": "money", "version": 1}]',
      )}
      <div class="row"><button class="primary">Test compatibility</button></div>
      <div role="status">${this.#outcome}</div>
    </form>`;
  }
}
