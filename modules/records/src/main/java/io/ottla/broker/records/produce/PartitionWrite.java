package io.ottla.broker.records.produce;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.AssignedTimestamp;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.record.RecordError;
import io.ottla.common.record.TimestampRules;
import io.ottla.common.security.Caller;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of one request to one partition, in order, and splits them into as many batches as the size limit
 * requires. Not thread-safe.
 */
public final class PartitionWrite {
  /** The maximum size of a batch, excluding its records but including a deduplication marker. */
  public static final int BATCH_OVERHEAD = 128;

  private final int partition;
  private final Acks acks;
  private final ProduceRules rules;
  private final long deadlineMs;
  private final ProducerRecords all;
  private final RecordResults results;
  /**
   * The indexes of the records in the request. The entries before {@link #from} have results, and the entries from
   * there up to {@link #to} are in flight.
   */
  private int[] indexes = new int[4];
  private int count;
  private int from;
  private int to;

  /**
   * @param all the records of the whole request, whose outcomes are stored in {@code results}
   */
  PartitionWrite(int partition, ProducerRecords all, Acks acks, ProduceRules rules, long deadlineMs,
      RecordResults results) {
    this.partition = partition;
    this.all = all;
    this.acks = acks;
    this.rules = rules;
    this.deadlineMs = deadlineMs;
    this.results = results;
  }

  int partition() {
    return partition;
  }

  void add(int index) {
    if (count == indexes.length) {
      indexes = Arrays.copyOf(indexes, 2 * count);
    }
    indexes[count++] = index;
  }

  /** Returns the records to send next, or null if all records have results. */
  @Nullable
  PendingProduce next(List<Caller> callers) {
    if (from == count) {
      return null;
    }
    int[] taken = new int[count - from];
    int records = 0;
    long size = BATCH_OVERHEAD;
    for (to = from; to < count; to++) {
      if (!results.isKnown(indexes[to])) {
        long more = all.maxSizeInBatch(indexes[to]);
        if (records > 0 && size + more > rules.maxBatchBytes()) {
          break;
        }
        size += more;
        taken[records++] = indexes[to];
      }
    }
    return records == 0 ? null
        : new PendingProduce(
            new PendingProduce.Part(all, records == taken.length ? taken : Arrays.copyOf(taken, records)),
            size, rules.maxBatchBytes(), rules.compression(), acks, deadlineMs, callers);
  }

  /** Returns whether this outcome of the records in flight leaves nothing more to send. */
  boolean endsWith(AppendOutcome outcome) {
    return outcome instanceof AppendOutcome.Failed failed ? failed.records().isEmpty() : to == count;
  }

  /** Stores the outcome for the records that {@link #next} returned. */
  void settle(AppendOutcome outcome) {
    switch (outcome) {
      case AppendOutcome.Ok written -> written(written);
      case AppendOutcome.Failed failed when !failed.records().isEmpty() -> failRejected(failed.records());
      case AppendOutcome.Failed failed -> {
        failUpTo(to, failed.code(), failed.message());
        // Later records must not overtake earlier ones that failed.
        failUpTo(count, ErrorCode.LEADER_NOT_AVAILABLE,
            "Not sent, because earlier records of the request for this partition failed.");
      }
    }
  }

  private void written(AppendOutcome.Ok written) {
    for (int delta = 0; from < to; from++) {
      int index = indexes[from];
      if (!results.isKnown(index)) {
        results.written(index, partition,
            written.baseOffset() < 0 ? -1 : written.baseOffset() + delta,
            storedTime(all.timestamp(index), written.time()));
        delta++;
      }
    }
  }

  static long storedTime(long own, @Nullable AssignedTimestamp given) {
    return own != ProducerRecords.NONE && (given == null || !given.toAll()) ? own
        : given == null ? TimestampRules.NONE : given.ms();
  }

  /** Fails only the records that the leader has rejected. The other records of the batch are sent again. */
  private void failRejected(List<RecordError> rejected) {
    int[] sent = Arrays.stream(indexes, from, to).filter(index -> !results.isKnown(index)).toArray();
    for (RecordError one : rejected) {
      results.failed(sent[one.index()], new RecordResult.Failed(partition, one.code(), one.message()));
    }
  }

  private void failUpTo(int end, ErrorCode code, String message) {
    for (; from < end; from++) {
      if (!results.isKnown(indexes[from])) {
        results.failed(indexes[from], new RecordResult.Failed(partition, code, message));
      }
    }
  }
}
