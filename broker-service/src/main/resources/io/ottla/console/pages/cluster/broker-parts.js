// What the pages show about a broker.
import { html } from 'lit';
import { get } from '../../core/api.js';
import { bytes, count } from '../../core/format.js';
import { liveQuery } from '../../core/live-query.js';
import { badge } from '../../ui/parts.js';
import { bar } from './bar.js';

/**
 * An entry of GET /ottla/v1/brokers. The sizes are null if the broker did not respond.
 *
 * @typedef {object} Broker
 * @property {number} broker_id
 * @property {string} state `ACTIVE`, `SHUTTING_DOWN` or `FENCED`
 * @property {string | null} host
 * @property {number | null} port
 * @property {string | null} rack
 * @property {number} epoch
 * @property {number} leaders
 * @property {number} replicas
 * @property {boolean} reachable
 * @property {number | null} log_bytes
 * @property {number | null} disk_total_bytes
 * @property {number | null} disk_usable_bytes
 * @property {number | null} heap_used_bytes
 * @property {number | null} heap_max_bytes
 * @property {number | null} kept_logs
 * @property {string | null} version
 * @property {string | null} degraded_reason
 * @property {string[]} [full_log_dirs]
 * @property {string[]} [diverged_replicas]
 * @property {Record<string, string>} kafka_listeners
 */

export const KEPT_LOGS =
  'Clients cannot read the records of a kept log. The broker logs the topics with event=log_kept. Delete the ' +
  '.kept.stray directories once you no longer need the records.';

export const DIVERGED_REPLICAS =
  'A diverged replica has committed records that its leader lacks, and does not replicate. Reassign its partition ' +
  'without the broker, and then with it. The broker keeps the old log as a .stray directory.';

const POLL_MS = 2000;
/** The used share of a disk from which the console warns. */
const DISK_WARNING = 0.9;

/**
 * @param {import('lit').ReactiveControllerHost} host
 * @returns {import('../../core/query.js').Query<Broker[]>}
 */
export function brokersQuery(host) {
  return liveQuery(
    host,
    async (signal) => (await get('/ottla/v1/brokers', signal)).brokers,
    (/** @type {Broker[]} */ brokers, { type, data }) =>
      type === 'broker'
        ? brokers.map((one) => (one.broker_id === data.broker_id ? { ...one, degraded_reason: null, ...data } : one))
        : brokers,
    { pollMs: POLL_MS, on: (event) => event.type === 'broker' },
  );
}

/** @param {Broker} broker */
export function brokerState({ state, reachable, degraded_reason, full_log_dirs }) {
  if (state === 'SHUTTING_DOWN') {
    return badge('warn', 'Shutting down');
  }
  if (state !== 'ACTIVE') {
    return badge('bad', 'Fenced');
  }
  if (full_log_dirs?.length) {
    return badge('warn', 'Disk full');
  }
  if (degraded_reason) {
    return badge('warn', 'Degraded');
  }
  return reachable ? badge('ok', 'In service') : badge('warn', 'No response');
}

/** @param {{host: string | null, port: number | null}} broker */
export function address({ host, port }) {
  return host === null ? '–' : `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/**
 * Returns the used share of the broker's disks, from 0 to 1, or null if it is unknown.
 *
 * @param {Broker} broker
 */
export function diskUsed({ disk_total_bytes: total, disk_usable_bytes: usable }) {
  return total && usable !== null ? 1 - usable / total : null;
}

/** @param {Broker} broker */
export function isDiskNearlyFull(broker) {
  return (diskUsed(broker) ?? 0) >= DISK_WARNING;
}

/** @param {number | null} share */
export function percent(share) {
  return share === null ? '–' : `${Math.round(share * 100)}%`;
}

/** @param {Broker} broker */
export function diskGauge(broker) {
  const used = diskUsed(broker);
  return used === null
    ? '–'
    : html`<span class="gauge">
        ${bar(used, 1, isDiskNearlyFull(broker) ? 'warn' : '')}
        <span>${percent(used)} <span class="muted">of ${bytes(broker.disk_total_bytes)}</span></span>
      </span>`;
}

/**
 * Returns by how much the broker's number of leaders differs from the mean of the brokers in service.
 *
 * @param {Broker} broker
 * @param {Broker[]} all
 */
export function leaderSkew(broker, all) {
  const active = all.filter((one) => one.state === 'ACTIVE');
  const mean = active.reduce((sum, one) => sum + one.leaders, 0) / active.length;
  if (broker.state !== 'ACTIVE' || mean === 0) {
    return '–';
  }
  const skew = Math.round((broker.leaders / mean - 1) * 100);
  return `${skew > 0 ? '+' : skew < 0 ? '−' : ''}${count(Math.abs(skew))}%`;
}
