package io.ottla.broker.group;

import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.Now;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * What the group coordinators of one broker share.
 *
 * @param metadata supplies the latest metadata
 * @param rebalances counts how often a member joins, leaves, or has its assignment changed
 */
record GroupServices(Scheduler scheduler, Supplier<Now> time, Supplier<KnownTopics> metadata,
    TransactionVerifier verifier, LongAdder rebalances) {}
