package io.ottla.broker.log.producer;

import io.ottla.broker.log.epoch.LeaderEpochCache;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.SegmentNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries that a log has evicted from memory, as a small log-structured merge tree. Each eviction writes a sorted
 * {@link EvictedRun}, and merges it with the preceding runs of a similar size. A newer run overrides an older one, and
 * an entry in memory overrides both. A run is deleted when all its entries have expired.
 *
 * <p>Only the log's appending thread may make changes. The monitor keeps the files in place during a lookup by another
 * thread.
 */
final class EvictedProducers {
  /** The value of {@link #highestId} without runs. */
  static final long NONE = -1;
  /** The most entries in a run, which limits the memory and the time that a merge takes. */
  static final int MAX_RUN_ENTRIES = 32 * 1024;

  private final PartitionDirectory directory;
  private final LeaderEpochCache epochs;
  /** The runs, oldest first. */
  private volatile List<EvictedRun> runs = List.of();
  private volatile long expiredBeforeMs = ProducerBudget.NO_CUTOFF;
  private long nextNumber;

  EvictedProducers(PartitionDirectory directory, LeaderEpochCache epochs) {
    this.directory = directory;
    this.epochs = epochs;
  }

  /**
   * Opens the runs of a recovered log. Returns false if one is corrupt or from another history of the log. The caller
   * must then rebuild the entries and call {@link #deleteInvalid}; until then, every recovery detects the loss again.
   */
  boolean load(List<String> names, LogView view, long nowMs) throws IOException {
    long[] numbers = SegmentNames.baseOffsets(names, SegmentNames.EVICTED_PRODUCERS_SUFFIX);
    List<EvictedRun> valid = new ArrayList<>();
    for (long number : numbers) {
      EvictedRun run = EvictedRun.open(directory, number, nowMs);
      if (run != null && (run.lastOffset() < view.logStartOffset() || run.lastOffset() >= view.logEndOffset()
          || epochs.epochOf(run.lastOffset()) == run.leaderEpoch())) {
        valid.add(run);
      }
    }
    nextNumber = numbers.length == 0 ? 0 : numbers[numbers.length - 1] + 1;
    runs = List.copyOf(valid);
    return valid.size() == numbers.length;
  }

  /** Deletes the files that {@link #load} has rejected. */
  void deleteInvalid() throws IOException {
    for (long number : SegmentNames.baseOffsets(directory.list(), SegmentNames.EVICTED_PRODUCERS_SUFFIX)) {
      if (runs.stream().noneMatch(run -> run.number() == number)) {
        directory.delete(SegmentNames.evictedProducers(number));
      }
    }
    directory.flush();
  }

  long count() {
    return runs.stream().mapToLong(EvictedRun::count).sum();
  }

  boolean isEmpty() {
    return runs.isEmpty();
  }

  long highestId() {
    long highest = NONE;
    for (EvictedRun run : runs) {
      highest = Math.max(highest, run.highestId());
    }
    return highest;
  }

  /** Returns the newest evicted entry of a producer, or null if there is none or it has expired. */
  long @Nullable [] find(long producerId) throws IOException {
    if (producerId > highestId()) {
      return null;
    }
    synchronized (this) {
      for (EvictedRun run : runs.reversed()) {
        long[] entry = run.find(directory, producerId);
        if (entry != null) {
          return hasExpired(entry) ? null : entry;
        }
      }
      return null;
    }
  }

  /** Adds the entries to a page, the newest ones last. Must be serialized with the changes. */
  void addTo(ProducerPage.Builder page) throws IOException {
    for (EvictedRun run : runs) {
      if (page.cursor().sinceOffset() == 0 || run.lastOffset() >= page.cursor().sinceOffset()) {
        run.scan(directory, page.cursor().afterId(), page::lastId,
            (id, entry) -> page.add(id, hasExpired(entry) ? ProducerPage.Builder.ABSENT : entry));
      }
    }
  }

