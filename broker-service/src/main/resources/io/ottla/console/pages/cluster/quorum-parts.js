// What the pages show about the controller quorum.
import { html, nothing, svg } from 'lit';
import { get } from '../../core/api.js';
import { liveQuery } from '../../core/live-query.js';
import { announce } from '../../ui/notices.js';
import { tabs } from '../../ui/parts.js';

/**
 * @typedef {object} Controller
 * @property {number} node_id
 * @property {boolean} voter
 * @property {string | null} role
 * @property {number | null} term
 * @property {number | null} last_index
 * @property {number | null} lag
 * @property {number | null} last_contact_ms
 * @property {boolean} reachable
 *
 * @typedef {{term: number, leader_id: number | null, seen_at: number}} Term
 *
 * @typedef {object} Quorum the response of GET /ottla/v1/quorum
 * @property {number | null} leader_id
 * @property {number | null} term
 * @property {number | null} commit_index
 * @property {Controller[]} nodes
 * @property {Term[]} history
 */

const POLL_MS = 2000;
const RING_RADIUS = 68;

export const WITHOUT_LEADER =
  'Topics, settings and partition leaders cannot change until a majority of the controllers elects a leader. ' +
  'After a few seconds, consumer groups and writes without acks=all also fail.';

/** @type {Record<string, string | undefined>} */
const ROLES = { PRE_CANDIDATE: 'Pre-candidate', CANDIDATE: 'Candidate', OBSERVER: 'Observer' };

/**
 * @param {Quorum} quorum
 * @param {import('../../core/cluster-events.js').ClusterEvent} event
 * @returns {Quorum}
 */
function applyEvent(quorum, { type, data }) {
  if (type !== 'quorum' || (data.term ?? Infinity) < (quorum.term ?? 0)) {
    return quorum;
  }
  const nodes = quorum.nodes.map((node) => ({ ...node, reachable: !data.unreachable.includes(node.node_id) }));
  return { ...quorum, term: data.term, leader_id: data.leader_id, nodes };
}

/**
 * Loads the quorum, applies `quorum` events to it, and announces each new leader.
 *
 * @param {import('lit').ReactiveControllerHost} host
 * @returns {import('../../core/query.js').Query<Quorum>}
 */
export function quorumQuery(host) {
  const query = liveQuery(host, (signal) => get('/ottla/v1/quorum', signal), applyEvent, {
    pollMs: POLL_MS,
    on: (event) => event.type === 'quorum',
  });
  /** @type {number | null | undefined} */
  let announcedTerm;
  host.addController({
    hostUpdate() {
      const quorum = query.value;
      if (quorum && quorum.leader_id !== null && quorum.term !== announcedTerm) {
        if (announcedTerm !== undefined) {
          announce(`Controller ${quorum.leader_id} is the leader in term ${quorum.term}.`);
        }
        announcedTerm = quorum.term;
      }
    },
  });
  return query;
}

/**
 * The quorum's `leader_id` decides which node leads, because an event updates it before the nodes' roles.
 *
 * @param {Controller} node
 * @param {number | null} leader
 * @returns {{tone: 'leader' | import('../../ui/parts.js').Tone, text: string}}
 */
export function roleOf(node, leader) {
  if (node.node_id === leader) {
    return node.reachable ? { tone: 'leader', text: 'Leader' } : { tone: 'warn', text: 'Leader, no response' };
  }
  if (!node.reachable) {
    return { tone: 'bad', text: 'No response' };
  }
  const text = node.role === null ? 'Not started' : (ROLES[node.role.toUpperCase()] ?? 'Follower');
  return { tone: text === 'Follower' || text === 'Observer' ? 'neutral' : 'warn', text };
}

/**
 * Draws the voters in a ring around the term.
 *
 * @param {Pick<Quorum, 'nodes' | 'leader_id' | 'term'>} quorum
 */
export function quorumRing({ nodes, leader_id, term }) {
  const voters = nodes.filter((node) => node.voter);
  const leadership = leader_id === null ? 'no leader' : `controller ${leader_id} is the leader`;
  return html`<svg class="ring" viewBox="-120 -112 240 ${voters.length > 3 ? 224 : 196}" role="img" aria-label="Term ${term ?? 'unknown'}: ${leadership}">
    <circle class="track ${leader_id === null ? 'broken' : ''}" r=${RING_RADIUS}></circle>
    <text class="caption" y="-20">Term</text>
    <text class="term" y="6">${term ?? '–'}</text>
    ${voters.map((node, i) => {
      const angle = (2 * Math.PI * i) / voters.length;
      const [x, y] = [RING_RADIUS * Math.sin(angle), -RING_RADIUS * Math.cos(angle)];
      const { tone, text } = roleOf(node, leader_id);
      return svg`<g class="node ${tone}" transform="translate(${x.toFixed(1)} ${y.toFixed(1)})">
        ${tone === 'leader' ? svg`<circle class="halo" r="25"></circle>` : nothing}
        <circle r="20"></circle>
        <text class="id">${node.node_id}</text>
        <text class="role" x=${(x / 5).toFixed(1)} y=${y < 0 ? -35 : 36}>${text}</text>
      </g>`;
    })}
  </svg>`;
}

/** @param {'quorum' | 'quorum/log'} current */
export function quorumTabs(current) {
  return tabs('Views of the controllers', [
    { text: 'Quorum', href: 'quorum', current: current === 'quorum' },
    { text: 'Metadata log', href: 'quorum/log', current: current === 'quorum/log' },
  ]);
}
