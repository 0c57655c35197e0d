package io.ottla.broker.partition;

import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.PartitionLog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Implements group commit: makes the appends to several replicas durable with one flush per log directory, and
 * completes the requests that waited for the flush. May be called from any thread that is allowed to block.
 */
public final class GroupCommit {
  private GroupCommit() {
  }

  /**
   * Flushes the given replicas. Called by the flush loop, the event loop and the fetchers. If acknowledgements do not
   * wait for flushes, each replica is flushed separately, because flushes are then too rare to be shared.
   */
  public static void flush(Collection<LocalReplica> replicas) {
    Map<LogDir, List<LocalReplica>> byDir = new LinkedHashMap<>();
    for (LocalReplica replica : replicas) {
      if (replica.context().flushBeforeAck() && replica.serves()
          && replica.log().durableOffset() < replica.log().logEndOffset()) {
        byDir.computeIfAbsent(replica.dir(), _ -> new ArrayList<>()).add(replica);
      } else if (replica.context().flushBeforeAck()) {
        replica.onDurable();
      } else {
        replica.flush();
      }
    }
    byDir.forEach(GroupCommit::flush);
  }

  private static void flush(LogDir dir, List<LocalReplica> replicas) {
    List<PartitionLog> logs = new ArrayList<>(replicas.size());
    replicas.forEach(replica -> logs.add(replica.log()));
    long startNanos = System.nanoTime();
    Set<PartitionLog> left;
    try {
      left = Set.copyOf(dir.store().flushTogether(logs));
    } catch (LogFailedException e) {
      replicas.stream().filter(LocalReplica::serves).findFirst().ifPresent(any -> any.failed(e));
      return;
    }
    if (left.size() < logs.size()) {
      replicas.getFirst().recordFlushTime(System.nanoTime() - startNanos);
    }
    for (LocalReplica replica : replicas) {
      if (!left.contains(replica.log())) {
        replica.onDurable();
      }
    }
    for (LocalReplica replica : replicas) {
      if (left.contains(replica.log())) {
        replica.flush();
      }
    }
  }
}
