import { html } from 'lit';
import { get, path } from '../../core/api.js';
import { visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { Page } from '../../ui/page.js';
import { empty, loaded } from '../../ui/parts.js';
import { table } from '../../ui/table.js';
import { subjectHref } from './registry.js';

/** @typedef {{subject: string, version: number}} Use */

/** @type {import('../../ui/table.js').Column<Use>[]} */
const COLUMNS = [
  {
    title: 'Subject',
    cell: ({ subject, version }) => html`<a href=${subjectHref(subject, { version })}>${visible(subject)}</a>`,
  },
  { title: 'Version', numeric: true, cell: ({ version }) => version },
];

/** The versions that have one schema id. A decoded record links here, because it names no subject. */
export default class SchemaIdPage extends Page {
  /** @type {Query<Use[]>} */
  #uses = new Query(this, (signal) => get(path`/schemas/ids/${this.params.id}/versions`, signal));

  /** @param {Use[]} uses */
  #versions(uses) {
    return uses.length === 0
      ? empty('No live version has this schema', 'Its versions were soft-deleted, or you may not describe them.')
      : table('Versions', COLUMNS, uses);
  }

  render() {
    return html`${this.heading(`Schema id ${visible(this.params.id)}`, { parent: ['Schemas', 'schemas'] })}
    ${loaded(this.#uses, (uses) => this.#versions(uses))}`;
  }
}
