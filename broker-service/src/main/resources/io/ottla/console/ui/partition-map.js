// The replica map: a table with a row for each partition and a column for each broker.
import { html, nothing } from 'lit';
import { get } from '../core/api.js';
import { count, plural } from '../core/format.js';
import { liveQuery } from '../core/live-query.js';
import { session, v3 } from '../core/session.js';
import { icon } from './icons.js';
import { badge } from './parts.js';
import { table } from './table.js';

/**
 * @typedef {object} Partition
 * @property {string} topic
 * @property {number} partition
 * @property {number | null} leader
 * @property {number} leader_epoch
 * @property {number[]} isr
 * @property {number[]} replicas
 * @property {Map<number, number | null>} [ends] the log end offset by broker; null if the broker did not respond
 * @property {number[]} [adding] the replicas that a reassignment adds
 * @property {number[]} [removing] the replicas that a reassignment removes
 */

/**
 * Applies a `partition` event to a list. Returns the same list if the event is about another partition.
 *
 * @template {Partition} P
 * @param {P[]} partitions
 * @param {import('../core/cluster-events.js').ClusterEvent} event
 * @returns {P[]}
 */
export function applyPartitionEvent(partitions, { type, data }) {
  const index =
    type === 'partition'
      ? partitions.findIndex((one) => one.topic === data.topic && one.partition === data.partition)
      : -1;
  return index < 0 || data.leader_epoch < partitions[index].leader_epoch
    ? partitions
    : partitions.with(index, { ...partitions[index], ...data });
}

/**
 * The ids of the brokers that are not fenced. Every user may list them, but only some users get `broker` events.
 *
 * @param {import('lit').ReactiveControllerHost} host
 * @returns {import('../core/query.js').Query<number[]>}
 */
export function brokersInService(host) {
  return liveQuery(
    host,
    async (signal) => (await get(v3('/brokers'), signal)).data.map((/** @type {any} */ one) => one.broker_id),
    (/** @type {number[]} */ ids, { type, data }) =>
      type === 'broker'
        ? [...ids.filter((id) => id !== data.broker_id), ...(isInService(data.state) ? [data.broker_id] : [])]
        : ids,
    { on: (event) => event.type === 'partition' && !session.me.may.describe_cluster },
  );
}

/** @param {string} state */
function isInService(state) {
  return state === 'ACTIVE' || state === 'SHUTTING_DOWN';
}

/** @param {Partition} partition */
function health({ leader, isr, replicas, adding = [] }) {
  if (leader === null) {
    return badge('bad', 'Offline');
  }
  if (replicas.some((id) => !isr.includes(id) && !adding.includes(id))) {
    return badge('warn', 'Under-replicated');
  }
  return adding.length > 0 ? badge('info', 'Reassigning') : html`<span class="muted">Healthy</span>`;
}

/**
 * @param {Partition} partition
 * @param {number} broker
 * @param {boolean} fenced
 * @returns {[string, import('./icons.js').IconName, string]} a class, an icon and a text
 */
function replicaState({ leader, isr, ends }, broker, fenced) {
  if (fenced) {
    return ['bad', 'close', 'Offline'];
  }
  if (broker === leader) {
    return ['leader', 'star', 'Leader'];
  }
  if (isr.includes(broker)) {
    return ['neutral', 'check', 'In sync'];
  }
  const [own, leaders] = [ends?.get(broker), leader === null ? null : ends?.get(leader)];
  const lag = typeof own === 'number' && typeof leaders === 'number' ? leaders - own : 0;
  return ['warn', 'warning', lag > 0 ? `Behind by ${count(lag)}` : 'Out of sync'];
}

/**
 * @param {Partition} partition
 * @param {number} broker
 * @param {boolean} fenced
 */
function replica(partition, broker, fenced) {
  if (!partition.replicas.includes(broker)) {
    return html`<span class="visually-hidden">No replica</span>`;
  }
  const [tone, name, text] = replicaState(partition, broker, fenced);
  const end = partition.ends?.get(broker);
  const details = [
    partition.adding?.includes(broker) ? 'adding' : partition.removing?.includes(broker) ? 'removing' : '',
    end === undefined ? '' : end === null ? 'no response' : `end ${count(end)}`,
  ].filter(Boolean);
  return html`<span class="replica ${tone} ${end === null ? 'silent' : ''}">
    ${icon(name)}<span>${text}</span>${details.length > 0 ? html`<small>${details.join(', ')}</small>` : nothing}
  </span>`;
}

/**
 * @template {Partition} P
 * @param {P[]} partitions
 * @param {number[] | undefined} inService the brokers that are not fenced, if they are known
 * @param {(partition: P) => unknown} name renders the first cell of a row
 * @param {import('./table.js').Column<P>[]} more the columns after those of the brokers
 */
export function partitionMap(partitions, inService, name, more = []) {
  const brokers = [...new Set(partitions.flatMap((one) => one.replicas))].sort((a, b) => a - b);
  /** @type {import('./table.js').Column<P>[]} */
  const columns = [
    { title: 'Partition', cell: name },
    { title: 'State', cell: health },
    ...brokers.map((id) => ({
      title: `Broker ${id}`,
      cell: (/** @type {P} */ one) => replica(one, id, inService?.includes(id) === false),
    })),
    { title: 'Epoch', numeric: true, cell: (one) => count(one.leader_epoch) },
    ...more,
  ];
  return html`<div class="partition-map">
    ${table(`Replicas of ${plural(partitions.length, 'partition')}`, columns, partitions)}
  </div>`;
}
