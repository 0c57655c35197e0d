/** The filter language of searches, tails, queues and subscriptions. */
@NullMarked
package io.ottla.broker.records.filter;

import org.jspecify.annotations.NullMarked;
