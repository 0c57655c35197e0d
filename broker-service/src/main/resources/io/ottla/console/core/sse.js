import { request } from './api.js';

/**
 * @typedef {object} ServerEvent
 * @property {string} type `message` unless the event has a name
 * @property {string} data
 * @property {string | undefined} id
 */

/**
 * Reads server-sent events until the stream ends, and yields those of each chunk together. Unlike EventSource, it can
 * be aborted, reports the status of an error, and stops reading while its consumer is busy.
 *
 * @param {string} target
 * @param {AbortSignal} signal
 * @param {string} [lastEventId]
 * @returns {AsyncGenerator<ServerEvent[]>} the first array is empty and shows that the stream is open
 */
export async function* serverEvents(target, signal, lastEventId) {
  const headers = { Accept: 'text/event-stream', ...(lastEventId ? { 'Last-Event-ID': lastEventId } : {}) };
  const response = await request({ method: 'GET', path: target, headers }, signal);
  const reader = /** @type {NonNullable<Response['body']>} */ (response.body)
    .pipeThrough(new TextDecoderStream())
    .getReader();
  try {
    yield [];
    let rest = '';
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      if (!chunk.value.includes('\n')) {
        rest += chunk.value; // Searching a large event again for each of its chunks would take quadratic time.
        continue;
      }
      const blocks = (rest + chunk.value).split('\n\n');
      rest = blocks.pop() ?? '';
      yield blocks.map(parse).filter((event) => event.data !== '' || event.id !== undefined);
    }
  } finally {
    reader.cancel().catch(() => {});
  }
}

/**
 * @param {string} block
 * @returns {ServerEvent}
 */
function parse(block) {
  /** @type {ServerEvent} */
  const event = { type: 'message', data: '', id: undefined };
  for (const line of block.split('\n')) {
    const colon = line.indexOf(':');
    const value = line.slice(line[colon + 1] === ' ' ? colon + 2 : colon + 1);
    if (line.startsWith('data:')) {
      event.data = event.data ? `${event.data}\n${value}` : value;
    } else if (line.startsWith('event:')) {
      event.type = value;
    } else if (line.startsWith('id:')) {
      event.id = value;
    }
  }
  return event;
}

/**
 * Resolves after a time, or as soon as the signal is aborted.
 *
 * @param {number} ms
 * @param {AbortSignal} signal
 * @returns {Promise<void>}
 */
export function pause(ms, signal) {
  return new Promise((resolve) => {
    const timer = setTimeout(done, signal.aborted ? 0 : ms);
    signal.addEventListener('abort', done);
    function done() {
      clearTimeout(timer);
      signal.removeEventListener('abort', done);
      resolve();
    }
  });
}
