import { html, nothing } from 'lit';
import { ApiError, request } from '../core/api.js';
import { curl } from '../core/curl.js';
import { PlainElement } from './element.js';
import { notify } from './notices.js';
import { callout, command, failure, field } from './parts.js';

/**
 * A change that the user confirms in a dialog. `values` are the named form controls; a checkbox that is off is absent.
 *
 * @typedef {import('../core/api.js').Call} Call
 * @typedef {Record<string, string>} Values
 * @typedef {object} Action
 * @property {string} title
 * @property {string} submit the label of the button
 * @property {(values: Values) => unknown} [form] renders the explanation and the controls, after each input
 * @property {(values: Values) => Call | Call[]} call may throw an Error that explains invalid input
 * @property {string} [confirm] a name that the user must type, which marks the action as destructive
 * @property {boolean} [wide]
 * @property {(result: any, values: Values) => unknown} done returns the notice for the response; may throw an Error
 * @property {(error: Error) => string | undefined} [fieldOf] returns the name of the control that caused an error
 * @property {(error: Error, values: Values) => unknown} [explain] renders details below the message of an error
 */

/**
 * Sends requests one at a time, and stops at the first failure. Returns the last result and the broker's warnings.
 *
 * @param {Call[]} calls
 */
async function sendAll(calls) {
  const warnings = new Set();
  let result;
  for (const [index, call] of calls.entries()) {
    const response = await request(call).catch((error) => {
      error.message += index > 0 ? ` The first ${index} of ${calls.length} requests had succeeded.` : '';
      throw error;
    });
    warnings.add(response.headers.get('Warning')?.replaceAll('299 - ', ''));
    result = JSON.parse((await response.text()) || 'null');
  }
  return { result, warning: [...warnings].filter(Boolean).join(' ') };
}

class ActionDialog extends PlainElement {
  /** @type {Values} */
  #values = {};
  /** @type {Error | undefined} */
  #error;
  /** The values of the last request. @type {Values} */
  #sent = {};
  #sending = false;
  /** @type {{result: any, values: Values} | null} */
  #outcome = null;
  #action;
  #resolve;

  /**
   * @param {Action} action
   * @param {(outcome: {result: any, values: Values} | null) => void} resolve
   */
  constructor(action, resolve) {
    super();
    this.#action = action;
    this.#resolve = resolve;
  }

  get #dialog() {
    return /** @type {HTMLDialogElement} */ (this.querySelector('dialog'));
  }

  firstUpdated() {
    this.#dialog.showModal();
  }

  /** Reads the controls after each render, because the form may have added or removed some. */
  updated() {
    const form = /** @type {HTMLFormElement} */ (this.querySelector('form'));
    const values = /** @type {Values} */ (Object.fromEntries(new FormData(form)));
    if (JSON.stringify(values) !== JSON.stringify(this.#values)) {
      this.#values = values;
      queueMicrotask(() => this.requestUpdate());
    }
  }

  /** @param {SubmitEvent} event */
  async #submit(event) {
    event.preventDefault();
    if (this.#sending) {
      return;
    }
    this.#sending = true;
    this.#sent = this.#values;
    this.#error = undefined;
    this.querySelector('[aria-invalid]')?.removeAttribute('aria-invalid');
    this.requestUpdate();
    try {
      const { result, warning } = await sendAll([this.#action.call(this.#values)].flat());
      const notice = this.#action.done(result, this.#values);
      notify(warning ? html`${notice} <span>Warning: ${warning}</span>` : notice);
      this.#outcome = { result, values: this.#values };
      this.#dialog.close();
    } catch (error) {
      this.#error = /** @type {Error} */ (error);
      const control = this.querySelector(`[name="${this.#action.fieldOf?.(this.#error) ?? ''}"]`);
      control?.setAttribute('aria-invalid', 'true');
      control?.setAttribute('aria-describedby', 'action-error');
      /** @type {HTMLElement | null} */ (control)?.focus();
    }
    this.#sending = false;
    this.requestUpdate();
  }

  #closed() {
    this.remove();
    this.#resolve(this.#outcome);
  }

  #preview() {
    try {
      const calls = [this.#action.call(this.#values)].flat();
      return command(calls.map((call) => curl(call)).join('\n'));
    } catch (error) {
      return html`<p class="muted">${/** @type {Error} */ (error).message}</p>`;
    }
  }

  render() {
    const { title, submit, form, confirm, wide } = this.#action;
    const unknown = this.#error instanceof ApiError && this.#error.unknown;
    const unconfirmed = confirm !== undefined && this.#values.confirmation !== confirm;
    const keepOpen = (/** @type {Event} */ event) => this.#sending && event.preventDefault();
    return html`<dialog class=${wide ? 'wide' : ''} aria-labelledby="action-title" @close=${this.#closed} @cancel=${keepOpen}>
      <form class="stack" @submit=${this.#submit} @input=${() => this.requestUpdate()}>
        <h2 id="action-title">${title}</h2>
        ${form?.(this.#values)}
        ${
          confirm === undefined
            ? nothing
            : field(
                `Type ${confirm} to confirm`,
                html`<input name="confirmation" autocomplete="off" spellcheck="false" />`,
              )
        }
        ${this.#error ? html`<div class="stack" id="action-error">${failure(this.#error)}${this.#action.explain?.(this.#error, this.#sent)}</div>` : nothing}
        ${unknown ? callout('warn', 'The request may have taken effect. Check before you send it again.') : nothing}
        <div>
          <h3>The same with curl</h3>
          ${this.#preview()}
        </div>
        <div class="row end">
          <button type="button" ?disabled=${this.#sending} @click=${() => this.#dialog.close()}>Cancel</button>
          <button class=${confirm === undefined ? 'primary' : 'danger'} ?disabled=${unconfirmed} aria-disabled=${this.#sending}>
            ${submit}
          </button>
        </div>
      </form>
    </dialog>`;
  }
}
customElements.define('ot-action', ActionDialog);

/**
 * Opens the dialog of an action. It shows the equivalent curl command, and stays open until the request succeeds.
 *
 * @param {Action} action
 * @returns {Promise<{result: any, values: Values} | null>} null if the user has cancelled
 */
export function act(action) {
  return new Promise((resolve) => document.body.append(new ActionDialog(action, resolve)));
}
