import { Query } from './query.js';

/** @typedef {import('./cluster-events.js').ClusterEvent} ClusterEvent */

/**
 * A query whose value follows the cluster's events without waiting for another request. An event carries a whole state,
 * so the events that arrive during a request are applied to its response as well.
 *
 * @template T
 * @param {import('lit').ReactiveControllerHost} host
 * @param {(signal: AbortSignal) => Promise<T>} load
 * @param {(value: T, event: ClusterEvent) => T} apply returns its argument if the event changes nothing
 * @param {import('./query.js').QueryOptions} options
 */
export function liveQuery(host, load, apply, options = {}) {
  /** The events since the start of each request in progress. @type {Set<ClusterEvent[]>} */
  const requests = new Set();

  const loadAndCatchUp = async (/** @type {AbortSignal} */ signal) => {
    /** @type {ClusterEvent[]} */
    const events = [];
    requests.add(events);
    const response = await load(signal).finally(() => requests.delete(events));
    return events.reduce(apply, /** @type {T} */ (response));
  };

  const on = (/** @type {ClusterEvent} */ event) => {
    requests.forEach((events) => events.push(event));
    const next = query.value === undefined ? undefined : apply(query.value, event);
    if (next !== query.value) {
      query.value = next;
      host.requestUpdate();
    }
    return options.on?.(event) ?? false;
  };

  /** @type {Query<T>} */
  const query = new Query(host, loadAndCatchUp, { ...options, on });
  return query;
}
