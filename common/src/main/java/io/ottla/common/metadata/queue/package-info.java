/** The definitions of queues and push subscriptions. Their coordinators store the state of the individual records. */
@NullMarked
package io.ottla.common.metadata.queue;

import org.jspecify.annotations.NullMarked;
