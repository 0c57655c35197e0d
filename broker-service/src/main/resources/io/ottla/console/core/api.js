// The client of the REST API. Every URL is relative to the page, so the console works behind any path prefix.

/**
 * A request. The console shows it as a curl command before it sends it.
 *
 * @typedef {object} Call
 * @property {string} method
 * @property {string} path starts with a slash, and may have a query
 * @property {unknown} [json] the body, as a value to serialize
 * @property {string | Blob} [body] the body, verbatim; needs a Content-Type in `headers`
 * @property {Record<string, string>} [headers]
 * @property {string[]} [secrets] texts that the curl command must not show
 */

const MAX_RECENT_CALLS = 10;

/** The most recent distinct requests, the latest first. @type {Call[]} */
export const recentCalls = [];

/** Dispatches `change` when the broker stops or starts responding. */
export const connection = Object.assign(new EventTarget(), {
  /** The time of the first request without a response, or 0 if the last request had one. */
  lostAt: 0,
});

/** @type {() => Promise<void>} */
let signIn = () => Promise.reject(new ApiError(401, 'Authentication is required.'));

/** An error response, or with status 0 the lack of a response. */
export class ApiError extends Error {
  /**
   * @param {number} status
   * @param {string} message
   * @param {Record<string, any>} body
   */
  constructor(status, message, body = {}) {
    super(message);
    this.status = status;
    this.body = body;
    /** @type {number | undefined} */
    this.code = body.error_code;
    /** Whether a request that changes something may have taken effect. */
    this.unknown = body.outcome ? body.outcome === 'unknown' : status === 0 || status >= 500;
  }
}

/** @param {() => Promise<void>} handler asks for credentials; a request that got status 401 is repeated afterwards */
export function onUnauthenticated(handler) {
  signIn = handler;
}

/** @param {string} path a path of the API, which starts with a slash */
export function apiUrl(path) {
  return new URL(`..${path}`, document.baseURI).href;
}

/**
 * A template tag that percent-encodes each value: path`/topics/${name}`.
 *
 * @param {TemplateStringsArray} parts
 * @param {(string | number)[]} values
 */
export function path(parts, ...values) {
  return String.raw({ raw: parts }, ...values.map((value) => encodeURIComponent(value)));
}

/**
 * Returns a query string with its question mark, or an empty string. Empty values are omitted.
 *
 * @param {Record<string, string | number | boolean | null | undefined>} parameters
 */
export function queryString(parameters) {
  const pairs = Object.entries(parameters)
    .filter(([, value]) => value !== null && value !== undefined && value !== '')
    .map(([name, value]) => `${encodeURIComponent(name)}=${encodeURIComponent(String(value))}`);
  return pairs.length > 0 ? `?${pairs.join('&')}` : '';
}

function csrfToken() {
  return /(?:^|; )(?:__Host-)?ottla_csrf=([^;]+)/.exec(document.cookie)?.[1] ?? 'none';
}

/** @param {number} lostAt */
function setConnection(lostAt) {
  if ((lostAt === 0) !== (connection.lostAt === 0)) {
    connection.lostAt = lostAt;
    connection.dispatchEvent(new Event('change'));
  }
}

/**
 * Sends a request once, and returns the response whatever its status.
 *
 * @param {Call} call
 * @param {AbortSignal} [signal]
 */
export async function exchange(call, signal) {
  const hasJson = call.json !== undefined;
  try {
    const response = await fetch(apiUrl(call.path), {
      method: call.method,
      headers: {
        Accept: 'application/json',
        'X-Ottla-Csrf': csrfToken(),
        ...(hasJson ? { 'Content-Type': 'application/json' } : {}),
        ...call.headers,
      },
      body: hasJson ? JSON.stringify(call.json) : call.body,
      signal,
    });
    setConnection(response.status === 502 || response.status === 504 ? Date.now() : 0);
    return response;
  } catch (error) {
    if (signal?.aborted) {
      throw error;
    }
    setConnection(Date.now());
    throw new ApiError(0, 'The broker did not respond.');
  }
}

/** @param {Response} response a response with an error status */
export async function errorOf(response) {
  const body = (await response.json().catch(() => null)) ?? {};
  return new ApiError(response.status, body.message ?? `The request failed with status ${response.status}.`, body);
}

/**
 * Sends a request, and throws an ApiError unless it succeeds. If the session has expired, waits for a new sign-in.
 *
 * @param {Call} call
 * @param {AbortSignal} [signal]
 */
export async function request(call, signal) {
  const known = recentCalls.findIndex((one) => one.method === call.method && one.path === call.path);
  recentCalls.splice(known < 0 ? MAX_RECENT_CALLS - 1 : known, 1);
  recentCalls.unshift(call);
  let response = await exchange(call, signal);
  while (response.status === 401) {
    await signIn();
    response = await exchange(call, signal);
  }
  if (!response.ok) {
    throw await errorOf(response);
  }
  return response;
}

/**
 * Sends a request and parses its response. Never use it for record content, whose numbers must stay exact.
 *
 * @param {Call} call
 * @param {AbortSignal} [signal]
 * @returns {Promise<any>} null for an empty response
 */
export async function send(call, signal) {
  const text = await (await request(call, signal)).text();
  return text ? JSON.parse(text) : null;
}

/**
 * @param {string} target
 * @param {AbortSignal} [signal]
 */
export function get(target, signal) {
  return send({ method: 'GET', path: target }, signal);
}
