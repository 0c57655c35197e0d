import { html } from 'lit';
import { visible } from '../../core/format.js';
import { time } from '../../ui/parts.js';
import { stateBadge, SUBSCRIPTION } from './kinds.js';
import { ListPage } from './list-page.js';

/** @param {import('./kinds.js').Queue} subscription */
function lastFailure({ last_failure: failure, counts }) {
  if (!failure) {
    return html`<span class="muted">${counts ? 'None' : '–'}</span>`;
  }
  return html`<span class="clipped" title=${visible(failure.error)}>${failure.status ? `Status ${failure.status}` : 'No response'}</span>
    <small class="muted">${time(failure.at)}</small>`;
}

export default class SubscriptionsPage extends ListPage {
  constructor() {
    super(SUBSCRIPTION, [
      { title: 'State', cell: stateBadge },
      { title: 'Last failure', cell: lastFailure },
    ]);
  }
}
