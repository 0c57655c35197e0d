// Renders the members of a consumer group.
import { html, nothing } from 'lit';
import { count, visible } from '../../core/format.js';
import { badge, empty } from '../../ui/parts.js';
import { table } from '../../ui/table.js';
import { topicLink } from './parts.js';

const MAX_NAMES = 5;

/** @typedef {import('./parts.js').Member} Member */

/** @param {Member[]} members returns those that have partitions */
export function activeMembers(members) {
  return members.filter((one) => !one.is_expired && Object.keys(one.assigned_partitions).length > 0);
}

/** @param {Member[]} members */
export function memberNames(members) {
  const names = members.slice(0, MAX_NAMES).map((one) => {
    const name = visible(one.client_id || one.consumer_id);
    return one.host ? `${name} (${one.host})` : name;
  });
  return names.join(', ') + (members.length > MAX_NAMES ? ` and ${count(members.length - MAX_NAMES)} more` : '');
}

/** @param {number[]} numbers in ascending order; returns a text such as `0–3, 7` */
function ranges(numbers) {
  const starts = numbers.filter((number, i) => numbers[i - 1] !== number - 1);
  const ends = numbers.filter((number, i) => numbers[i + 1] !== number + 1);
  return starts.map((start, i) => (start === ends[i] ? start : `${start}–${ends[i]}`)).join(', ');
}

/** @param {Member} member */
function assignment(member) {
  const topics = Object.entries(member.assigned_partitions);
  if (member.is_expired) {
    return badge('warn', 'Session expired');
  }
  return topics.length === 0
    ? html`<span class="muted">No partitions</span>`
    : topics.map(([topic, numbers]) => html`<div class="assignment">${topicLink(topic)} ${ranges(numbers)}</div>`);
}

/** @type {import('../../ui/table.js').Column<Member>[]} */
const COLUMNS = [
  {
    title: 'Member',
    cell: (one) => html`<span class="clipped" title=${visible(one.consumer_id)}>${visible(one.consumer_id)}</span>`,
  },
  {
    title: 'Client',
    cell: (one) => html`<span class="clipped">${visible(one.client_id) || '–'}</span>
      ${one.instance_id === null ? nothing : html`<small class="muted clipped">Static member ${visible(one.instance_id)}</small>`}`,
  },
  { title: 'Host', cell: (one) => one.host || '–' },
  { title: 'Protocol', cell: (one) => badge('info', one.protocol === 'KAFKA' ? 'Kafka' : one.protocol) },
  { title: 'Assigned partitions', cell: assignment },
];

/** @param {Member[]} members */
export function membersTable(members) {
  return members.length === 0
    ? empty('No members', 'No consumer is connected. The group keeps its offsets.')
    : html`<div class="limited">${table('Members of the group', COLUMNS, members)}</div>`;
}
