/**
 * Queues as a deterministic state machine, with the semantics of Kafka's share groups (KIP-932). A {@link QueueState}
 * tracks the unsettled records of one queue by offset. It knows opaque holders but no receipts or connections, receives
 * the time as an argument, and returns the records that make its changes durable.
 */
@NullMarked
package io.ottla.broker.queue.core;

import org.jspecify.annotations.NullMarked;
