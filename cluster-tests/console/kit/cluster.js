// The local cluster that the tests run against. OTTLA_CONSOLE_CLUSTER is its data directory.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

export const root = fileURLToPath(new URL('../../..', import.meta.url));
export const dataDir = process.env.OTTLA_CONSOLE_CLUSTER ?? join(root, 'cluster-tests/target/clusters/console');

/** The password of `admin`, and of the users that tests create. */
export const PASSWORD = 'a password for the tests';

/** Runs a command of the CLI on the cluster, and returns its output. */
export async function ottla(...args) {
  const env = { ...process.env, OTTLA_NO_BUILD: '1', OTTLA_NO_AOT: '1' };
  const launcher = process.env.OTTLA_CONSOLE_LAUNCHER ?? join(root, 'ottla');
  return (await promisify(execFile)(launcher, [...args, '--data-dir', dataDir], { env })).stdout;
}

let status;

/** Returns the nodes as `ottla status --json` reported them when the cluster or a node was last started. */
export function nodes() {
  return (status ??= JSON.parse(readFileSync(join(dataDir, 'status.json'), 'utf8'))).nodes;
}

/** Returns the client URL of a broker, by default the first one. */
export function brokerUrl(id) {
  return nodes().find((node) => node.clientUrl && (id === undefined || node.id === id)).clientUrl;
}

/** Kills a node with SIGKILL. Returns a function that starts it again; it is also started when the test ends. */
export async function kill(t, id) {
  const running = JSON.parse(await ottla('status', '--json').catch((failed) => failed.stdout));
  let started;
  const start = () => (started ??= ottla('node', 'start', String(id)));
  t.after(start);
  process.kill(running.nodes.find((node) => node.id === id).pid, 'SIGKILL');
  return start;
}

/** Sends a request as `admin`, which a cluster without authentication ignores. Fails unless the status is 2xx. */
export async function api(method, path, body, headers = {}) {
  const verbatim = typeof body === 'string' || body instanceof Uint8Array;
  const response = await fetch(brokerUrl() + path, {
    method,
    headers: {
      Authorization: `Basic ${btoa(`admin:${PASSWORD}`)}`,
      ...(body === undefined ? {} : { 'Content-Type': 'application/json' }),
      ...headers,
    },
    body: verbatim || body === undefined ? body : JSON.stringify(body),
  });
  const text = await response.text();
  assert.ok(response.ok, `${method} ${path} returned ${response.status}: ${text}`);
  return text ? JSON.parse(text) : null;
}

/** Like {@link api}, for a path below the cluster in the v3 API. */
export async function v3(method, path, body) {
  return api(method, `/v3/clusters/${(await api('GET', '/ottla/v1/me')).cluster_id}${path}`, body);
}

/** Returns a name that no other test uses. */
export function uniqueName(prefix) {
  return `${prefix}-${Math.random().toString(36).slice(2, 7)}`;
}

/** Creates a topic that is deleted when the test ends, and returns its name. */
export async function createTopic(t, prefix, partitions = 1, more = {}) {
  const name = uniqueName(prefix);
  await v3('POST', '/topics', { topic_name: name, partitions_count: partitions, ...more });
  t.after(() => v3('DELETE', `/topics/${name}`).catch(() => {}));
  return name;
}

/** Repeats an assertion until it passes, and returns its result. Throws its last failure after the timeout. */
export async function eventually(check, timeoutMs = 20_000) {
  for (const deadline = Date.now() + timeoutMs; ; await sleep(50)) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > deadline) {
        throw error;
      }
    }
  }
}
