// The list of recent events on the overview.
import { html } from 'lit';
import { path } from '../../core/api.js';
import { plural, visible } from '../../core/format.js';
import { time } from '../../ui/parts.js';

/**
 * An entry of GET /ottla/v1/history, which has a broker, a topic or partitions.
 *
 * @typedef {object} Change
 * @property {number} seen_at
 * @property {{broker_id: number, state: string, degraded_reason?: string} | null} broker
 * @property {{name: string, deleted: boolean} | null} topic
 * @property {import('../../ui/partition-map.js').Partition | null} partition
 * @property {number} partitions
 * @property {string} [ordered_queue]
 */

const MAX_LINES = 20;

/** @type {Record<string, string | undefined>} */
const BROKER_CHANGES = { ACTIVE: 'is in service', SHUTTING_DOWN: 'is shutting down', FENCED: 'was fenced' };

/** @param {import('../../ui/partition-map.js').Partition} changed */
function partitionLine({ topic, partition, leader, isr }) {
  return html`<a href=${path`topics/${topic}/partitions?p=${partition}`}>${topic}-${partition}</a>
    ${leader === null ? 'has no leader' : `has leader ${leader} and ISR ${isr.join(', ')}`}`;
}

/** @param {Change} change */
function line({ broker, topic, partition, partitions, ordered_queue: queue }) {
  if (broker) {
    const change = broker.degraded_reason
      ? `is degraded: ${broker.degraded_reason}`
      : (BROKER_CHANGES[broker.state] ?? 'was unregistered');
    return html`<a href="brokers/${broker.broker_id}">Broker ${broker.broker_id}</a> ${change}`;
  }
  if (topic && queue) {
    return `Topic ${topic.name} got more partitions, so ${visible(queue)} can deliver a key's records out of order`;
  }
  if (topic) {
    return topic.deleted
      ? `Topic ${topic.name} was deleted`
      : html`Topic <a href=${path`topics/${topic.name}`}>${topic.name}</a> was created or changed`;
  }
  return partition && partitions === 1
    ? partitionLine(partition)
    : html`The leader or ISR of <a href="partitions">${plural(partitions, 'partition')}</a> changed`;
}

/**
 * @param {Change[]} changes
 * @param {import('./quorum-parts.js').Term[]} terms
 */
export function recentEvents(changes, terms) {
  const elections = terms
    .filter((one) => one.leader_id !== null)
    .map((one) => ({
      at: one.seen_at,
      content: html`<a href="quorum?term=${one.term}">Controller ${one.leader_id}</a> leads term ${one.term}`,
    }));
  const lines = [...changes.map((change) => ({ at: change.seen_at, content: line(change) })), ...elections]
    .sort((a, b) => b.at - a.at)
    .slice(0, MAX_LINES);
  return lines.length === 0
    ? html`<p class="muted">The broker has seen no recent changes.</p>`
    : html`<ol class="timeline scrolls" tabindex="0" aria-label="Recent events">
        ${lines.map((one) => html`<li>${time(one.at, new Date(one.at).toDateString() === new Date().toDateString())}<span>${one.content}</span></li>`)}
      </ol>`;
}
