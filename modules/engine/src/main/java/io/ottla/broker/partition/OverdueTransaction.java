package io.ottla.broker.partition;

import io.ottla.broker.log.producer.ProducerEntry;
import io.ottla.common.id.TopicIdPartition;

/**
 * A snapshot of a transaction that has been open in a partition for long, as the leader of one epoch has seen it.
 *
 * @param entry the producer's state, which every batch and every marker changes
 * @param inherited whether the transaction was opened in an earlier leader epoch
 */
public record OverdueTransaction(DirectPartition partition, TopicIdPartition id, String topic, int leaderEpoch,
    long producerId, ProducerEntry entry, boolean inherited) {
  /** Returns the offset of the transaction's last record, or of its first one if the log has forgotten its batches. */
  public long lastOffset() {
    return Math.max(entry.openOffset(), entry.batches().isEmpty() ? -1 : entry.last().lastOffset());
  }
}
