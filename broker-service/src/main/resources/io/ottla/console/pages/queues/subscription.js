import { html, nothing } from 'lit';
import { visible } from '../../core/format.js';
import { callout, time } from '../../ui/parts.js';
import { rotateSecret } from './actions.js';
import { DetailPage } from './detail-page.js';
import { stateBadge, SUBSCRIPTION } from './kinds.js';

/** @typedef {import('./kinds.js').Queue} Queue */

/** @param {Queue} subscription */
function status({ state, throttled_until: until, last_failure: failure }) {
  const disabled = 'The receiver returned status 410, so the broker posts nothing until the subscription is resumed.';
  return html`${state === 'disabled' ? callout('bad', disabled) : nothing}
  ${until ? callout('warn', html`The receiver is overloaded. The next attempt is at ${time(until)}.`) : nothing}
  ${
    failure
      ? callout(
          'warn',
          html`Last failure: ${visible(failure.error)}
            <small>At ${time(failure.at)}. Later attempts may have succeeded.</small>`,
        )
      : nothing
  }`;
}

export default class SubscriptionPage extends DetailPage {
  constructor() {
    super(SUBSCRIPTION);
  }

  ownParts = (/** @type {Queue} */ subscription) => ({
    badge: stateBadge(subscription),
    status: status(subscription),
    actions: this.mayConfigure ? this.button('Rotate secret', () => rotateSecret(subscription)) : nothing,
  });
}
