import { html, nothing } from 'lit';
import { get, path } from '../../core/api.js';
import { bytes, count, plural } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { session } from '../../core/session.js';
import { trafficCharts } from '../../ui/chart.js';
import { PlainElement } from '../../ui/element.js';
import { Page } from '../../ui/page.js';
import { card, copyButton, empty, loaded, stats } from '../../ui/parts.js';
import { table } from '../../ui/table.js';
import { brokersQuery, brokerState } from './broker-parts.js';
import { connectionCard } from './connection.js';
import './guided-start.js';
import { health } from './health.js';
import { quorumQuery, quorumRing } from './quorum-parts.js';
import { recentEvents } from './recent-events.js';

/**
 * @typedef {import('./health.js').Overview & import('./connection.js').Connection} Overview
 * @typedef {{name: string, partitions: number, records: number | null, bytes: number | null}} Topic
 */

const POLL_MS = 5000;
const MAX_TILES = 6;
const MAX_TOPICS = 8;

/** @param {Overview} overview */
function counts(overview) {
  const { brokers_in_service: inService, brokers_fenced: fenced } = overview;
  /** @type {(label: string, value: number, tone: 'warn' | 'bad') => Parameters<typeof stats>[0][number]} */
  const problem = (label, value, tone) => ({ label, value: count(value), tone: value > 0 ? tone : undefined });
  return stats([
    {
      label: 'Brokers in service',
      value: `${inService} of ${inService + fenced}`,
      tone: fenced > 0 ? 'warn' : undefined,
    },
    { label: 'Topics', value: count(overview.topics) },
    { label: 'Partitions', value: count(overview.partitions) },
    problem('Under-replicated', overview.under_replicated, 'warn'),
    problem('Below min. ISR', overview.under_min_isr, 'bad'),
    problem('Offline', overview.offline, 'bad'),
  ]);
}

/** @param {import('./broker-parts.js').Broker[]} brokers */
function tiles(brokers) {
  const rank = (/** @type {(typeof brokers)[number]} */ one) => Number(one.state === 'ACTIVE' && one.reachable);
  const shown =
    brokers.length > MAX_TILES ? brokers.toSorted((a, b) => rank(a) - rank(b)).slice(0, MAX_TILES) : brokers;
  return html`<ul class="tiles">
      ${shown.map(
        (one) => html`<li>
          <a href="brokers/${one.broker_id}">Broker ${one.broker_id}</a>${brokerState(one)}
          <small>${plural(one.leaders, 'leader')} · ${plural(one.replicas, 'replica')} · ${bytes(one.log_bytes)}</small>
        </li>`,
      )}
    </ul>
    ${shown === brokers ? nothing : html`<p class="muted">${plural(brokers.length - shown.length, 'more broker')}</p>`}`;
}

/**
 * @param {string} href
 * @param {string} subject completes the link's name for screen readers
 */
function details(href, subject) {
  return html`<a class="more" href=${href}>Details<span class="visually-hidden"> of the ${subject}</span></a>`;
}

/** The topics of a user who may not see the nodes. */
class TopicsPanel extends PlainElement {
  /** @type {Query<{topics: Topic[]}>} */
  #list = new Query(this, (signal) => get(`/ottla/v1/topics?page_size=${MAX_TOPICS}`, signal), {
    pollMs: POLL_MS,
    on: (event) => event.type === 'topic',
  });

  render() {
    const content = loaded(this.#list, ({ topics }) =>
      topics.length === 0
        ? empty('No topics', 'The cluster has no topic that you are authorized to describe.')
        : table(
            'Your topics',
            [
              { title: 'Topic', cell: (one) => html`<a href=${path`topics/${one.name}`}>${one.name}</a>` },
              { title: 'Partitions', numeric: true, cell: (one) => count(one.partitions) },
              { title: 'Records', numeric: true, cell: (one) => count(one.records) },
              { title: 'Size', numeric: true, cell: (one) => bytes(one.bytes) },
            ],
            topics,
          ),
    );
    return card('Topics', content, details('topics', 'topics'));
  }
}
customElements.define('ot-topics-panel', TopicsPanel);

/** The state of the cluster at a glance. The query parameter `start` names the topic of the guided start. */
export default class OverviewPage extends Page {
  /** @type {Query<Overview>} */
  #overview = new Query(this, (signal) => get('/ottla/v1/overview', signal), { pollMs: POLL_MS, on: () => true });
  /** @type {Query<{changes: import('./recent-events.js').Change[]}>} */
  #history = new Query(this, (signal) => get('/ottla/v1/history', signal), { on: () => true });
  #nodes = session.me.may.describe_cluster ? { quorum: quorumQuery(this), brokers: brokersQuery(this) } : undefined;
  /** Once shown, the guide stays until it is closed, so that the user can also follow it in a terminal. */
  #guided = false;

  #closeGuide() {
    this.#guided = false;
    this.setParams({ start: null });
  }

  /** @param {Overview} overview */
  #guide({ topics }) {
    this.#guided ||= topics === 0 && Boolean(session.me.may.create_topic);
    return this.#guided || this.param('start')
      ? html`<ot-guided-start .chosen=${this.param('start')} .hasTopics=${topics > 0} @close=${this.#closeGuide}></ot-guided-start>`
      : nothing;
  }

  /** @param {Overview} overview */
  #summary(overview) {
    const { quorum, brokers } = this.#nodes ?? {};
    // Outdated values must not be reported as the current health.
    const current = (/** @type {Query<any> | undefined} */ query) => (query?.error ? undefined : query?.value);
    return html`${this.#overview.error ? nothing : health(overview, current(quorum), current(brokers))}
    ${this.#guide(overview)} ${counts(overview)}`;
  }

  #panels() {
    const terms = this.#nodes?.quorum.value?.history ?? [];
    const events = card(
      'Recent events',
      loaded(this.#history, ({ changes }) => recentEvents(changes, terms)),
    );
    if (!this.#nodes) {
      return html`<div class="columns"><ot-topics-panel></ot-topics-panel>${events}</div>
        <p class="muted">Traffic, brokers and controllers are shown to users with DESCRIBE on the cluster.</p>`;
    }
    return html`${trafficCharts({})}
      <div class="panels">
        ${card('Controllers', loaded(this.#nodes.quorum, quorumRing), details('quorum', 'controllers'))}
        ${card('Brokers', loaded(this.#nodes.brokers, tiles), details('brokers', 'brokers'))} ${events}
      </div>`;
  }

  render() {
    const id = session.me.cluster_id;
    const actions = html`<span class="muted cluster-id">Cluster <code>${id}</code>${copyButton(id, 'the cluster ID')}</span>`;
    const waiting = this.#overview.value === undefined && this.#overview.error === undefined;
    return html`${this.heading('Overview', { actions })} ${loaded(this.#overview, (overview) => this.#summary(overview))}
    ${waiting ? nothing : this.#panels()} ${this.#overview.value ? connectionCard(this.#overview.value) : nothing}`;
  }
}
