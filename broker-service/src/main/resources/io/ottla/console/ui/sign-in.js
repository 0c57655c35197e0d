import { html, nothing } from 'lit';
import { errorOf, exchange } from '../core/api.js';
import { session } from '../core/session.js';
import { PlainElement } from './element.js';
import { failure, field } from './parts.js';

/** @param {string} text */
function base64(text) {
  return btoa(String.fromCharCode(...new TextEncoder().encode(text)));
}

/** Returns the error of a sign-out before the page was reloaded, once. */
export function takeSignOutError() {
  const message = history.state?.signOutError;
  if (!message) {
    return undefined;
  }
  history.replaceState(null, '');
  return new Error(`Signing out failed. ${message}`);
}

/** Exchanges credentials for a session cookie. The page below the dialog keeps its state. */
class SignIn extends PlainElement {
  #useToken = false;
  #sending = false;
  /** @type {Error | undefined} */
  #error;
  #done;

  /** @param {() => void} done */
  constructor(done) {
    super();
    this.#done = done;
    this.#error = takeSignOutError();
  }

  firstUpdated() {
    this.querySelector('dialog')?.showModal();
  }

  /** @param {SubmitEvent} event */
  async #submit(event) {
    event.preventDefault();
    if (this.#sending) {
      return;
    }
    this.#sending = true;
    const form = new FormData(/** @type {HTMLFormElement} */ (event.target));
    const authorization = this.#useToken
      ? `Bearer ${String(form.get('token')).replace(/[^!-~]/g, '')}`
      : `Basic ${base64(`${form.get('user')}:${form.get('password')}`)}`;
    try {
      const response = await exchange({
        method: 'POST',
        path: '/ottla/v1/login',
        headers: { Authorization: authorization },
      });
      if (!response.ok) {
        throw await errorOf(response);
      }
      this.remove();
      this.#done();
    } catch (error) {
      this.#error = /** @type {Error} */ (error);
    }
    this.#sending = false;
    this.requestUpdate();
  }

  #switchMethod() {
    this.#useToken = !this.#useToken;
    this.#error = undefined;
    this.requestUpdate();
  }

  render() {
    const user = session.isSignedIn ? session.userName : '';
    const reopen = () => this.isConnected && this.querySelector('dialog')?.showModal();
    return html`<dialog class="sign-in" aria-labelledby="sign-in-title" @close=${reopen}>
      <form class="stack" @submit=${this.#submit}>
        <h2 id="sign-in-title">Sign in to Ottla</h2>
        ${user ? html`<p class="muted">Your session has ended. Sign in to continue where you were.</p>` : nothing}
        ${
          this.#useToken
            ? field(
                'Access token or API key',
                html`<input name="token" type="password" required />`,
                'An API key has the form ID.SECRET.',
              )
            : html`${field('User name', html`<input name="user" autocomplete="username" value=${user} required />`)}
            ${field('Password', html`<input name="password" type="password" autocomplete="current-password" required />`)}`
        }
        ${this.#error ? failure(this.#error) : nothing}
        <button class="primary">Sign in</button>
        <button type="button" class="plain link" @click=${this.#switchMethod}>
          ${this.#useToken ? 'Use a password instead' : 'Use a token or an API key instead'}
        </button>
      </form>
    </dialog>`;
  }
}
customElements.define('ot-sign-in', SignIn);

/** @type {Promise<void> | undefined} */
let pending;

/** Asks for credentials. All requests that need them wait for the same dialog. */
export function signIn() {
  pending ??= new Promise((resolve) => {
    document.body.append(
      new SignIn(() => {
        pending = undefined;
        resolve();
        dispatchEvent(new Event('signin'));
      }),
    );
  });
  return pending;
}
