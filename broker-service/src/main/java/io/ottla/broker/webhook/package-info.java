/** The rules for the destinations of push subscriptions, and the signatures of Standard Webhooks. */
@NullMarked
package io.ottla.broker.webhook;

import org.jspecify.annotations.NullMarked;
