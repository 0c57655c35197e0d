package io.ottla.broker.mirror.core;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.BatchValidator;
import io.ottla.common.record.CopyBatches;
import io.ottla.common.record.Expansion;
import io.ottla.common.record.ImportedBatch;
import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.RecordsTooLargeException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a fetch response: contiguous batches without producers, markers or aborted records.
 *
 * @param end the offset after the batches
 * @param hasGap whether the source has compacted any of their offsets
 * @param problem why the batch at {@code end} cannot be stored, or null
 */
public record StoredBatches(ByteBuffer batches, long end, boolean hasRecords, boolean hasGap,
    @Nullable String problem) {
  /** Limits the CPU time of one conversion. A later fetch returns the rest again. */
  private static final int MAX_BYTES = 128 * 1024 * 1024;
  /** No checksum covers a batch's offset, and every 2^31 offsets of a gap take a segment. */
  private static final long MAX_GAP = 1L << 40;

  /**
   * Converts a response without changing it.
   *
   * @param from the offset of the fetch
   * @param limit the offset at which to stop; only a batch with records can extend beyond it
   * @param nowMs the timestamp for records without one, or {@link TimestampRules#NONE} to leave them so
   */
  public static StoredBatches of(Fetched fetched, long from, long limit, long nowMs, Expansion expansion) {
    return new Conversion(fetched, from, limit).run(nowMs, expansion);
  }

  /** Throws CORRUPT_BATCH if not even the first batch could be converted. */
  public void requireValidStart() {
    if (problem != null && !batches.hasRemaining()) {
      throw ErrorCode.CORRUPT_BATCH.exception("The source's batch at offset " + end + " cannot be stored: " + problem);
    }
  }

  private static final class Conversion {
    private final Fetched fetched;
    private final ByteBuffer in;
    private final long limit;
    private final CopyBatches out;
    private final Deque<Fetched.Aborted> upcoming;
    private final Set<Long> aborting = new HashSet<>();
    private long previousEnd;
    private long parsedBytes;
    private boolean hasRecords;
    private boolean hasGap;

    Conversion(Fetched fetched, long from, long limit) {
      this.fetched = fetched;
      this.in = fetched.batches();
      this.limit = limit;
      this.out = new CopyBatches(from, MAX_BYTES, limit == Long.MAX_VALUE ? in.remaining() : 0);
      this.upcoming = new ArrayDeque<>(
          fetched.aborted().stream().sorted(Comparator.comparingLong(Fetched.Aborted::firstOffset)).toList());
    }

    StoredBatches run(long nowMs, Expansion expansion) {
      String problem = null;
      try {
        for (int at = in.position(); out.end() < limit && parsedBytes < MAX_BYTES && isWhole(at)
            && BatchFormat.baseOffset(in, at) < fetched.stableEnd(); at += BatchFormat.sizeInBytes(in, at)) {
          convert(at, nowMs, expansion);
        }
      } catch (RecordsTooLargeException e) {
        problem = e.getMessage() + ". Raise the broker's heap size.";
      } catch (MalformedBatchException e) {
        problem = e.getMessage() + ".";
      }
      return new StoredBatches(out.finish(), out.end(), hasRecords, hasGap, problem);
    }

    private boolean isWhole(int at) {
      if (in.limit() - at < BatchFormat.LENGTH_PREFIX) {
        return false;
      }
      require(BatchFormat.hasPlausibleSize(in, at) ? null : "the batch's length is impossible");
      return BatchFormat.sizeInBytes(in, at) <= in.limit() - at;
    }

    private void convert(int at, long nowMs, Expansion expansion) {
      require(BatchValidator.problem(in, at, in.limit()));
      long base = BatchFormat.baseOffset(in, at);
      long next = BatchFormat.lastOffset(in, at) + 1;
      require(base < previousEnd || next <= base || next > fetched.highWatermark() || base - out.end() > MAX_GAP
          ? "its offsets " + base + " to " + (next - 1) + " do not continue the log"
          : null);
      previousEnd = next;
      boolean isAborted = isAborted(at);
      if (next <= out.end()) {
        return;
      }
      boolean isVisible = BatchFormat.hasData(in, at) && !isAborted;
      // An invalid batch proves no gap, so it is parsed first.
      ImportedBatch records = isVisible && base < limit
          ? ImportedBatch.of(in.slice(at, BatchFormat.sizeInBytes(in, at)), expansion)
          : null;
      if (base > out.end()) {
        hasGap = true;
        out.skipTo(Math.min(base, limit), 0);
      }
      if (records != null) {
        parsedBytes += records.uncompressedBytes();
        hasRecords = true;
        hasGap |= BatchFormat.count(in, at) < next - base;
        records.addTo(out, nowMs);
      } else if (base < limit && BatchCleaning.isCompacted(in, at)) {
        hasGap = true;
        out.skipTo(Math.min(next, limit), 0);
      } else if (base < limit) {
        out.hideTo(Math.min(next, limit), 0);
      }
    }

    /** Follows the algorithm of Kafka's consumer. Must be called for each batch, in order. */
    private boolean isAborted(int at) {
      if (!BatchFormat.isTransactional(in, at)) {
        return false;
      }
      while (!upcoming.isEmpty() && upcoming.getFirst().firstOffset() <= BatchFormat.lastOffset(in, at)) {
        aborting.add(upcoming.removeFirst().producerId());
      }
      long producerId = BatchFormat.producerId(in, at);
      if (aborting.contains(producerId) && ImportedBatch.isAbortMarker(in, at)) {
        aborting.remove(producerId);
      }
      return aborting.contains(producerId);
    }

    private static void require(@Nullable String problem) {
      if (problem != null) {
        throw new MalformedBatchException(problem);
      }
    }
  }
}
