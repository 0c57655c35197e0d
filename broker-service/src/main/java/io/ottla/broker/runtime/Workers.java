package io.ottla.broker.runtime;

import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.ottla.broker.log.ReplicaLog;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.Purgatory;
import io.ottla.broker.replica.IsrProposal;
import io.ottla.broker.replica.PartitionReplica;
import io.ottla.broker.replica.ReplicationSettings;
import io.ottla.broker.replica.port.ReplicaAlarms;

/**
 * What the metadata thread only orders is done by these. In a running broker they are threads; a simulation takes their
 * turns itself.
 *
 * @param purgatory remembers deadlines
 * @param forces where to ask for a force of a partition's log
 * @param isr where ISR proposals go
 * @param fetchers copy from leaders
 * @param background does what no caller must wait for
 * @param disk runs the file I/O of metadata changes
 * @param replicas how replicas are made
 */
record Workers(Purgatory purgatory, Consumer<LocalReplica> forces, BiConsumer<LocalReplica, IsrProposal> isr,
    Fetchers fetchers, Executor background, DirectoryTasks.Starter disk, ReplicaFactory replicas) {

  /** Makes the core of a replica; see {@link PartitionReplica}. */
  @FunctionalInterface
  interface ReplicaFactory {
    PartitionReplica make(int brokerId, ReplicaLog log, long highWatermark, ReplicationSettings settings,
        ReplicaAlarms alarms);
  }
}
