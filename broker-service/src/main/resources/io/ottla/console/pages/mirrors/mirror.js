// The description of a mirror, and the parts that its pages share.
import { html, nothing } from 'lit';
import { path } from '../../core/api.js';
import { plural, visible } from '../../core/format.js';
import { badge, callout } from '../../ui/parts.js';

/**
 * @typedef {object} Mirror
 * @property {string} name
 * @property {string} source
 * @property {string[]} topics
 * @property {string[]} exclude_topics
 * @property {string[]} groups
 * @property {string[]} exclude_groups
 * @property {string} source_cluster_id
 * @property {string} state `active` or `paused`
 * @property {string | null} error
 * @property {{group: string, reason: string}[]} skipped_groups
 * @property {{kind: string, name: string, message: string}[]} uncopied
 * @property {Topic[]} mirror_topics
 *
 * @typedef {object} Topic
 * @property {string} topic
 * @property {string} state `mirroring`, `failed`, `conflict` or `promoted`
 * @property {string | null} reason
 * @property {number | null} lag
 * @property {number | null} lag_ms
 * @property {number | null} stranded_offsets
 * @property {boolean} may_lack_tombstones
 * @property {string[]} warnings
 */

export const POLL_MS = 5000;

/** @type {Map<string, [import('../../ui/parts.js').Tone, string]>} */
const STATES = new Map([
  ['active', ['ok', 'Active']],
  ['paused', ['warn', 'Paused']],
  ['mirroring', ['info', 'Mirroring']],
  ['failed', ['bad', 'Failed']],
  ['conflict', ['warn', 'Conflict']],
  ['promoted', ['ok', 'Promoted']],
]);

const REASONS = new Map([
  ['diverged', "The topic's records differ from those in the source."],
  ['source_deleted', 'The topic was deleted in the source.'],
  ['source_recreated', 'The topic was deleted and created again in the source.'],
]);

/** @param {{state: string}} subject a mirror or one of its topics */
export function stateBadge({ state }) {
  const [tone, text] = STATES.get(state) ?? ['neutral', visible(state)];
  return badge(tone, text);
}

/**
 * The path of a mirror's topic, both in the API and below the console.
 *
 * @param {string} mirror
 * @param {string} topic
 */
export function mirrorTopicPath(mirror, topic) {
  return path`mirrors/${mirror}/topics/${topic}`;
}

/**
 * Returns a sentence for each condition of a topic that needs the operator's attention.
 *
 * @param {Topic} topic
 */
export function problemsOf({ state, reason, stranded_offsets: stranded, may_lack_tombstones, warnings }) {
  const conflict = state === 'conflict' ? ['A local topic already has this name, so the mirror copies nothing.'] : [];
  return [
    ...(reason ? [REASONS.get(reason) ?? visible(reason)] : conflict),
    ...(stranded ? [`The source has ${plural(stranded, 'offset')} that the mirror did not copy.`] : []),
    ...(may_lack_tombstones ? ['Tombstones may be missing, so the topic may still have deleted keys.'] : []),
    ...warnings.map((warning) => visible(warning)),
  ];
}

/**
 * @param {import('../../ui/parts.js').Tone} tone
 * @param {string | null} text from the broker
 */
export function problemCallout(tone, text) {
  return text ? callout(tone, html`<span class="wrap">${visible(text)}</span>`) : nothing;
}
