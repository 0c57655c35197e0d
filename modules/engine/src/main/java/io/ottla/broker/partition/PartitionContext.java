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
 * The broker services that all partitions share. None of them blocks, so they may be called under a partition's lock.
 *
 * @param flushBeforeAck whether acknowledgements wait until the records are flushed
 * @param flusher requests a flush of a replica's log
 * @param isr sends an ISR proposal to the controller
 * @param logFailures called when a log has failed
 * @param fatal called when an invariant is violated; the process must then exit
 * @param duplicates counts the duplicate batches of idempotent producers, which are acknowledged with the offsets of
 *     the originals
 * @param observer receives partition events for metrics
 * @param startCommits commits the new start of a tiered log
 * @param remote reads tiered records. Unlike the other services, it blocks while it reads the files of its cache
 * @param resignations the leaders that heartbeats must report
 */
public record PartitionContext(BrokerClock clock, BrokerSession session, BrokerStates brokers, boolean flushBeforeAck,
    Purgatory purgatory, Consumer<LocalReplica> flusher, BiConsumer<LocalReplica, IsrProposal> isr,
    BiConsumer<LocalReplica, LogFailedException> logFailures, Consumer<Throwable> fatal, LongAdder duplicates,
    PartitionObserver observer, LogStartCommits startCommits, RemoteRecords remote, Resignations resignations) {
  /** Creates the context of a broker without tiered partitions. */
  public PartitionContext(BrokerClock clock, BrokerSession session, BrokerStates brokers, boolean flushBeforeAck,
      Purgatory purgatory, Consumer<LocalReplica> flusher, BiConsumer<LocalReplica, IsrProposal> isr,
      BiConsumer<LocalReplica, LogFailedException> logFailures, Consumer<Throwable> fatal, LongAdder duplicates,
      PartitionObserver observer) {
    this(clock, session, brokers, flushBeforeAck, purgatory, flusher, isr, logFailures, fatal, duplicates, observer,
        LogStartCommits.NONE, RemoteRecords.NONE, new Resignations());
  }
}
