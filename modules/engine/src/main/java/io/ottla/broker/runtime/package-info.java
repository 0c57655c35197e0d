/**
 * The runtime that drives the broker's pure state machines: the hosted partitions, metadata application, replica
 * fetchers, fetch sessions and ISR updates.
 */
@NullMarked
package io.ottla.broker.runtime;

import org.jspecify.annotations.NullMarked;
