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
 * The components that do the replicas' background work. A running broker backs them with threads, whereas a simulation
 * drives them itself.
 *
 * @param purgatory expires delayed operations
 * @param flusher requests a flush of a replica's log
 * @param isr sends ISR proposals to the controller
 * @param fetchers replicate partitions from their leaders
 * @param background runs tasks that must not block the caller
 * @param disk runs the file I/O of metadata changes
 * @param replicas creates the replication state machines
 */
record Workers(Purgatory purgatory, Consumer<LocalReplica> flusher, BiConsumer<LocalReplica, IsrProposal> isr,
    Fetchers fetchers, Executor background, DirectoryTasks.Starter disk, ReplicaFactory replicas) {

  /** Creates the replication state machine of a replica; see {@link PartitionReplica}. */
  @FunctionalInterface
  interface ReplicaFactory {
    PartitionReplica create(int brokerId, ReplicaLog log, long highWatermark, ReplicationSettings settings,
        ReplicaAlarms alarms);
  }
}
