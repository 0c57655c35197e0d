import { html, nothing } from 'lit';
import { count, duration } from '../../core/format.js';
import { Page } from '../../ui/page.js';
import { icon } from '../../ui/icons.js';
import { badge, callout, card, facts, loaded, time } from '../../ui/parts.js';
import { table } from '../../ui/table.js';
import { bar } from './bar.js';
import { quorumQuery, quorumRing, quorumTabs, roleOf, WITHOUT_LEADER } from './quorum-parts.js';

/**
 * @typedef {import('./quorum-parts.js').Quorum} Quorum
 * @typedef {import('./quorum-parts.js').Term} Term
 */

const REPLAY_STEP_MS = 1200;

/** @param {Quorum} quorum */
function positions({ nodes, leader_id }) {
  const longest = Math.max(...nodes.map((node) => node.last_index ?? 0));
  const role = (/** @type {import('./quorum-parts.js').Controller} */ node) => {
    const { tone, text } = roleOf(node, leader_id);
    return tone === 'leader' ? html`<span class="badge leader">${icon('star')}${text}</span>` : badge(tone, text);
  };
  return table(
    'Log positions',
    [
      { title: 'Controller', cell: (node) => `Controller ${node.node_id}` },
      { title: 'Role', cell: role },
      { title: 'Term', numeric: true, cell: (node) => count(node.term) },
      {
        title: 'Last index',
        cell: (node) => html`<span class="gauge wide">${bar(node.last_index, longest)}${count(node.last_index)}</span>`,
      },
      { title: 'Lag in entries', numeric: true, cell: (node) => count(node.lag) },
      {
        title: 'Last contact with the leader',
        numeric: true,
        cell: (node) =>
          node.node_id === leader_id || node.last_contact_ms === null ? '–' : `${duration(node.last_contact_ms)} ago`,
      },
    ],
    nodes,
  );
}

/**
 * The history has only each term's leader, so the picture of a past term shows all other voters as followers.
 *
 * @param {Quorum} quorum
 * @param {Term} past
 */
function pastRing({ nodes }, past) {
  return quorumRing({ ...past, nodes: nodes.map((node) => ({ ...node, reachable: true, role: 'FOLLOWER' })) });
}

/** The controller quorum. The query parameter `term` shows a past term in the ring. */
export default class QuorumPage extends Page {
  #quorum = quorumQuery(this);
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #replayTimer;

  disconnectedCallback() {
    super.disconnectedCallback();
    clearTimeout(this.#replayTimer);
  }

  /** @param {number[]} terms the terms to show one after the other, before the current state */
  #replay([term, ...rest]) {
    this.#show(term);
    if (term !== undefined) {
      this.#replayTimer = setTimeout(() => this.#replay(rest), REPLAY_STEP_MS);
    }
  }

  /** @param {number | undefined} term */
  #show(term) {
    clearTimeout(this.#replayTimer);
    this.setParams({ term: term ?? null }, true);
  }

  /**
   * @param {Term[]} terms the oldest first
   * @param {Term | undefined} past
   */
  #history(terms, past) {
    const replay = () => this.#replay(terms.map((one) => one.term));
    return card(
      'Term history',
      html`<p class="muted">The most recent terms that this broker has seen. Select a term to show it in the ring.</p>
        <ol class="terms">
          ${terms.map(
            (one) => html`<li>
              <button aria-pressed=${one === past} @click=${() => this.#show(one === past ? undefined : one.term)}>
                <strong>Term ${one.term}</strong>
                <span>${one.leader_id === null ? 'No leader' : `Controller ${one.leader_id}`}</span>
                <small>${time(one.seen_at, true)}</small>
              </button>
            </li>`,
          )}
        </ol>`,
      terms.length > 1 ? html`<button class="small" @click=${replay}>${icon('play')}Replay</button>` : nothing,
    );
  }

  /** @param {Quorum} quorum */
  #content(quorum) {
    const terms = quorum.history.toSorted((a, b) => a.term - b.term);
    const past = terms.find((one) => String(one.term) === this.param('term'));
    const voters = quorum.nodes.filter((node) => node.voter);
    const picture = html`<div class="quorum">
      ${past ? pastRing(quorum, past) : quorumRing(quorum)}
      ${
        past
          ? facts([
              ['Leader', past.leader_id === null ? 'None' : `Controller ${past.leader_id}`],
              ['First seen', time(past.seen_at)],
            ])
          : facts([
              ['Leader', quorum.leader_id === null ? 'None' : `Controller ${quorum.leader_id}`],
              ['Voters', `${voters.filter((node) => node.reachable).length} of ${voters.length} respond`],
              ['Majority', Math.floor(voters.length / 2) + 1],
              ['Commit index', count(quorum.commit_index)],
            ])
      }
    </div>`;
    const back = html`<button class="small" @click=${() => this.#show(undefined)}>Show the current state</button>`;
    const banner = html`<strong>This broker cannot see a controller leader.</strong> ${WITHOUT_LEADER} This page shows the
      view of this broker, which may be cut off from the majority.`;
    return html`${quorum.leader_id === null ? html`<div role="alert">${callout('bad', banner)}</div>` : nothing}
      <div class="columns">
        ${past ? card(`Quorum in term ${past.term}`, picture, back) : card('Quorum', picture)} ${this.#history(terms, past)}
      </div>
      ${positions(quorum)}`;
  }

  render() {
    return html`${this.heading('Controllers', { note: 'The Raft quorum that stores the cluster metadata' })}
    ${quorumTabs('quorum')} ${loaded(this.#quorum, (quorum) => this.#content(quorum))}`;
  }
}
