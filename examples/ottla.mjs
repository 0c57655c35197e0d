// A minimal client of Ottla's REST API, with retries and failover.
import { setTimeout as sleep } from 'node:timers/promises';

const LOCAL_CLUSTER = 'http://127.0.0.1:8081,http://127.0.0.1:8082,http://127.0.0.1:8083';
/** This limit must exceed the query parameter `timeout` of every request. */
const RESPONSE_TIMEOUT_MS = 20_000;

export const brokers = (process.env.OTTLA_SERVER || LOCAL_CLUSTER).split(',').map((url) => new URL(url));
let current = 0;

/** @typedef {{status: number, headers: Headers, body: any}} Reply */

/**
 * Sends a request, and retries it at the next broker until it succeeds or fails permanently. A failed attempt may have
 * taken effect, so the request must be safe to repeat.
 *
 * @param {string} method
 * @param {string} path
 * @param {object} [options]
 * @param {unknown} [options.body] is sent as JSON
 * @param {Record<string, string>} [options.headers]
 * @param {number[]} [options.allow] the error statuses to return instead of throwing
 * @returns {Promise<Reply>}
 */
export async function request(method, path, { body, headers, allow = [] } = {}) {
  const init = {
    method,
    body: JSON.stringify(body),
    headers: new Headers({ 'Content-Type': 'application/json', ...headers }),
  };
  while (true) {
    const url = new URL(path, brokers[current]);
    const reply = await attempt(url, init);
    if (reply && !isTemporary(reply)) {
      if (reply.status < 300 || allow.includes(reply.status)) return reply;
      throw new Error(`${method} ${url} failed with status ${reply.status}: ${JSON.stringify(reply.body)}`);
    }
    console.warn(`retrying ${method} ${url}: ${reply?.body?.message ?? reply?.status ?? 'no response'}`);
    current = (current + 1) % brokers.length;
    await sleep(1000 * (Number(reply?.headers.get('Retry-After')) || 0.5));
  }
}

/**
 * @param {URL} url
 * @param {RequestInit} init
 * @returns {Promise<Reply | null>} null if no complete response has arrived
 */
async function attempt(url, init) {
  try {
    const response = await fetch(url, { ...init, signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS) });
    const text = await response.text();
    const isJson = text !== '' && response.headers.get('Content-Type')?.includes('json');
    return { status: response.status, headers: response.headers, body: isJson ? JSON.parse(text) : text };
  } catch {
    return null;
  }
}

/** @param {Reply} reply */
function isTemporary({ status, body }) {
  return status === 408 || status === 429 || status >= 500 || body?.outcome === 'unknown';
}
