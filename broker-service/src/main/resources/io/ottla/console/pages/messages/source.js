// The requests that read the records of a topic, or of one of its partitions.
import { ApiError, get, path, queryString, request, send } from '../../core/api.js';
import { decode } from './decoders.js';
import { mapConcurrently, mergePage } from './merge.js';
import { formatPositions } from './positions.js';
import { toRow } from './record.js';

/**
 * @typedef {import('./positions.js').Positions} Positions
 * @typedef {import('./positions.js').Start} Start
 * @typedef {Awaited<ReturnType<typeof locate>>} Located
 */

/**
 * @typedef {object} Source
 * @property {string} topic
 * @property {number | null} partition null for all partitions
 * @property {string} [isolation] `read_uncommitted` to include the records of open and aborted transactions
 * @property {import('./record.js').Layout} [layout]
 */

const BINARY = { Accept: 'application/vnd.kafka.binary.v2+json' };

/**
 * Returns the query parameters of a page that its links to records keep.
 *
 * @param {import('../../ui/page.js').Page} page
 */
export function readParams(page) {
  const isolation = page.param('isolation') === 'read_uncommitted' ? 'read_uncommitted' : '';
  return { isolation, key_as: page.param('key_as'), value_as: page.param('value_as') };
}

/**
 * Returns the source of all partitions, with the isolation level and the decoders of a page.
 *
 * @param {import('../topics/topic-page.js').TopicPage} page
 * @returns {Source}
 */
export function sourceOf(page) {
  const { isolation, key_as: keyAs, value_as: valueAs } = readParams(page);
  return { topic: page.topic, partition: null, isolation, layout: { keyAs, valueAs } };
}

/** @param {Source} source */
export function recordsPath({ topic, partition }) {
  return partition === null ? path`/topics/${topic}/records` : path`/topics/${topic}/partitions/${partition}/records`;
}

/**
 * @param {Source} source
 * @param {{partition: number, offset: number}} position
 * @param {AbortSignal} [signal]
 * @returns {Promise<import('./record.js').BinaryRecord>}
 */
export async function readRecord({ topic, isolation, layout }, { partition, offset }, signal) {
  const query = queryString({ format: 'binary', decode: true, isolation });
  return decode(await get(`${recordsPath({ topic, partition })}/${offset}${query}`, signal), layout);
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
 * Finds a time with a read, because the route for offsets does not search the records of open transactions.
 *
 * @param {string} target the path of a read from a timestamp
 * @param {AbortSignal} signal
 * @returns {Promise<number | undefined>}
 */
async function uncommittedOffsetAt(target, signal) {
  const read = `${target}&max_records=1&isolation=read_uncommitted`;
  return (await send({ method: 'GET', path: read, headers: BINARY }, signal))[0]?.offset;
}

/**
 * Resolves a start to an offset within the range of each partition. A partition without a leader is reported as
 * unavailable, unless there is no other partition.
 *
 * @param {Source} source
 * @param {Start | Positions} start
 * @param {AbortSignal} signal
 */
export async function locate({ topic, partition, isolation }, start, signal) {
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
        if (isolation && query) {
          offsets.offset = await uncommittedOffsetAt(recordsPath({ topic, partition: one.partition }) + query, signal);
        }
        const highWatermark = Number(response.headers.get('High-Watermark') ?? offsets.end_offset);
        const [beginning, end] = [offsets.beginning_offset, isolation ? highWatermark : offsets.end_offset];
        const at = Math.max(
          beginning,
          Math.min(end, startOffset(start, one.partition, { ...offsets, end_offset: end })),
        );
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
 * @param {Source} source
 * @param {Located} located
 * @param {boolean} backward
 * @param {number} limit
 * @param {AbortSignal} signal
 */
export function readPage({ topic, isolation, layout }, { ranges, topicId }, backward, limit, signal) {
  return mergePage(ranges, backward, limit, async (partition, offset, max) => {
    const target =
      recordsPath({ topic, partition }) +
      queryString({ offset, max_records: max, topic_id: topicId, decode: true, isolation });
    const response = await request({ method: 'GET', path: target, headers: BINARY }, signal);
    /** @type {import('./record.js').BinaryRecord[]} */
    const records = await response.json();
    return { rows: records.map((one) => toRow(one, layout)), next: Number(response.headers.get('Next-Offset')) };
  });
}
