import { pause, serverEvents } from './sse.js';

/**
 * A change in the cluster. After `reset`, events may have been missed, so a page must load its data again.
 *
 * @typedef {object} ClusterEvent
 * @property {string} type `topic`, `partition`, `key_order`, `broker`, `quorum` or `reset`
 * @property {any} data
 * @property {number} at the time of arrival
 */

const MAX_RECENT = 200;
const RETRY_MS = 500;
const POLL_MS = 5000;
const FAILURES_BEFORE_POLLING = 3;

/** @type {Set<(event: ClusterEvent) => void>} */
const listeners = new Set();
let connection = new AbortController();

/** The stream of this tab. It dispatches `change` when `live` changes. */
export const clusterEvents = Object.assign(new EventTarget(), {
  live: false,
  /** The events since the page was loaded, the latest first. @type {ClusterEvent[]} */
  recent: /** @type {ClusterEvent[]} */ ([]),
});

/**
 * @param {(event: ClusterEvent) => void} listener
 * @returns {() => void} a function that unsubscribes
 */
export function onClusterEvent(listener) {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/**
 * @param {string} type
 * @param {any} data
 */
function publish(type, data) {
  const event = { type, data, at: Date.now() };
  if (type !== 'reset') {
    clusterEvents.recent = [event, ...clusterEvents.recent.slice(0, MAX_RECENT - 1)];
  }
  listeners.forEach((listener) => listener(event));
}

/** @param {boolean} live */
function setLive(live) {
  if (live !== clusterEvents.live) {
    clusterEvents.live = live;
    clusterEvents.dispatchEvent(new Event('change'));
  }
}

/**
 * Keeps the stream open. A new stream starts with `reset`, because the pages may have loaded their data before it.
 *
 * @param {AbortSignal} signal
 */
async function follow(signal) {
  for (let failures = 1; !signal.aborted; failures++) {
    try {
      let opened = false;
      for await (const events of serverEvents('/ottla/v1/events', signal)) {
        if (events.some((event) => event.type === 'failure')) {
          break;
        }
        if (!opened) {
          opened = true;
          setLive(true);
          publish('reset', {});
        }
        failures = events.length > 0 ? 1 : failures;
        events.filter((event) => event.data).forEach((event) => publish(event.type, JSON.parse(event.data)));
      }
    } catch {
      // The status in the header shows that the stream is down.
    }
    if (signal.aborted) {
      return;
    }
    setLive(false);
    const polling = failures >= FAILURES_BEFORE_POLLING;
    await pause(polling ? POLL_MS : RETRY_MS, signal);
    if (polling && !signal.aborted) {
      publish('reset', {});
    }
  }
}

/** Opens the stream while the tab is visible. A browser allows only six connections to a host for all its tabs. */
export function followCluster() {
  connection.abort();
  connection = new AbortController();
  if (!document.hidden) {
    follow(connection.signal);
  }
}
