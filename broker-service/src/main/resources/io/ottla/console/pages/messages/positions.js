// Positions in a topic, as they appear in the page's URL and in the API's cursors.

/**
 * An offset for each of some partitions.
 *
 * @typedef {Map<number, number>} Positions
 */

/**
 * Where a list starts. A negative offset counts from the end of each partition, and a time is in milliseconds.
 *
 * @typedef {{kind: 'latest' | 'earliest' | 'offset' | 'time', value: number}} Start
 */

/**
 * Parses the query parameter `from`: `latest`, `earliest`, an offset, `-N` or an ISO-8601 time.
 *
 * @param {string} text
 * @returns {Start | null} null if the text is malformed
 */
export function parseStart(text) {
  if (text === '' || text === 'latest' || text === 'earliest') {
    return { kind: text || 'latest', value: 0 };
  }
  if (/^-?\d{1,15}$/.test(text)) {
    return { kind: 'offset', value: Number(text) };
  }
  const time = /^\d{4}-\d\d-\d\d/.test(text) ? Date.parse(text) : NaN;
  return Number.isNaN(time) ? null : { kind: 'time', value: Math.max(0, time) };
}

/**
 * Formats positions as in a cursor, such as `0:57,12,5:8`. A partition's number is omitted if it follows the previous one.
 *
 * @param {Positions} positions
 */
export function formatPositions(positions) {
  return [...positions]
    .sort(([a], [b]) => a - b)
    .map(([partition, offset], i, all) => (all[i - 1]?.[0] === partition - 1 ? offset : `${partition}:${offset}`))
    .join(',');
}

/**
 * @param {string} text
 * @returns {Positions | null} null if the text is malformed
 */
export function parsePositions(text) {
  const positions = new Map();
  let partition = -1;
  for (const entry of text.split(',')) {
    const parts = /^(?:(\d{1,9}):)?(\d{1,15})$/.exec(entry);
    if (!parts) {
      return null;
    }
    partition = parts[1] === undefined ? partition + 1 : Number(parts[1]);
    positions.set(partition, Number(parts[2]));
  }
  return positions;
}
