package io.ottla.broker.partition;

import io.ottla.broker.log.LogReader;
import io.ottla.broker.log.LogSlice;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The stored batches that contain given offsets of a leader's log.
 *
 * @param batches whole batches in offset order, without those that have none of the offsets
 * @param end the batches cover all of the offsets below this one, except for those that compaction has removed
 */
public record CoveringBatches(ByteBuffer batches, long end) {
  /** Ranges at up to this distance share one read, because the batches between them cost less than another read. */
  private static final int MAX_DISTANCE = 64;
  /** A read from the bucket also copies the batches after the ranges, so it must not use a large size limit. */
  private static final int REMOTE_PAGE_BYTES = 1024 * 1024;

  /** The offsets from {@code first} to {@code last}, both inclusive. */
  public record Range(long first, long last) {}

  /**
   * Reads batches until they cover the ranges, or reach the size limit or the last stable offset.
   *
   * @param ranges at least one range, in ascending order
   * @param atLeastOne whether the first batch may exceed the size limit
   */
  public static CoveringBatches read(DirectPartition partition, List<Range> ranges, int maxBytes, boolean atLeastOne,
      HeldMemory memory) {
    return RemotePending.retry(ConsumerReads.REMOTE_WAIT_MS, () -> {
      CommittedLog committed = partition.committed(-1);
      long startNanos = System.nanoTime();
      long first = ranges.getFirst().first();
      if (first < committed.logStart()) {
        throw committed.trimmed(first);
      }
      CoveringBatches found = committed.remote().contains(first)
          ? readRemote(committed, ranges, maxBytes, atLeastOne, memory)
          : partition.io()
              .request(() -> partition.reading(() -> read(committed, ranges, maxBytes, atLeastOne, memory)));
      partition.reads(ReplicaChoice.LEADER).recordRead(committed, found.batches().remaining(),
          System.nanoTime() - startNanos);
      return found;
    });
  }

  /** Reads from one object. The caller returns the remaining ranges to their queue, and leases them again. */
  private static CoveringBatches readRemote(CommittedLog committed, List<Range> ranges, int maxBytes,
      boolean atLeastOne, HeldMemory memory) {
    long from = ranges.getFirst().first();
    long limit = committed.limit(Isolation.READ_COMMITTED);
    RemoteRecords.Batches found =
        committed.remote().read(from, limit, Math.min(memory.page(maxBytes), REMOTE_PAGE_BYTES), atLeastOne, memory);
    return new CoveringBatches(needed(found.bytes(), ranges, 0), found.nextOffset());
  }

  private static CoveringBatches read(CommittedLog committed, List<Range> ranges, int maxBytes, boolean atLeastOne,
      HeldMemory memory) {
    LogReader reader = committed.log().reader();
    long limit = committed.limit(Isolation.READ_COMMITTED);
    List<ByteBuffer> parts = new ArrayList<>();
    long end = 0;
    int bytes = 0;
    int index = 0;
    while (index < ranges.size() && Math.max(end, ranges.get(index).first()) < limit) {
      long from = Math.max(end, ranges.get(index).first());
      LogSlice slice = reader.read(from, Math.max(1, maxBytes - bytes), Math.min(limit, readEnd(ranges, index)));
      slice = slice.isEmpty() ? reader.read(from, 1, limit) : slice; // the last batch extends beyond the ranges
      // A further part is copied once more, together with the first part.
      long charge = parts.isEmpty() ? slice.sizeInBytes() : 2L * slice.sizeInBytes() + (parts.size() == 1 ? bytes : 0);
      boolean exempt = atLeastOne && bytes == 0;
      if (slice.isEmpty() || (!exempt && slice.sizeInBytes() > maxBytes - bytes) || !memory.tryAdd(charge)) {
        break;
      }
      parts.add(needed(reader.verified(slice), ranges, index));
      bytes += parts.getLast().remaining();
      end = slice.nextOffset();
      while (index < ranges.size() && ranges.get(index).last() < end) {
        index++;
      }
    }
    if (parts.size() == 1) {
      return new CoveringBatches(parts.getFirst(), end);
    }
    ByteBuffer all = ByteBuffer.allocate(bytes);
    parts.forEach(all::put);
    return new CoveringBatches(all.flip(), end);
  }

  /** Returns the end of the ranges that are read together with the range at an index. */
  private static long readEnd(List<Range> ranges, int index) {
    int last = index;
    while (last + 1 < ranges.size() && ranges.get(last + 1).first() - ranges.get(last).last() <= MAX_DISTANCE) {
      last++;
    }
    return ranges.get(last).last() + 1;
  }

  /** Removes the batches that have no records in the ranges from an index on, which include markers. */
  private static ByteBuffer needed(ByteBuffer batches, List<Range> ranges, int from) {
    int kept = batches.position();
    int index = from;
    for (int at = kept, size; at < batches.limit(); at += size) {
      size = BatchFormat.sizeInBytes(batches, at);
      while (index < ranges.size() && ranges.get(index).last() < BatchFormat.baseOffset(batches, at)) {
        index++;
      }
      if (index < ranges.size() && ranges.get(index).first() <= BatchFormat.lastOffset(batches, at)
          && BatchFormat.hasData(batches, at)) {
        if (kept < at) {
          batches.put(kept, batches, at, size);
        }
        kept += size;
      }
    }
    return batches.limit(kept);
  }
}
