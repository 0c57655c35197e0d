// The requests that read the records of a topic, or of one of its partitions.
import { ApiError, get, path, queryString, request } from '../../core/api.js';
import { mapConcurrently, mergePage } from './merge.js';
import { formatPositions } from './positions.js';
import { toRow } from './record.js';

/**
 * @typedef {import('./positions.js').Positions} Positions
 * @typedef {import('./positions.js').Start} Start
 * @typedef {{topic: string, partition: number | null}} Source `partition` is null for all partitions
 * @typedef {Awaited<ReturnType<typeof locate>>} Located
 */

const BINARY = { Accept: 'application/vnd.kafka.binary.v2+json' };

/** @param {Source} source */
export function recordsPath({ topic, partition }) {
  return partition === null ? path`/topics/${topic}/records` : path`/topics/${topic}/partitions/${partition}/records`;
}

/**
 * @param {string} topic
 * @param {{partition: number, offset: number}} position
 * @param {AbortSignal} [signal]
 * @returns {Promise<import('./record.js').BinaryRecord>}
 */
export function readRecord(topic, { partition, offset }, signal) {
  return get(`${recordsPath({ topic, partition })}/${offset}?format=binary&decode=true`, signal);
}

/**
 * @param {Start | Positions} start
 * @param {number} partition
 * @param {{beginning_offset: number, end_offset: number, offset?: number | null}} offsets
 */
function startOffset(start, partition, { beginning_offset: beginning, end_offset: end, offset }) {
  if (start instanceof Map) {
    return start.get(partition) ?? beginning;
  }
  const absolute = start.value < 0 ? end + start.value : start.value;
  return { latest: end, earliest: beginning, offset: absolute, time: offset ?? end }[start.kind];
}

/**
 * Resolves a start to an offset within the range of each partition. A partition without a leader is reported as
 * unavailable, unless there is no other partition.
 *
 * @param {Source} source
 * @param {Start | Positions} start
 * @param {AbortSignal} signal
 */
export async function locate({ topic, partition }, start, signal) {
  const partitions =
    partition === null ? await get(path`/topics/${topic}/partitions`, signal) : [{ partition, leader: 0 }];
  const query = queryString({ timestamp: !(start instanceof Map) && start.kind === 'time' ? start.value : null });
  /** @type {string | undefined} */
  let topicId;
  /** @type {number[]} */
  const unavailable = [];
  const found = await mapConcurrently(partitions, async (/** @type {{partition: number, leader: number}} */ one) => {
    try {
      if (one.leader >= 0) {
        const target = path`/topics/${topic}/partitions/${one.partition}/offsets` + query;
        const response = await request({ method: 'GET', path: target }, signal);
        topicId = /[\da-f-]{36}/.exec(response.headers.get('ETag') ?? '')?.[0];
        const offsets = await response.json();
        const [beginning, end] = [offsets.beginning_offset, offsets.end_offset];
        const at = Math.max(beginning, Math.min(end, startOffset(start, one.partition, offsets)));
        return [{ partition: one.partition, beginning, end, at }];
      }
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 503 && partitions.length > 1)) {
        throw error;
      }
    }
    unavailable.push(one.partition);
    return [];
  });
  if (unavailable.length === partitions.length) {
    throw new ApiError(503, 'No partition of the topic has a leader.');
  }
  return { ranges: found.flat(), unavailable: unavailable.sort((a, b) => a - b), topicId };
}

/**
 * Returns the cursor of the located positions, or undefined if a cursor cannot express them.
 *
 * @param {Located} located
 */
export function cursorOf({ ranges, unavailable, topicId }) {
  const positions = new Map(ranges.map((range) => [range.partition, range.at]));
  return topicId && unavailable.length === 0 ? `${formatPositions(positions)}@${topicId}` : undefined;
}

/**
 * Reads the records after the located positions, or those before them.
 *
 * @param {string} topic
 * @param {Located} located
 * @param {boolean} backward
 * @param {number} limit
 * @param {AbortSignal} signal
 */
export function readPage(topic, { ranges, topicId }, backward, limit, signal) {
  return mergePage(ranges, backward, limit, async (partition, offset, max) => {
    const target =
      recordsPath({ topic, partition }) + queryString({ offset, max_records: max, topic_id: topicId, decode: true });
    const response = await request({ method: 'GET', path: target, headers: BINARY }, signal);
    return { rows: (await response.json()).map(toRow), next: Number(response.headers.get('Next-Offset')) };
  });
}
