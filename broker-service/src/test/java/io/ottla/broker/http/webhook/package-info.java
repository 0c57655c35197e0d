/** Tests of the HTTP client of push subscriptions. */
@NullMarked
package io.ottla.broker.http.webhook;

import org.jspecify.annotations.NullMarked;
