import { html } from 'lit';
import { PlainElement } from './element.js';
import { icon } from './icons.js';

const MAX_NOTICES = 3;
const ANNOUNCEMENT_GAP_MS = 5000;

/** The results of actions, which stay until they are dismissed, and the live region for screen readers. */
class Notices extends PlainElement {
  /** @type {{content: unknown}[]} */
  notices = [];
  announcement = '';
  /** @type {string[]} */
  #waiting = [];
  #quiet = false;

  /** @param {string} text */
  announce(text) {
    this.#waiting = [...this.#waiting.slice(-2), text];
    if (!this.#quiet) {
      this.#speak();
    }
  }

  #speak() {
    this.#quiet = this.#waiting.length > 0;
    if (this.#quiet) {
      this.announcement = this.#waiting.join(' ');
      this.#waiting = [];
      this.requestUpdate();
      setTimeout(() => this.#speak(), ANNOUNCEMENT_GAP_MS);
    }
  }

  /** @param {{content: unknown}[]} notices */
  show(notices) {
    this.notices = notices.slice(-MAX_NOTICES);
    this.requestUpdate();
  }

  render() {
    return html`<div class="visually-hidden" aria-live="polite" id="announcements">${this.announcement}</div>
      <div class="notices" role="status">
        ${this.notices.map(
          (notice) => html`<div class="callout ok">
            ${icon('check')}
            <div class="grow">${notice.content}</div>
            <button class="plain" aria-label="Dismiss" @click=${() => this.show(this.notices.filter((one) => one !== notice))}>
              ${icon('close')}
            </button>
          </div>`,
        )}
      </div>`;
  }
}
customElements.define('ot-notices', Notices);

export const notices = new Notices();

/** @param {unknown} content the result of an action */
export function notify(content) {
  notices.show([...notices.notices, { content }]);
}

/** @param {string} text a change in the cluster, for screen readers */
export function announce(text) {
  notices.announce(text);
}
