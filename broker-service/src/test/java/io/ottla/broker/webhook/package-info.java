/** Tests of the destination rules, signatures and retries of push subscriptions. */
@NullMarked
package io.ottla.broker.webhook;

import org.jspecify.annotations.NullMarked;
