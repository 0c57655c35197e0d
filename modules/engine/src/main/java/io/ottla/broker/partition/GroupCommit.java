package io.ottla.broker.partition;

import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.PartitionLog;
import io.ottla.common.process.EventLoop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Implements group commit: makes the appends to several replicas durable with shared or concurrent flushes, and
 * completes the requests that waited for them. The calling thread must be allowed to block, and hold no replica's lock.
 */
public final class GroupCommit {
  private GroupCommit() {
  }

  /**
   * Flushes the given replicas. Called by the flush loop, the event loop and the fetchers. If acknowledgements do not
   * wait for flushes, the journal is not used, because flushes are then too rare to be shared.
   */
  public static void flush(Collection<LocalReplica> replicas) {
    Map<LogDir, List<LocalReplica>> byDir = new LinkedHashMap<>();
    for (LocalReplica replica : replicas) {
      if (replica.serves() && replica.log().durableOffset() < replica.log().logEndOffset()) {
        byDir.computeIfAbsent(replica.dir(), _ -> new ArrayList<>()).add(replica);
      } else if (replica.context().flushBeforeAck()) {
        replica.flusher().onDurable();
      } else {
        replica.flusher().flush();
      }
    }
    byDir.forEach(GroupCommit::flush);
  }

  private static void flush(LogDir dir, List<LocalReplica> replicas) {
    if (!replicas.getFirst().context().flushBeforeAck()) {
      dir.store().concurrently(replicas, replica -> replica.flusher().flush());
      return;
    }
    Map<PartitionLog, LocalReplica> byLog = LinkedHashMap.newLinkedHashMap(replicas.size());
    replicas.forEach(replica -> byLog.put(replica.log(), replica));
    long startNanos = System.nanoTime();
    try {
      dir.store().commit(byLog.keySet(), journaled -> {
        replicas.getFirst().flusher().recordFlushTime(System.nanoTime() - startNanos);
        EventLoop.coalescing(
            () -> journaled.forEach(log -> Objects.requireNonNull(byLog.get(log)).flusher().onDurable()));
      }, log -> Objects.requireNonNull(byLog.get(log)).flusher().flush());
    } catch (LogFailedException e) {
      replicas.stream().filter(LocalReplica::serves).findFirst().ifPresent(any -> any.failed(e));
    }
  }
}
