import { html, nothing } from 'lit';
import { navigate, withQuery } from '../core/router.js';
import { PlainElement } from './element.js';

/** The base of all pages. Everything that changes what a page shows is in its path or its query. */
export class Page extends PlainElement {
  /** The decoded segments of the path. Another path gets a new element. @type {Record<string, string>} */
  params = {};

  /**
   * @param {string} name
   * @returns {string} the query parameter, or an empty string
   */
  param(name) {
    return new URLSearchParams(location.search).get(name) ?? '';
  }

  /**
   * @param {Record<string, string | number | null>} changes an empty value removes its parameter
   * @param {boolean} replace whether to replace the history entry, as while the user is typing
   */
  setParams(changes, replace = false) {
    navigate(withQuery(changes), replace);
  }

  /**
   * Renders the page's heading, and sets the document's title.
   *
   * @param {string} title
   * @param {{parent?: [string, string], note?: unknown, actions?: unknown}} parts `parent` is a label and a link
   */
  heading(title, { parent, note, actions } = {}) {
    document.title = `${title} · Ottla`;
    return html`<div class="page-head">
      <div>
        ${parent ? html`<a class="parent" href=${parent[1]}>${parent[0]}</a>` : nothing}
        <h1>${title}</h1>
        ${note ? html`<div class="muted row">${note}</div>` : nothing}
      </div>
      <div class="row">${actions}</div>
    </div>`;
  }
}
