package io.ottla.controller.raft;

import java.util.ArrayList;
import java.util.List;

/**
 * Defines the order in which a driver executes the output of the Raft core. Only this class encodes which writes must
 * be durable before which effects. The production driver and the simulator both execute the returned lists in order.
 *
 * <p>The rules follow from Raft's persistent state (Raft paper, figure 2):
 * <ul>
 * <li>The term and vote are durable before a message of a new term, a vote request or a granted vote is sent.
 * <li>A truncation is durable before the entries that replace the conflicting ones are appended.
 * <li>Entries are durable before {@code Persisted} is reported, and therefore before a follower acknowledges them or
 * the leader counts its own copy.
 * <li>A snapshot is durable before {@code SnapshotReceived} is reported, and therefore before its last chunk is
 * acknowledged and the log is reset.
 * </ul>
 */
public final class DurabilityOrder {
  private DurabilityOrder() {
  }

  /**
   * Returns the effects that the Raft thread must execute for an output, in order: persist the hard state, enqueue the
   * storage tasks, send the messages, and deliver the notices.
   */
  public static List<RaftEffect> effects(RaftOutput output) {
    var effects = new ArrayList<RaftEffect>(3 + output.messages().size() + output.notices().size());
    HardState hardState = output.hardState();
    if (hardState != null) {
      effects.add(new RaftEffect.PersistHardState(hardState));
    }
    LogWrite logWrite = output.logWrite();
    if (logWrite != null) {
      effects.add(new RaftEffect.Store(new StorageTask.ChangeLog(logWrite)));
    }
    for (SnapshotWrite write : output.snapshotWrites()) {
      effects.add(new RaftEffect.Store(new StorageTask.ChangeSnapshots(write)));
    }
    for (RaftMessage message : output.messages()) {
      effects.add(new RaftEffect.Send(message));
    }
    for (RaftNotice notice : output.notices()) {
      effects.add(new RaftEffect.Notify(notice));
    }
    return effects;
  }

  /**
   * Returns the steps that the storage thread must execute for a batch of tasks (group commit). Every truncation is
   * flushed before the next append. All appends share the final flush, after which the latest write is reported as
   * persisted.
   *
   * @param tasks at least one task, in the order in which the core created them
   */
  public static List<StorageStep> storageSteps(List<StorageTask> tasks) {
    var steps = new ArrayList<StorageStep>();
    var appending = new ArrayList<LogEntry>();
    boolean flushDue = false;
    long newestWrite = 0;
    for (StorageTask task : tasks) {
      switch (task) {
        case StorageTask.ChangeLog(LogWrite write) -> {
          newestWrite = write.writeId();
          if (write.resetTo() != null || write.truncates()) {
            flushDue |= addAppend(steps, appending);
            addRemoval(steps, write);
            flushDue &= write.resetTo() == null && !write.truncates();
          }
          appending.addAll(write.entries());
          if (write.dropTo() != 0) {
            flushDue |= addAppend(steps, appending);
            steps.add(new StorageStep.DropPrefix(write.dropTo()));
          }
        }
        case StorageTask.ChangeSnapshots(SnapshotWrite write) -> steps.add(switch (write) {
          case SnapshotWrite.Receive(var id, long position, byte[] bytes) ->
              new StorageStep.ReceiveSnapshot(id, position, bytes);
          case SnapshotWrite.Complete(var id, long total) -> new StorageStep.CompleteSnapshot(id, total);
          case SnapshotWrite.Prune(var upTo, var inUse) -> new StorageStep.PruneSnapshots(upTo, inUse);
        });
      }
    }
    flushDue |= addAppend(steps, appending);
    if (flushDue) {
      steps.add(new StorageStep.Flush());
    }
    if (newestWrite != 0) {
      steps.add(new StorageStep.ReportPersisted(newestWrite));
    }
    return steps;
  }

  private static void addRemoval(List<StorageStep> steps, LogWrite write) {
    SnapshotId snapshot = write.resetTo();
    if (snapshot != null) {
      steps.add(new StorageStep.Reset(snapshot));
    }
    if (write.truncates()) {
      steps.add(new StorageStep.Truncate(write.truncateFrom()));
      steps.add(new StorageStep.Flush());
    }
  }

  private static boolean addAppend(List<StorageStep> steps, List<LogEntry> appending) {
    if (appending.isEmpty()) {
      return false;
    }
    steps.add(new StorageStep.Append(List.copyOf(appending)));
    appending.clear();
    return true;
  }
}
