package io.ottla.broker.transaction.sim;

import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.Record;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/** One batch of a client. The value of each record is its number in the {@link History}. */
final class SimBatch {
  final SimTransaction transaction;
  final int partition;
  final int sequence;
  final List<Integer> values;

  /** Whether a leader has responded to a copy of the batch with anything but a rejection. */
  boolean accepted;
  boolean acknowledged;
  /** The highest {@link SimReplica#forgottenBelow} of the replicas at which a copy of the batch has arrived. */
  long forgottenBelow;

  SimBatch(SimTransaction transaction, int partition, int sequence, List<Integer> values) {
    this.transaction = transaction;
    this.partition = partition;
    this.sequence = sequence;
    this.values = values;
  }

  /** Returns one of a few keys, so that compaction has records to remove. */
  static int keyOf(int value) {
    return value * 31 % 13;
  }

  static int valueOf(Record record) {
    return ByteBuffer.wrap(Objects.requireNonNull(record.value())).getInt();
  }

  ByteBuffer bytes(int firstSequence, long nowMs) {
    BatchBuilder builder = new BatchBuilder(128);
    for (int value : values) {
      builder.add(nowMs, new byte[] {(byte) keyOf(value)}, ByteBuffer.allocate(4).putInt(value).array(), List.of());
    }
    builder.producer(transaction.producer.id(), transaction.producer.epoch(), firstSequence);
    if (!transaction.plain) {
      builder.transactional();
    }
    return builder.build();
  }

  @Override
  public String toString() {
    return transaction + " batch " + values + " in data-" + partition + " with sequence " + sequence;
  }
}
