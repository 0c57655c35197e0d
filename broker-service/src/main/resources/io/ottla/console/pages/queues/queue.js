import { html, nothing } from 'lit';
import { get } from '../../core/api.js';
import { visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { card, tabs } from '../../ui/parts.js';
import { table } from '../../ui/table.js';
import { DetailPage } from './detail-page.js';
import { hrefOf, QUEUE, queueBadges } from './kinds.js';

/** @typedef {import('./kinds.js').Queue} Queue */

/** @type {import('../../ui/table.js').Column<NonNullable<Queue['members']>[0]>[]} */
const MEMBER_COLUMNS = [
  { title: 'Member', cell: (member) => html`<span class="wrap">${visible(member.member_id)}</span>` },
  { title: 'Client', cell: (member) => html`<span class="wrap">${visible(member.client_id)}</span>` },
  { title: 'Host', cell: (member) => visible(member.client_host) },
];

/** @param {Queue} queue */
function membersCard({ members, share_group: isShared }) {
  if (!members) {
    return isShared ? card('Share consumers', html`<p class="muted">No share consumer reads this topic.</p>`) : nothing;
  }
  return card(
    'Share consumers',
    html`<div class="limited">${table('Members of the share group', MEMBER_COLUMNS, members)}</div>`,
  );
}

export default class QueuePage extends DetailPage {
  /** The queues with this name. Only a share group has several, and the list is expensive. @type {Query<Queue[]>} */
  #named = new Query(
    this,
    async (signal) =>
      this.#isOfShareGroup
        ? (await get('/queues', signal)).queues.filter((/** @type {Queue} */ one) => one.name === this.address.name)
        : [],
    { key: () => [this.address.name, this.#isOfShareGroup] },
  );

  constructor() {
    super(QUEUE);
  }

  get #isOfShareGroup() {
    return Boolean(this.address.share_group || this.queue?.share_group || this.queue?.members);
  }

  ownParts = (/** @type {Queue} */ queue) => ({ badge: queueBadges(queue), cards: membersCard(queue) });

  siblings = () => {
    const named = this.#named.value ?? [];
    const current = this.queue?.topic ?? this.address.topic;
    const links = named.map((one) => ({ text: one.topic, href: hrefOf(QUEUE, one), current: one.topic === current }));
    return named.length > 1 ? tabs('Topics of the share group', links) : nothing;
  };
}
