// The list of recent events on the overview.
import { html } from 'lit';
import { path } from '../../core/api.js';
import { clusterEvents } from '../../core/cluster-events.js';
import { plural } from '../../core/format.js';
import { time } from '../../ui/parts.js';

/** @typedef {import('../../core/cluster-events.js').ClusterEvent} ClusterEvent */

const MAX_LINES = 10;
/** Partition events within this time are shown as one line, because a failover changes many partitions together. */
const BURST_MS = 1000;

/** @type {Record<string, string | undefined>} */
const BROKER_CHANGES = { ACTIVE: 'is in service', SHUTTING_DOWN: 'is shutting down', FENCED: 'was fenced' };

/** @param {ClusterEvent[]} burst partition events, the latest first */
function partitionLine(burst) {
  const names = new Set(burst.map(({ data }) => `${data.topic}-${data.partition}`));
  if (names.size > 1) {
    return html`The leader or ISR of <a href="partitions">${plural(names.size, 'partition')}</a> changed`;
  }
  const { topic, partition, leader, isr } = burst[0].data;
  return html`<a href=${path`topics/${topic}/partitions?p=${partition}`}>${topic}-${partition}</a>
    ${leader === null ? 'has no leader' : `has leader ${leader} and ISR ${isr.join(', ')}`}`;
}

/** @param {ClusterEvent[]} group one event, or a burst of partition events */
function line(group) {
  const { type, data } = group[0];
  if (type === 'partition') {
    return partitionLine(group);
  }
  if (type === 'broker') {
    const change = BROKER_CHANGES[data.state] ?? 'was unregistered';
    return html`<a href="brokers/${data.broker_id}">Broker ${data.broker_id}</a> ${change}`;
  }
  return data.deleted
    ? `Topic ${data.name} was deleted`
    : html`Topic <a href=${path`topics/${data.name}`}>${data.name}</a> was created or changed`;
}

/** Returns the events about topics, partitions and brokers, without the partitions of a new topic. */
function groups() {
  const events = clusterEvents.recent.filter((event) => event.type !== 'quorum');
  const topicEvents = events.filter((event) => event.type === 'topic');
  const isNew = (/** @type {ClusterEvent} */ { type, data, at }) =>
    type === 'partition' && topicEvents.some((one) => one.data.name === data.topic && Math.abs(one.at - at) < BURST_MS);
  /** @type {ClusterEvent[][]} */
  const result = [];
  for (const event of events.filter((one) => !isNew(one))) {
    const last = result.at(-1);
    if (event.type === 'partition' && last?.[0].type === 'partition' && last[0].at - event.at < BURST_MS) {
      last.push(event);
    } else {
      result.push([event]);
    }
  }
  return result;
}

/** @param {import('./quorum-parts.js').Term[]} terms the broker remembers these from before the page was opened */
export function recentEvents(terms) {
  const elections = terms
    .filter((one) => one.leader_id !== null)
    .map((one) => ({
      at: one.seen_at,
      content: html`<a href="quorum?term=${one.term}">Controller ${one.leader_id}</a> leads term ${one.term}`,
    }));
  const lines = [...groups().map((group) => ({ at: group[0].at, content: line(group) })), ...elections]
    .sort((a, b) => b.at - a.at)
    .slice(0, MAX_LINES);
  return lines.length === 0
    ? html`<p class="muted">Changes to the cluster appear here while the console is open.</p>`
    : html`<ol class="timeline scrolls" tabindex="0" aria-label="Recent events">
        ${lines.map((one) => html`<li>${time(one.at, true)}<span>${one.content}</span></li>`)}
      </ol>`;
}
