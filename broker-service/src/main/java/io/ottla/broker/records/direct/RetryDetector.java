package io.ottla.broker.records.direct;

import io.ottla.common.record.ProducerHeader;
import io.ottla.common.record.Sequence;
import java.util.LinkedHashMap;
import java.util.Objects;

/**
 * Detects that a batch is the oldest unacknowledged batch of its producer, for the batches of one connection.
 *
 * <p>If a log does not know a producer, a sequence above 0 has two possible causes: the log has forgotten the earlier
 * batches, or they have not been written yet. Accepting the batch in the second case would lose or reorder records, so
 * the log rejects it. A client retries its batches in order, starting with the oldest. If the next batch of that
 * producer does not have a higher sequence than the rejected one, it is therefore the oldest, and the log accepts it.
 *
 * <p>A missing entry only causes another retry, so a reconnect or a full table is harmless. Not thread-safe.
 */
final class RetryDetector {
  static final int MAX_ENTRIES = 256;
  /** The age at which an entry makes way for a new one. Clients retry much sooner. */
  static final long MAX_AGE_MS = 10_000;

  private final LinkedHashMap<Key, Rejection> rejections = new LinkedHashMap<>();

  private record Key(String topic, int partition, long producerId) {}

  private record Rejection(short epoch, int sequence, long atMs) {}

  /** Returns whether the batch is known to be the oldest. Must be called for every batch, in the order of arrival. */
  boolean onArrival(PartitionBatch batch) {
    ProducerHeader header = rejections.isEmpty() ? null : batch.producer();
    if (header == null) {
      return false;
    }
    Rejection previous = rejections.remove(new Key(batch.topic(), batch.partition(), header.producerId()));
    return previous != null && previous.epoch() == header.epoch()
        && !Sequence.isAfter(header.firstSequence(), previous.sequence());
  }

  /** Records that the log has rejected the batch because it does not know the producer. */
  void onUnknownProducer(PartitionBatch batch, long nowMs) {
    ProducerHeader header = Objects.requireNonNull(batch.producer());
    if (rejections.size() == MAX_ENTRIES && nowMs - rejections.firstEntry().getValue().atMs() >= MAX_AGE_MS) {
      rejections.pollFirstEntry();
    }
    // Replacing recent entries would starve a producer that retries more partitions than the table can hold.
    if (rejections.size() < MAX_ENTRIES) {
      rejections.put(new Key(batch.topic(), batch.partition(), header.producerId()),
          new Rejection(header.epoch(), header.firstSequence(), nowMs));
    }
  }
}
