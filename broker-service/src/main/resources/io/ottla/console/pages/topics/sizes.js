// The sizes of topics and partitions, on the leader's disk and in the bucket of tiered storage.
import { bytes } from '../../core/format.js';

/** @typedef {{remote_bytes?: number | null}} Stored */

/** @param {Stored} topicOrPartition */
export function usesBucket(topicOrPartition) {
  return typeof topicOrPartition.remote_bytes === 'number';
}

/** @param {{leader: number | null, replicas: {broker_id: number, bytes: number | null}[]}} partition */
export function localBytes({ leader, replicas }) {
  return replicas.find((one) => one.broker_id === leader)?.bytes ?? null;
}

/** @type {import('../../ui/table.js').Column<Stored>} */
export const REMOTE_SIZE = { title: 'Remote size', numeric: true, cell: (row) => bytes(row.remote_bytes ?? null) };
