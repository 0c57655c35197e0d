package io.ottla.broker.log.producer;

import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.producer.ProducerSnapshots.Snapshot;
import io.ottla.broker.log.segment.SegmentNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The producer state that a follower is copying from its leader, staged like a snapshot in Raft's InstallSnapshot. Each
 * page becomes an {@link EvictedRun}, and the producers with an open transaction become a snapshot. The files have a
 * suffix and no effect until a log reset {@linkplain #install installs} them. Not thread-safe.
 */
public final class IncomingProducers {
  private static final String SUFFIX = ".incoming";

  private final PartitionDirectory directory;
  private final List<EvictedRun> runs = new ArrayList<>();
  private ProducerStates open = ProducerStates.EMPTY;

  IncomingProducers(PartitionDirectory directory) {
    this.directory = directory;
  }

  List<EvictedRun> runs() {
    return runs;
  }

  /** Returns the producers that have an open transaction. */
  ProducerStates open() {
    return open;
  }

  void add(ProducerCursor cursor, ProducerPage page, long nowMs) throws IOException {
    if (cursor.startsPass()) {
      open = ProducerStates.EMPTY; // every pass has all open transactions
    }
    SortedMap<Long, long[]> closed = new TreeMap<>();
    page.entries().forEach((id, entry) -> {
      if (PackedEntry.hasOpenTransaction(entry)) {
        open = open.with(id, entry).with(open.transactions().opened(PackedEntry.unpack(entry).openOffset(), nowMs));
      } else {
        closed.put(id, entry);
      }
    });
    if (!closed.isEmpty()) {
      runs.add(EvictedRun.write(directory, runs.size(), SUFFIX, closed, _ -> -1));
    }
  }

  /** Writes the snapshot, and makes all files durable. */
  void complete(long startOffset, long nowMs) throws IOException {
    long highestId = runs.stream().mapToLong(EvictedRun::highestId).max().orElse(EvictedProducers.NONE);
    Snapshot snapshot = new Snapshot(startOffset, -1, open, -1, highestId, false);
    ProducerFiles.replace(directory, SegmentNames.producers(startOffset) + SUFFIX,
        file -> ProducerSnapshots.writeTo(file, snapshot, nowMs));
    directory.flush();
  }

  /**
   * Replaces the log's producer files with the staged ones, if there are any. The change is durable on return, and can
   * be repeated after a crash: the old files are deleted only as long as the snapshot has not been renamed.
   */
  public static void install(PartitionDirectory directory, long startOffset) throws IOException {
    List<String> names = directory.list();
    if (names.contains(SegmentNames.producers(startOffset) + SUFFIX)) {
      ProducerFiles.deleteAll(directory);
      directory.flush();
      activate(directory, SegmentNames.producers(startOffset));
      directory.flush();
    }
    for (long number : SegmentNames.baseOffsets(names, SegmentNames.EVICTED_PRODUCERS_SUFFIX + SUFFIX)) {
      activate(directory, SegmentNames.evictedProducers(number));
    }
    directory.flush();
  }

  private static void activate(PartitionDirectory directory, String name) throws IOException {
    try (SegmentFile file = directory.open(name + SUFFIX)) {
      file.renameTo(name);
    }
  }

  /** Deletes the staged files among the names. The caller must flush the directory before the next installation. */
  static void delete(PartitionDirectory directory, List<String> names) throws IOException {
    for (String name : names) {
      if (name.endsWith(SUFFIX)) {
        directory.delete(name);
      }
    }
  }
}
