package io.ottla.broker.records.produce;

import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.partition.AssignedTimestamp;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.Outcome;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.Compression;
import io.ottla.common.record.RecordError;
import io.ottla.common.record.TimestampRules;
import io.ottla.common.record.WriteGuard;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records of a guarded request for one partition. A record's position in this list is its <em>ordinal</em>, which
 * is the same in every attempt because rejected records also have one. A batch contains consecutive ordinals. Not
 * thread-safe.
 */
public final class GuardedWrite {
  private final int partition;
  private final ProducerRecords all;
  private final RecordResults results;
  /** The index in the request of the record with each ordinal. */
  private int[] indexes = new int[4];
  private int count;
  /** The current batch has the ordinals from {@link #from}, inclusive, to {@link #to}, exclusive. */
  private int from;
  private int to;
  private long batchBytes;

  public GuardedWrite(int partition, ProducerRecords all, RecordResults results) {
    this.partition = partition;
    this.all = all;
    this.results = results;
  }

  public int partition() {
    return partition;
  }

  public void add(int index) {
    if (count == indexes.length) {
      indexes = Arrays.copyOf(indexes, 2 * count);
    }
    indexes[count++] = index;
  }

  /** Selects the next consecutive records without a result as the current batch. Returns false if there are none. */
  public boolean nextBatch(long maxBytes) {
    while (from < count && results.isKnown(indexes[from])) {
      from++;
    }
    batchBytes = PartitionWrite.BATCH_OVERHEAD;
    for (to = from; to < count && !results.isKnown(indexes[to]); to++) {
      long more = all.maxSizeInBatch(indexes[to]);
      if (to > from && batchBytes + more > maxBytes) {
        break;
      }
      batchBytes += more;
    }
    return to > from;
  }

  public int firstOrdinal() {
    return from;
  }

  /** Returns an upper bound on the size of the current batch. */
  long batchBytes() {
    return batchBytes;
  }

  public boolean isLastBatch() {
    return to == count;
  }

  public ByteBuffer encode(WriteGuard marker, Compression compression) {
    BatchBuilder builder = newBuilder();
    builder.guard(marker);
    return encode(builder, compression);
  }

  /** Encodes the current batch as part of a transaction, in which a record's ordinal is its sequence number. */
  public ByteBuffer encode(Producer producer, Compression compression) {
    BatchBuilder builder = newBuilder();
    builder.producer(producer.id(), producer.epoch(), from);
    builder.transactional();
    return encode(builder, compression);
  }

  private BatchBuilder newBuilder() {
    return new BatchBuilder((int) Math.min(batchBytes, Integer.MAX_VALUE - 16L));
  }

  private ByteBuffer encode(BatchBuilder builder, Compression compression) {
    for (int ordinal = from; ordinal < to; ordinal++) {
      if (all.timestamp(indexes[ordinal]) == ProducerRecords.NONE) {
        builder.leaderGivesTimes();
      }
    }
    for (int ordinal = from; ordinal < to; ordinal++) {
      long timestamp = all.timestamp(indexes[ordinal]);
      all.addTo(builder, indexes[ordinal], timestamp == ProducerRecords.NONE ? TimestampRules.NONE : timestamp);
    }
    return builder.finish(compression);
  }

  public void batchWritten(long baseOffset, @Nullable AssignedTimestamp time) {
    written(from, to - from, baseOffset, time);
  }

  /** Stores the offsets of committed records. They replace a rejection, which a change of settings may have caused. */
  void written(int firstOrdinal, int records, long baseOffset, @Nullable AssignedTimestamp time) {
    for (int delta = 0; delta < Math.min(records, count - firstOrdinal); delta++) {
      int index = indexes[firstOrdinal + delta];
      results.written(index, partition, baseOffset + delta, PartitionWrite.storedTime(all.timestamp(index), time));
    }
  }

  /** Returns whether any record of the current batch has a result. */
  boolean batchHasResults() {
    return Arrays.stream(indexes, from, to).anyMatch(results::isKnown);
  }

  /** Fails only the records of the current batch that the leader has rejected. */
  void rejected(List<RecordError> errors) {
    for (RecordError error : errors) {
      results.failed(indexes[from + error.index()], new RecordResult.Failed(partition, error.code(), error.message()));
    }
  }

  /** Fails the current batch and all later records, which must not overtake it. */
  void batchFailed(ErrorCode code, String message) {
    RecordResult.Failed own = new RecordResult.Failed(partition, code, message);
    RecordResult.Failed later = code == ErrorCode.IDEMPOTENCY_KEY_REUSED ? own
        : new RecordResult.Failed(partition, ErrorCode.LEADER_NOT_AVAILABLE,
            "Not sent, because earlier records of the request for this partition failed.");
    for (int ordinal = from; ordinal < count; ordinal++) {
      if (!results.isKnown(indexes[ordinal])) {
        results.failed(indexes[ordinal], ordinal < to ? own : later);
      }
    }
  }

  /** Fails the records without a result and the rejected records. An unknown outcome stays unknown. */
  void failAll(ErrorCode code, String message) {
    RecordResult.Failed failure = new RecordResult.Failed(partition, code, message);
    for (int ordinal = 0; ordinal < count; ordinal++) {
      RecordResult.Failed earlier = results.failure(indexes[ordinal]);
      if (earlier == null ? !results.isKnown(indexes[ordinal]) : earlier.code().outcome() == Outcome.REFUSED) {
        results.failed(indexes[ordinal], failure);
      }
    }
  }

  boolean hasFailure() {
    for (int ordinal = 0; ordinal < count; ordinal++) {
      if (results.failure(indexes[ordinal]) != null) {
        return true;
      }
    }
    return false;
  }
}
