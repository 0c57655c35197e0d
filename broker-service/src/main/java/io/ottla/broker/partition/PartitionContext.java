package io.ottla.broker.partition;

import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.replica.IsrProposal;
import io.ottla.broker.replica.port.BrokerStates;

/**
 * What every partition uses of its broker. None of it blocks, so that it may be called under a partition's lock.
 *
 * @param forceBeforeAck whether acks wait until records are forced
 * @param forces where to ask for a force of a partition's log
 * @param isr takes ISR proposals to the controllers
 * @param logFailures told of logs that failed
 * @param fatal told of invariants that are broken, after which this process must end
 * @param duplicates counts repeated batches of idempotent producers, which were answered with the offsets of the
 *     originals
 * @param observer counts what happens
 */
public record PartitionContext(BrokerClock clock, BrokerSession session, BrokerStates brokers, boolean forceBeforeAck,
    Purgatory purgatory, Consumer<LocalReplica> forces, BiConsumer<LocalReplica, IsrProposal> isr,
    BiConsumer<LocalReplica, LogFailedException> logFailures, Consumer<Throwable> fatal, LongAdder duplicates,
    PartitionObserver observer) {}
