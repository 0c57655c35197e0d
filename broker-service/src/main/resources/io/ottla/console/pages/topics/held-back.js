// Reports the offsets that open transactions keep from the consumers of committed records.
import { html, nothing } from 'lit';
import { get, path } from '../../core/api.js';
import { plural } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { callout } from '../../ui/parts.js';

/** @typedef {{high_watermark: number | null, last_stable_offset?: number | null}} Ends */

const POLL_MS = 5000;

/**
 * Polls the partitions whose last stable offset has not advanced. Short transactions would make a notice flicker.
 *
 * @param {import('./topic-page.js').TopicPage} page
 */
export function blockedPartitions(page) {
  /** @type {(Ends & {partition: number, log_start_offset: number | null})[]} */
  let latest = [];
  const load = async (/** @type {AbortSignal} */ signal) => {
    const before = latest;
    latest = (await get(path`/ottla/v1/topics/${page.topic}/replicas`, signal)).partitions;
    return latest.filter(
      (one, i) => one.last_stable_offset === (before[i]?.last_stable_offset ?? one.log_start_offset),
    );
  };
  return new Query(page, load, { pollMs: POLL_MS });
}

/** @param {Ends[]} partitions */
export function heldBack(partitions) {
  return partitions.reduce(
    (sum, { high_watermark: end, last_stable_offset: stable }) => sum + (end === null ? 0 : end - (stable ?? end)),
    0,
  );
}

/**
 * @param {import('./topic-page.js').TopicPage} page
 * @param {number} offsets
 * @param {string} [href] the link to the uncommitted records
 */
export function heldBackNotice(page, offsets, href = path`topics/${page.topic}/messages?isolation=read_uncommitted`) {
  return offsets === 0
    ? nothing
    : callout(
        'info',
        html`An open transaction holds back ${plural(offsets, 'offset')} from the consumers of committed records.
          <a href="transactions">Show the open transactions</a>
          ${page.may.value?.read ? html` · <a href=${href}>Show uncommitted records</a>` : nothing}`,
      );
}
