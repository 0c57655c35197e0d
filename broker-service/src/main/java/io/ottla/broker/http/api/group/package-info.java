/** The v2 routes of consumers: their creation, subscriptions, polls and offsets. */
@NullMarked
package io.ottla.broker.http.api.group;

import org.jspecify.annotations.NullMarked;
