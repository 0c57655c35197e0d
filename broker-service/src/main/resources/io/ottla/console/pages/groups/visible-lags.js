import { loadLags, loadMembers, MAX_REQUESTS, topicsOf, totalLag } from './parts.js';

const REFRESH_MS = 5000;
const CHECK_MS = 250;

/**
 * @typedef {object} Progress
 * @property {number} members
 * @property {string[]} topics
 * @property {ReturnType<typeof totalLag>} lag
 * @property {number} change of the lag since the previous request
 *
 * @typedef {{loadedAt: number, value?: Progress, error?: Error}} Entry
 */

/**
 * A reactive controller that loads the lag and the members of the groups whose rows are on the screen. A row is an
 * element of the host with the attribute `data-group`.
 */
export class VisibleLags {
  /** @type {Map<string, Entry>} */
  #entries = new Map();
  /** @type {Set<string>} */
  #loading = new Set();
  #connection = new AbortController();
  /** @type {ReturnType<typeof setInterval> | undefined} */
  #timer;
  #host;

  /** @param {import('lit').LitElement} host */
  constructor(host) {
    this.#host = host;
    host.addController(this);
  }

  /** @param {string} id */
  of(id) {
    return this.#entries.get(id);
  }

  hostConnected() {
    this.#connection = new AbortController();
    this.#timer = setInterval(() => this.#loadDue(), CHECK_MS);
  }

  hostDisconnected() {
    clearInterval(this.#timer);
    this.#connection.abort();
  }

  hostUpdated() {
    this.#loadDue();
  }

  /** Starts the requests for the visible rows that have waited longest, and forgets the rows of other pages. */
  #loadDue() {
    if (document.hidden || this.#connection.signal.aborted) {
      return;
    }
    const rows = [...this.#host.querySelectorAll('[data-group]')].map((element) => ({
      id: element.getAttribute('data-group') ?? '',
      isEmpty: element.getAttribute('data-state') === 'EMPTY',
      box: element.getBoundingClientRect(),
    }));
    this.#entries = new Map([...this.#entries].filter(([id]) => rows.some((row) => row.id === id)));
    const loadedAt = (/** @type {string} */ id) => this.of(id)?.loadedAt ?? 0;
    rows
      .filter(({ box }) => box.bottom > 0 && box.top < innerHeight)
      .filter(({ id }) => !this.#loading.has(id) && Date.now() - loadedAt(id) >= REFRESH_MS)
      .sort((one, other) => loadedAt(one.id) - loadedAt(other.id))
      .slice(0, MAX_REQUESTS - this.#loading.size)
      .forEach(({ id, isEmpty }) => this.#load(id, isEmpty));
  }

  /**
   * @param {string} id
   * @param {boolean} isEmpty whether the group can have only members with a manual assignment
   */
  async #load(id, isEmpty) {
    const { signal } = this.#connection;
    this.#loading.add(id);
    try {
      const lags = await loadLags(id, signal);
      const members = isEmpty && !lags.some((one) => one.consumer_id) ? [] : await loadMembers(id, signal);
      const lag = totalLag(lags);
      const before = this.of(id)?.value?.lag;
      const value = {
        members: members.filter((one) => !one.is_expired).length,
        topics: topicsOf(lags),
        lag,
        change: lag.complete && before?.complete ? (lag.sum ?? 0) - (before.sum ?? 0) : 0,
      };
      this.#entries.set(id, { loadedAt: Date.now(), value });
    } catch (error) {
      this.#entries.set(id, { loadedAt: Date.now(), error: /** @type {Error} */ (error) });
    }
    this.#loading.delete(id);
    this.#host.requestUpdate();
  }
}
