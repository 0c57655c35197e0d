package io.ottla.broker.records.produce;

import java.util.AbstractList;
import java.util.BitSet;
import java.util.List;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * A compact list of the results of one produce request. It stores no object for a written record; {@link #get} creates
 * one on demand. Not thread-safe.
 */
public final class RecordResults extends AbstractList<RecordResult> implements RandomAccess {
  private final int[] partitions;
  private final long[] offsets;
  private final long[] timestamps;
  private final RecordResult.@Nullable Failed[] failures;
  private final BitSet known;
  private @Nullable GuardReceipt receipt;
  private @Nullable EncodedRecords encoded;

  /** Creates a list for {@code count} records, none of which has a result yet. */
  public RecordResults(int count) {
    partitions = new int[count];
    offsets = new long[count];
    timestamps = new long[count];
    failures = new RecordResult.Failed[count];
    known = new BitSet(count);
  }

  /** Returns the list itself if it is a {@code RecordResults}, and otherwise a copy. */
  public static RecordResults of(List<RecordResult> results) {
    if (results instanceof RecordResults same) {
      return same;
    }
    RecordResults all = new RecordResults(results.size());
    for (int i = 0; i < results.size(); i++) {
      switch (results.get(i)) {
        case RecordResult.Written(int partition, long offset, long timestamp) ->
            all.written(i, partition, offset, timestamp);
        case RecordResult.Failed failed -> all.failed(i, failed);
      }
    }
    return all;
  }

  public void written(int index, int partition, long offset, long timestamp) {
    partitions[index] = partition;
    offsets[index] = offset;
    timestamps[index] = timestamp;
    failures[index] = null;
    known.set(index);
  }

  void failed(int index, RecordResult.Failed failure) {
    failures[index] = failure;
    known.set(index);
  }

  boolean isKnown(int index) {
    return known.get(index);
  }

  boolean isWritten(int index) {
    return known.get(index) && failures[index] == null;
  }

  RecordResults with(GuardReceipt guarded) {
    receipt = guarded;
    return this;
  }

  /** Returns the additional result of a request with a {@link ProduceGuard}, or null for any other request. */
  public @Nullable GuardReceipt receipt() {
    return receipt;
  }

  RecordResults with(EncodedRecords records) {
    encoded = records;
    return this;
  }

  /** Returns the stored form of the records, or null if the request has not used the schema registry. */
  public @Nullable EncodedRecords encoded() {
    return encoded;
  }

  /** Returns the record's failure, or null if the record was written. */
  public RecordResult.@Nullable Failed failure(int index) {
    return failures[index];
  }

  /** Returns the partition of a record that was written. */
  public int partition(int index) {
    return partitions[index];
  }

  /** Returns the offset of a record that was written. */
  public long offset(int index) {
    return offsets[index];
  }

  @Override
  public int size() {
    return offsets.length;
  }

  @Override
  public RecordResult get(int index) {
    if (!isKnown(index)) {
      throw new IllegalStateException("record " + index + " has no result yet");
    }
    RecordResult.Failed failure = failures[index];
    return failure != null ? failure : new RecordResult.Written(partitions[index], offsets[index], timestamps[index]);
  }
}
