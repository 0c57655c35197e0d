/** The HTTP client of push subscriptions, the rules for its destinations, and the signatures of Standard Webhooks. */
@NullMarked
package io.ottla.broker.queue.webhook;

import org.jspecify.annotations.NullMarked;
