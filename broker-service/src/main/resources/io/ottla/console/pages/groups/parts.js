// The requests and the templates that the pages about groups and queues share.
import { html } from 'lit';
import { get, path, queryString } from '../../core/api.js';
import { localTime, visible } from '../../core/format.js';
import { v3 } from '../../core/session.js';
import { badge, field } from '../../ui/parts.js';

/** A browser opens six connections to a broker. The others stay free for the event stream and for the user's actions. */
export const MAX_REQUESTS = 3;

/**
 * @typedef {object} Group
 * @property {string} consumer_group_id
 * @property {string} state
 * @property {string} type
 * @property {string} partition_assignor
 * @property {{related: string} | null} coordinator
 *
 * @typedef {object} Member
 * @property {string} consumer_id
 * @property {string} client_id
 * @property {string | null} instance_id
 * @property {string} protocol
 * @property {string} host
 * @property {boolean} is_expired
 * @property {Record<string, number[]>} assigned_partitions
 *
 * @typedef {object} Lag
 * @property {string} topic_name
 * @property {number} partition_id
 * @property {number | null} current_offset
 * @property {number | null} log_end_offset
 * @property {number | null} lag
 * @property {string} consumer_id
 * @property {string} client_id
 */

/** @type {Record<string, {text: string, tone: import('../../ui/parts.js').Tone}>} */
export const STATES = {
  STABLE: { text: 'Stable', tone: 'ok' },
  RECONCILING: { text: 'Rebalancing', tone: 'warn' },
  EMPTY: { text: 'Empty', tone: 'neutral' },
};

/** @param {string} state */
export function stateBadge(state) {
  return badge(STATES[state]?.tone ?? 'neutral', STATES[state]?.text ?? state);
}

/**
 * Returns a group's path in the REST API.
 *
 * @param {string} id
 */
export function groupPath(id) {
  if (id === '.' || id === '..') {
    // A browser resolves these segments even if they are percent-encoded, so the request would reach another resource.
    throw new Error(`A browser cannot send requests for a group named "${id}". Use the command line.`);
  }
  return v3(path`/consumer-groups/${id}`);
}

/**
 * @param {string} id
 * @param {AbortSignal} [signal]
 * @returns {Promise<Lag[]>}
 */
export async function loadLags(id, signal) {
  return (await get(`${groupPath(id)}/lags`, signal)).data;
}

/**
 * @param {string} id
 * @param {AbortSignal} [signal]
 * @returns {Promise<Member[]>}
 */
export async function loadMembers(id, signal) {
  return (await get(`${groupPath(id)}/consumers`, signal)).data;
}

/** @param {Lag[]} lags */
export function topicsOf(lags) {
  return [...new Set(lags.map((one) => one.topic_name))];
}

/**
 * Sums the known lags. The sum is null if none is known, and only a lower bound unless it is `complete`.
 *
 * @param {Lag[]} lags
 */
export function totalLag(lags) {
  const known = lags.flatMap((one) => one.lag ?? []);
  return {
    sum: known.length > 0 ? known.reduce((sum, lag) => sum + lag) : null,
    complete: known.length === lags.length,
  };
}

/** @param {string} topic */
export function topicLink(topic) {
  return html`<a href=${path`topics/${topic}`}>${visible(topic)}</a>`;
}

/**
 * Returns the link to a topic's messages.
 *
 * @param {string} topic
 * @param {Record<string, string | number>} parameters
 */
export function messagesHref(topic, parameters) {
  return path`topics/${topic}/messages` + queryString(parameters);
}

/** The control for a time, which `parseTime` reads. */
export function timeField() {
  return field(
    'Time',
    html`<input name="time" type="datetime-local" step="1" required />`,
    `Local time (UTC${localTime(Date.now()).offset})`,
  );
}

/**
 * Converts the value of a `datetime-local` control to milliseconds since 1970.
 *
 * @param {string | undefined} text
 */
export function parseTime(text) {
  const ms = new Date(text ?? '').getTime();
  if (!(ms >= 0)) {
    throw new Error('Enter a date and a time.');
  }
  return ms;
}

/**
 * Maps items with a function that sends requests, for a few items at a time. Stops at the first failure.
 *
 * @template T, R
 * @param {T[]} items
 * @param {(item: T) => Promise<R>} load
 * @returns {Promise<R[]>}
 */
export async function mapLimited(items, load) {
  /** @type {R[]} */
  const results = [];
  let next = 0;
  const work = async () => {
    try {
      for (let i = next++; i < items.length; i = next++) {
        results[i] = await load(items[i]);
      }
    } finally {
      next = items.length;
    }
  };
  await Promise.all(Array.from({ length: MAX_REQUESTS }, work));
  return results;
}
