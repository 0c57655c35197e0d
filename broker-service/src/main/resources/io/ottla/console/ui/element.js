import { LitElement } from 'lit';

/** The base of all elements. They render into the document, so that one set of styles and ids applies. */
export class PlainElement extends LitElement {
  createRenderRoot() {
    return this;
  }
}