  private boolean hasExpired(long[] entry) {
    return PackedEntry.lastTimestamp(entry) < expiredBeforeMs;
  }

  /** Stores between one and {@link #MAX_RUN_ENTRIES} entries without open transactions, durably on return. */
  void add(Map<Long, long[]> entries) throws IOException {
    SortedMap<Long, long[]> merged = new TreeMap<>(entries);
    List<EvictedRun> next = new ArrayList<>(runs);
    List<EvictedRun> obsolete = new ArrayList<>();
    while (!next.isEmpty() && next.getLast().count() <= Math.min(2 * merged.size(), MAX_RUN_ENTRIES - merged.size())) {
      obsolete.add(next.removeLast());
      obsolete.getLast().readAll(directory).forEach((id, entry) -> {
        if (!hasExpired(entry)) {
          merged.putIfAbsent(id, entry);
        }
      });
    }
    next.add(EvictedRun.write(directory, nextNumber++, merged, epochs));
    directory.flush();
    publish(next, obsolete);
  }

  /** Returns whether an entry has a batch or a marker at or above the offset. */
  boolean reaches(long offset) {
    return runs.stream().anyMatch(run -> run.lastOffset() >= offset);
  }

  /**
   * Removes the batches and markers from {@code offset} on, durably on return.
   *
   * @param fence whether they may have replaced deleted ones; see {@link ProducerEntry#forLog}
   */
  void truncate(long offset, boolean fence) throws IOException {
    for (EvictedRun run : runs) {
      if (run.lastOffset() >= offset) {
        truncate(run, offset, fence);
        directory.flush();
      }
    }
  }

  private void truncate(EvictedRun run, long offset, boolean fence) throws IOException {
    SortedMap<Long, long[]> kept = new TreeMap<>();
    run.readAll(directory).forEach((id, entry) -> {
      ProducerEntry whole = PackedEntry.unpack(entry);
      ProducerEntry rest = fence ? whole.forLog(offset, offset) : whole.below(offset);
      if (rest != null) {
        kept.put(id, PackedEntry.pack(rest));
      }
    });
    List<EvictedRun> next = new ArrayList<>(runs);
    if (kept.isEmpty()) {
      next.remove(run);
      publish(next, List.of(run));
      return;
    }
    // The run keeps its number and so its rank. A lookup must not see the new file with the old header.
    synchronized (this) {
      next.set(next.indexOf(run), EvictedRun.write(directory, run.number(), kept, epochs));
      runs = List.copyOf(next);
    }
  }

  /** Returns the earliest time at which the last entry of a run was written, or {@code Long.MAX_VALUE}. */
  long oldestRunMs() {
    return runs.stream().mapToLong(EvictedRun::newestMs).min().orElse(Long.MAX_VALUE);
  }

  /** Expires the entries whose last write was before the cutoff, and deletes the runs that have no others. */
  void expire(long cutoffMs) throws IOException {
    publish(runs.stream().filter(run -> run.newestMs() >= cutoffMs).toList(),
        runs.stream().filter(run -> run.newestMs() < cutoffMs).toList());
    expiredBeforeMs = runs.isEmpty() ? ProducerBudget.NO_CUTOFF : cutoffMs;
  }

  /** Forgets all runs before their files are deleted, and waits for a lookup in progress. */
  synchronized void clear() {
    runs = List.of();
  }

  /** Takes over the runs of {@link IncomingProducers}, which are numbered from 0 and have replaced all other files. */
  synchronized void adopt(List<EvictedRun> installed) {
    runs = List.copyOf(installed);
    nextNumber = installed.size();
  }

  private void publish(List<EvictedRun> next, List<EvictedRun> obsolete) throws IOException {
    synchronized (this) {
      runs = List.copyOf(next);
    }
    for (EvictedRun run : obsolete) {
      directory.delete(run.name());
    }
  }
}
