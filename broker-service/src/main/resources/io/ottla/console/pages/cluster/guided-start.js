import { html, nothing } from 'lit';
import { apiUrl, get, path, request, send } from '../../core/api.js';
import { curl, shellQuote } from '../../core/curl.js';
import { visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { navigate, withQuery } from '../../core/router.js';
import { session, v3 } from '../../core/session.js';
import { PlainElement } from '../../ui/element.js';
import { icon } from '../../ui/icons.js';
import { card, command, failure, field } from '../../ui/parts.js';

/**
 * @typedef {import('../../core/api.js').Call} Call
 * @typedef {{text: string, href: string}} FirstRecord
 */

const PARTITIONS = 3;
const POLL_MS = 1000;
const MAX_SHOWN_CHARACTERS = 2000;

function newKey() {
  return crypto.getRandomValues(new BigUint64Array(1))[0].toString(36);
}

/**
 * Shows a request as a curl command and as a command of the CLI.
 *
 * @param {Call} call
 * @param {string} cli
 */
function commands(call, cli) {
  const server = shellQuote(apiUrl('/').replace(/\/$/, ''));
  const credentials = session.me.login.includes('basic')
    ? `--user ${shellQuote(session.userName)}`
    : '--token-file FILE';
  return html`<div class="commands">
    <div><h4>With curl</h4>${command(curl(call))}</div>
    <div><h4>With the CLI</h4>${command(`${cli} --server ${server}${session.isSignedIn ? ` ${credentials}` : ''}`)}</div>
  </div>`;
}

/**
 * Guides the user through a first topic and a first record. The current step follows from the state of the cluster, so
 * the guide also advances when the user runs its commands in a terminal. Dispatches `close` when the user dismisses it.
 */
class GuidedStart extends PlainElement {
  static properties = { chosen: { attribute: false }, hasTopics: { attribute: false } };
  #name = 'orders';
  #value = '{"hello":"world"}';
  #idempotencyKey = newKey();
  #sending = false;
  /** Whether the next step takes the focus, because the user has completed this step in the page. */
  #movesFocus = false;
  #shownStep = 0;
  /** @type {Error | undefined} */
  #error;

  /** A topic that was created outside this page. @type {Query<string | undefined>} */
  #existing = new Query(
    this,
    async (signal) =>
      this.hasTopics && !this.chosen ? (await get('/ottla/v1/topics?page_size=1', signal)).topics[0]?.name : undefined,
    { key: () => [this.hasTopics, this.chosen] },
  );

  /** @type {Query<FirstRecord | undefined>} */
  #record = new Query(this, (signal) => this.#readFirstRecord(signal), { key: () => this.#topic, pollMs: POLL_MS });

  constructor() {
    super();
    /** The topic that the user has created in this page. */
    this.chosen = '';
    this.hasTopics = false;
  }

  /** @returns {string | undefined} */
  get #topic() {
    return this.chosen || this.#existing.value;
  }

  get #step() {
    return this.#topic ? (this.#record.value ? 3 : 2) : 1;
  }

  /** @returns {Call} */
  get #createCall() {
    return { method: 'POST', path: v3('/topics'), json: { topic_name: this.#name, partitions_count: PARTITIONS } };
  }

  /** @returns {Call} */
  get #produceCall() {
    const headers = { 'Content-Type': 'application/json', 'Idempotency-Key': this.#idempotencyKey };
    return { method: 'POST', path: path`/topics/${this.#topic ?? ''}/records`, headers, body: this.#value };
  }

  /** @returns {Call} */
  get #readCall() {
    const headers = { Accept: 'application/vnd.ottla.auto.v2+json' };
    return { method: 'GET', path: path`/topics/${this.#topic ?? ''}/records?offset=earliest&max_records=1`, headers };
  }

  /**
   * @param {AbortSignal} signal
   * @returns {Promise<FirstRecord | undefined>}
   */
  async #readFirstRecord(signal) {
    if (!this.#topic || this.#record.value) {
      return this.#record.value;
    }
    // The response is shown as text, because parsing it would round large numbers in the value.
    const text = await (await request(this.#readCall, signal)).text();
    const [record] = JSON.parse(text);
    return record && { text, href: path`topics/${record.topic}/messages/${record.partition}/${record.offset}` };
  }

  /**
   * @param {Event} event
   * @param {Call} call
   * @param {() => void} done
   */
  async #submit(event, call, done) {
    event.preventDefault();
    if (this.#sending) {
      return;
    }
    this.#sending = true;
    this.#error = undefined;
    this.requestUpdate();
    try {
      this.#movesFocus = true;
      await send(call);
      done();
    } catch (error) {
      this.#error = /** @type {Error} */ (error);
    }
    this.#sending = false;
    this.requestUpdate();
  }

  willUpdate() {
    this.#error = this.#step === this.#shownStep ? this.#error : undefined;
  }

  updated() {
    if (this.#step !== this.#shownStep && this.#movesFocus) {
      this.#movesFocus = false;
      /** @type {HTMLElement | null} */ (this.querySelector('[aria-current] :is(input, a)'))?.focus();
    }
    this.#shownStep = this.#step;
  }

  /**
   * @param {{label: string, value: string, hint: string, button: string}} texts
   * @param {(value: string) => void} change
   * @param {(event: Event) => void} submit
   */
  #form({ label, value, hint, button }, change, submit) {
    const input = (/** @type {Event} */ event) => {
      change(/** @type {HTMLInputElement} */ (event.target).value);
      this.requestUpdate();
    };
    const error = this.#error ?? this.#record.error;
    return html`<form class="stack" @submit=${submit}>
      ${field(label, html`<input required autocomplete="off" spellcheck="false" .value=${value} @input=${input} />`, hint)}
      ${error ? failure(error) : nothing}
      <div><button class="primary" aria-disabled=${this.#sending}>${button}</button></div>
    </form>`;
  }

  #createStep() {
    const name = this.#name;
    const hint = `A topic is a log of records. This topic gets ${PARTITIONS} partitions.`;
    return html`${this.#form(
      { label: 'Topic name', value: name, hint, button: 'Create topic' },
      (value) => (this.#name = value),
      (event) =>
        this.#submit(event, this.#createCall, () => this.isConnected && navigate(withQuery({ start: name }), true)),
    )}
    ${commands(this.#createCall, `ottla topics create ${shellQuote(name)} --partitions ${PARTITIONS}`)}`;
  }

  /** @param {string} topic */
  #produceStep(topic) {
    const change = (/** @type {string} */ value) => {
      this.#value = value;
      this.#idempotencyKey = newKey();
    };
    return html`${this.#form(
      { label: 'Value', value: this.#value, hint: 'Enter a JSON value.', button: 'Produce record' },
      change,
      (event) => this.#submit(event, this.#produceCall, () => this.#record.refresh()),
    )}
    ${commands(this.#produceCall, `printf '%s\\n' ${shellQuote(this.#value)} | ottla produce ${shellQuote(topic)}`)}`;
  }

  /**
   * @param {string} topic
   * @param {FirstRecord} record
   */
  #readStep(topic, { text, href }) {
    return html`<div class="stack">
        <p>The cluster has stored the record. A consumer receives it with its partition and offset:</p>
        <pre class="first-record">${visible(text.slice(0, MAX_SHOWN_CHARACTERS))}</pre>
        <div><a class="button primary" href=${href}>Open the record</a></div>
      </div>
      ${commands(this.#readCall, `ottla consume ${shellQuote(topic)} --from-beginning`)}`;
  }

  render() {
    const topic = this.#topic;
    const record = this.#record.value;
    const steps = [
      {
        title: topic
          ? html`Created the topic <a href=${path`topics/${topic}`}>${visible(topic)}</a>`
          : 'Create a topic',
        body: () => this.#createStep(),
      },
      { title: record ? 'Produced a record' : 'Produce a record', body: () => topic && this.#produceStep(topic) },
      { title: 'Read the record', body: () => topic && record && this.#readStep(topic, record) },
    ];
    const close = () => this.dispatchEvent(new Event('close'));
    return card(
      'Get started',
      html`<ol class="steps">
        ${steps.map(({ title, body }, i) => {
          const isCurrent = i + 1 === this.#step;
          const isDone = i + 1 < this.#step;
          return html`<li class=${isDone ? 'done' : ''} aria-current=${isCurrent ? 'step' : nothing}>
            <span class="number" aria-hidden="true">${isDone ? icon('check') : i + 1}</span>
            <h3>${title}</h3>
            ${isCurrent ? html`<div class="step">${body()}</div>` : nothing}
          </li>`;
        })}
      </ol>`,
      topic ? html`<button class="small" @click=${close}>Close the guide</button>` : nothing,
    );
  }
}
customElements.define('ot-guided-start', GuidedStart);
