import { html } from 'lit';
import { ApiError, get } from '../../core/api.js';
import { plural, visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { Page } from '../../ui/page.js';
import { command, empty, failure, loaded, searchBox } from '../../ui/parts.js';
import { pageNumber, pager, table } from '../../ui/table.js';
import { loadVersion, subjectHref, TYPE_NAMES } from './registry.js';

/** Each row needs a request, and its response contains a whole schema. */
const PAGE_SIZE = 25;
const POLL_MS = 10_000;

/** @typedef {import('./registry.js').Version} Version */

/**
 * Loads the latest versions, one at a time. A subject that was deleted in the meantime is omitted.
 *
 * @param {string[]} subjects
 * @param {AbortSignal} signal
 */
async function loadLatest(subjects, signal) {
  /** @type {Map<string, Version>} */
  const latest = new Map();
  for (const subject of subjects) {
    try {
      latest.set(subject, await loadVersion(subject, 'latest', signal));
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 404)) {
        throw error;
      }
    }
  }
  return latest;
}

export default class SchemasPage extends Page {
  /** @type {Query<string[]>} */
  #subjects = new Query(this, (signal) => get('/subjects', signal), { pollMs: POLL_MS });
  #latest = new Query(this, (signal) => loadLatest(this.#shown(), signal), {
    key: () => this.#shown(),
    keep: true,
    pollMs: POLL_MS,
  });

  #found() {
    const text = this.param('q').trim().toLowerCase();
    return (this.#subjects.value ?? []).filter((subject) => subject.toLowerCase().includes(text));
  }

  #shown() {
    return this.#found().slice((pageNumber() - 1) * PAGE_SIZE, pageNumber() * PAGE_SIZE);
  }

  /**
   * @param {string} subject
   * @param {(version: Version) => unknown} render
   */
  #cell(subject, render) {
    const version = this.#latest.value?.get(subject);
    return version ? render(version) : html`<span class="muted">–</span>`;
  }

  /** @type {import('../../ui/table.js').Column<string>[]} */
  #columns = [
    { title: 'Subject', cell: (subject) => html`<a href=${subjectHref(subject)}>${visible(subject)}</a>` },
    { title: 'Type', cell: (subject) => this.#cell(subject, (one) => TYPE_NAMES[one.schemaType]) },
    { title: 'Latest version', numeric: true, cell: (subject) => this.#cell(subject, (one) => one.version) },
    { title: 'Schema id', numeric: true, cell: (subject) => this.#cell(subject, (one) => one.id) },
  ];

  /** @param {string[]} subjects */
  #list(subjects) {
    if (subjects.length === 0) {
      return empty(
        'No subjects',
        'A subject appears when a serializer or a user registers a schema.',
        command('ottla schemas register orders-value order.avsc'),
      );
    }
    const found = this.#found();
    const { error } = this.#latest;
    return html`<div class="row">
        ${searchBox(this, 'Filter subjects')}
        <span class="muted push">${plural(found.length, 'subject')}</span>
      </div>
      ${error && failure(error, () => this.#latest.refresh())}
      ${
        found.length === 0
          ? empty('No subject matches', undefined, html`<a href="schemas">Show all subjects</a>`)
          : table('Subjects', this.#columns, this.#shown())
      }
      ${pager(found.length, PAGE_SIZE)}`;
  }

  render() {
    return html`${this.heading('Schemas', {
      note: 'A subject holds the versions of an Avro, Protobuf or JSON schema in the registry.',
    })}
    ${loaded(this.#subjects, (subjects) => this.#list(subjects))}`;
  }
}
