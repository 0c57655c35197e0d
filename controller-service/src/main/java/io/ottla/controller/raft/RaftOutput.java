package io.ottla.controller.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The actions that one step of the Raft core requires. The driver must follow this contract:
 * <ol>
 * <li>A single thread (the Raft thread) calls {@link RaftCore#step} and executes all {@link DurabilityOrder#effects} of
 * the output, in order, before the next step. {@code PersistHardState} blocks that thread until the state is durable,
 * {@code Store} only enqueues a task, and {@code Send} never blocks.
 * <li>A second thread (the storage thread) drains the queue of storage tasks and executes the
 * {@link DurabilityOrder#storageSteps} for the whole batch (group commit). The last step passes
 * {@link RaftInput.Persisted} back to the Raft thread.
 * <li>The driver never delays a message until a log write completes. The core itself defers an append's reply, and
 * counting its own copy towards a commit, until the write is reported as durable. Heartbeats therefore continue during
 * a slow flush.
 * <li>The driver sends a reply on the exchange that delivered the request, identified by {@code (envelope.to,
 * envelope.requestId)}. The core might never reply, for example if the request's term has ended, so each exchange needs
 * its own deadline.
 * <li>An exception from the core or from storage is fatal. The driver must stop the node without retrying or
 * acknowledging anything.
 * </ol>
 *
 * @param hardState the term and vote to persist before any message of this or a later output is sent, or null if
 *     unchanged
 * @param logWrite the change to the log, or null for none
 * @param snapshotWrites the snapshot operations to execute, in order, after the log write
 * @param messages the messages to send
 * @param notices the events to report to the runtime, in order
 */
public record RaftOutput(@Nullable HardState hardState, @Nullable LogWrite logWrite, List<SnapshotWrite> snapshotWrites,
    List<RaftMessage> messages, List<RaftNotice> notices) {
  public RaftOutput {
    snapshotWrites = List.copyOf(snapshotWrites);
    messages = List.copyOf(messages);
    notices = List.copyOf(notices);
  }
}
