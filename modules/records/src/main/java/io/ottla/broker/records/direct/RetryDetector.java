package io.ottla.broker.records.direct;

import io.ottla.broker.log.producer.UnknownProducerException;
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
 * <p>A retry also proves that the client sent it, and the connection's later requests, after the rejection. This tells
 * a new batch from the delayed copy of a batch that the log has forgotten; see {@link #requireSentAfter}.
 *
 * <p>A missing entry only causes another retry, so a reconnect or a full table is harmless. Not thread-safe.
 */
public final class RetryDetector {
  static final int MAX_ENTRIES = 256;
  /** The age at which an entry makes way for a new one. Clients retry much sooner. */
  static final long MAX_AGE_MS = 10_000;

  private final LinkedHashMap<Key, Rejection> rejections = new LinkedHashMap<>();
  /** A lower bound of the time at which the client sent the current batch. */
  private long sentAfterMs;

  private record Key(String topic, int partition, long producerId) {}

  private record Rejection(short epoch, int sequence, long atMs) {}

  /** @param connectedMs the monotonic time at which the broker accepted the connection */
  public RetryDetector(long connectedMs) {
    this.sentAfterMs = connectedMs;
  }

  /** Returns whether the batch is known to be the oldest. Must be called for every batch, in the order of arrival. */
  public boolean onArrival(PartitionBatch batch) {
    ProducerHeader header = rejections.isEmpty() ? null : batch.producer();
    if (header == null) {
      return false;
    }
    Rejection previous = rejections.remove(new Key(batch.topic(), batch.partition(), header.producerId()));
    if (previous == null || previous.epoch() != header.epoch()
        || Sequence.isAfter(header.firstSequence(), previous.sequence())) {
      return false;
    }
    sentAfterMs = Math.max(sentAfterMs, previous.atMs());
    return true;
  }

  /**
   * Rejects the current batch if the client may have sent it before a write that the log has forgotten. Without
   * KIP-890, the copy of that write could otherwise enter a later transaction.
   *
   * @param forgottenMs the latest monotonic time of such a write
   * @throws UnknownProducerException which the caller must pass on to {@link #onUnknownProducer}
   */
  public void requireSentAfter(long forgottenMs) {
    if (sentAfterMs <= forgottenMs) {
      throw new UnknownProducerException("The partition has no recent state for the producer, so the batch may be a "
          + "delayed copy from an earlier transaction. Retry it on the same connection.");
    }
  }

  /** Records that the log has rejected the batch because it does not know the producer. */
  public void onUnknownProducer(PartitionBatch batch, long nowMs) {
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
