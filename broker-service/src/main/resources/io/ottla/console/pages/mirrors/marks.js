// Marks mirror topics on the pages about topics.
import { html, nothing } from 'lit';
import { get } from '../../core/api.js';
import { visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { session } from '../../core/session.js';
import { badge, callout } from '../../ui/parts.js';
import { mirrorTopicPath, POLL_MS } from './mirror.js';

/** @typedef {{mirror: string, topic: string, failed: boolean}} Mark */

/** The marks by topic. All pages share them, so that a mark stays while another page loads. @type {Map<string, Mark>} */
let marks = new Map();

/** @param {AbortSignal} signal */
async function load(signal) {
  // The marks are optional: the user may have lost the permission.
  /** @type {{mirrors: import('./mirror.js').Mirror[]}} */
  const { mirrors } = await get('/mirrors', signal).catch(() => ({ mirrors: [] }));
  signal.throwIfAborted();
  marks = new Map(
    mirrors.flatMap(({ name: mirror, mirror_topics }) =>
      mirror_topics
        .filter(({ state }) => state === 'mirroring' || state === 'failed')
        .map(({ topic, state }) => [topic, { mirror, topic, failed: state === 'failed' }]),
    ),
  );
}

/**
 * Polls the mirrors for a page, unless the broker would deny each request.
 *
 * @param {import('lit').ReactiveControllerHost} host
 * @returns {(topic: string) => Mark | undefined} a function that returns the mark of a mirror topic
 */
export function mirrorMarks(host) {
  if (session.me.may.describe_cluster) {
    new Query(host, load, { pollMs: POLL_MS });
  }
  return (topic) => marks.get(topic);
}

/** @param {Mark | undefined} mark */
export function mirrorBadge(mark) {
  if (!mark) {
    return nothing;
  }
  return mark.failed ? badge('bad', 'Mirror failed') : badge('info', 'Mirror');
}

/** @param {Mark} mark */
export function mirrorLink({ mirror, topic }) {
  return html`<a class="wrap" href=${mirrorTopicPath(mirror, topic)}>${visible(mirror)}</a>`;
}

/** @param {Mark | undefined} mark */
export function readOnlyNotice(mark) {
  if (!mark) {
    return nothing;
  }
  const remedy = mark.failed
    ? html`Mirroring has failed. To produce to the topic, run <code>ottla mirrors failover</code> first.`
    : html`Produce to the source instead, or run <code>ottla mirrors promote</code> first.`;
  return callout(
    'info',
    html`This topic is read-only, because it belongs to the mirror ${mirrorLink(mark)}. ${remedy}`,
  );
}
