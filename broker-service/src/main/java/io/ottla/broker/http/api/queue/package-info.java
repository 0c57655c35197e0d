/** The REST API of queues and push subscriptions. */
@NullMarked
package io.ottla.broker.http.api.queue;

import org.jspecify.annotations.NullMarked;
