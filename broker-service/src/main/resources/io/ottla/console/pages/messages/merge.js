// Builds a page of a topic with a k-way merge of its partitions by timestamp, in either direction. Each partition stays
// in offset order, so consecutive pages have every record exactly once, even if timestamps are out of order.

/** @typedef {import('./record.js').Row} Row */

/**
 * The readable offsets of a partition, from `beginning` to before `end`, and the position at which a page starts.
 *
 * @typedef {{partition: number, beginning: number, end: number, at: number}} Range
 */

/**
 * Reads at most `max` records from an offset. It may return fewer; `next` is the offset at which to continue.
 *
 * @typedef {(partition: number, offset: number, max: number) => Promise<{rows: Row[], next: number}>} Read
 */

/** A browser opens six connections to a host, and the cluster's event stream has one of them. */
const CONCURRENCY = 4;
/** A page of large records ends early. */
const MAX_PAGE_BYTES = 16 * 1024 * 1024;

/**
 * Maps items to the results of an asynchronous function, with a bounded number of calls in progress.
 *
 * @template T, R
 * @param {T[]} items
 * @param {(item: T) => Promise<R>} load
 * @returns {Promise<R[]>}
 */
export async function mapConcurrently(items, load) {
  const results = new Array(items.length);
  const remaining = items.entries();
  const work = async () => {
    for (const [i, item] of remaining) {
      results[i] = await load(item);
    }
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, work));
  return results;
}

/** A buffered iterator over one partition. */
class Lane {
  /** The records that were read and not yet taken, in the order of the merge. @type {Row[]} */
  buffer = [];
  #scanned;
  #span;
  #step;
  #read;

  /**
   * @param {Range} range
   * @param {boolean} backward
   * @param {number} step the number of records to read at a time
   * @param {Read} read
   */
  constructor(range, backward, step, read) {
    this.range = range;
    this.backward = backward;
    this.#scanned = range.at;
    this.#span = this.#step = step;
    this.#read = read;
  }

  /** The boundary between the records that were taken and the others. */
  get position() {
    return this.buffer.length > 0 ? this.buffer[0].offset + Number(this.backward) : this.#scanned;
  }

  /** Reads until the buffer has a record or the partition has no more. */
  async fill() {
    while (this.buffer.length === 0 && this.#scanned !== (this.backward ? this.range.beginning : this.range.end)) {
      await (this.backward ? this.#readBackward() : this.#readForward());
    }
  }

  async #readForward() {
    const { partition, end } = this.range;
    const { rows, next } = await this.#read(partition, this.#scanned, this.#step);
    if (next <= this.#scanned) {
      throw new Error(`Partition ${partition} returned no record at offset ${next}. Its leader may have changed.`);
    }
    this.buffer = rows.filter((row) => row.offset < end);
    this.#scanned = Math.min(next, end);
  }

  /**
   * A log can only be read forward, so this reads a window of offsets that ends at the scanned position. The window
   * shrinks if one response cannot hold it, and grows where compaction has removed most records.
   */
  async #readBackward() {
    const from = Math.max(this.range.beginning, this.#scanned - this.#span);
    const span = this.#scanned - from;
    const { rows, next } = await this.#read(this.range.partition, from, Math.min(span, 4 * this.#step));
    if (next >= this.#scanned) {
      this.buffer = rows.filter((row) => row.offset < this.#scanned).reverse();
      this.#scanned = from;
      this.#span = 2 * this.buffer.length < Math.min(span, this.#step) ? 4 * span : span;
    } else if (next > from) {
      this.#span = Math.min(next - from, Math.ceil(span / 2));
    } else {
      throw new Error(
        `Partition ${this.range.partition} returned no record at offset ${from}. Its leader may have changed.`,
      );
    }
  }
}

/**
 * Returns the records after the ranges' positions, the oldest first, or those before them, the newest first. `low` and
 * `high` are the positions from which the older and the newer page start.
 *
 * @param {Range[]} ranges
 * @param {boolean} backward
 * @param {number} limit
 * @param {Read} read
 */
export async function mergePage(ranges, backward, limit, read) {
  const filled = ranges.filter((range) => range.at !== (backward ? range.beginning : range.end)).length;
  const step = Math.min(limit, Math.ceil((2 * limit) / Math.max(1, filled)));
  const lanes = ranges.map((range) => new Lane(range, backward, step, read));
  await mapConcurrently(lanes, (lane) => lane.fill());
  /** @type {Row[]} */
  const rows = [];
  for (let bytes = 0; ;) {
    const candidates = lanes.filter((lane) => lane.buffer.length > 0);
    if (candidates.length === 0) {
      break;
    }
    const lane = candidates.reduce((a, b) => (b.buffer[0].timestamp >= a.buffer[0].timestamp === backward ? b : a));
    const row = /** @type {Row} */ (lane.buffer.shift());
    rows.push(row);
    bytes += row.size;
    if (rows.length === limit || bytes >= MAX_PAGE_BYTES) {
      break;
    }
    await lane.fill();
  }
  const started = new Map(ranges.map((range) => [range.partition, range.at]));
  const reached = new Map(lanes.map((lane) => [lane.range.partition, lane.position]));
  const [low, high] = backward ? [reached, started] : [started, reached];
  return {
    rows,
    low,
    high,
    hasOlder: ranges.some((range) => low.get(range.partition) !== range.beginning),
    hasNewer: ranges.some((range) => high.get(range.partition) !== range.end),
  };
}
