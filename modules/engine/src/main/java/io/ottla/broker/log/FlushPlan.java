package io.ottla.broker.log;

import io.ottla.broker.log.LogSegments.LogTail;
import io.ottla.broker.log.journal.JournalEntry;
import io.ottla.broker.log.port.LogDirectory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Divides the logs of a group commit into those that share the journal's flush and those that flush their segment. */
record FlushPlan(List<PartitionLog> journaled, List<PartitionLog> direct) {
  /** The largest tail that is always journaled. Writing a larger tail twice costs a disk more than a flush does. */
  static final int SMALL_TAIL_BYTES = 64 * 1024;

  /** Journals larger tails too if their segments and the journal cannot all be flushed at once. */
  static FlushPlan of(Collection<PartitionLog> logs) {
    FlushPlan plan = split(logs, SMALL_TAIL_BYTES);
    int flushes = plan.direct().size() + (plan.journaled().isEmpty() ? 0 : 1);
    return flushes <= LogDirectory.CONCURRENCY ? plan : split(logs, JournalEntry.MAX_BATCH_BYTES);
  }

  private static FlushPlan split(Collection<PartitionLog> logs, int maxTailBytes) {
    List<PartitionLog> journaled = new ArrayList<>(logs.size());
    List<PartitionLog> direct = new ArrayList<>();
    for (PartitionLog log : logs) {
      LogTail tail = log.segments().tail();
      (tail != null && tail.size() <= maxTailBytes ? journaled : direct).add(log);
    }
    return new FlushPlan(journaled, direct);
  }
}
