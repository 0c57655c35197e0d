package io.ottla.common.record;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The producer fields of a batch header. The offsets are meaningful only after the leader has assigned them. */
public record ProducerHeader(long producerId, short epoch, int firstSequence, int lastSequence, long firstOffset,
    long lastOffset, long maxTimestamp, boolean transactional) {
  /**
   * Reads the header of the batch at position {@code at}, or returns null for a control batch or a producer that is not
   * idempotent.
   */
  public static @Nullable ProducerHeader of(ByteBuffer buffer, int at) {
    long producerId = BatchFormat.producerId(buffer, at);
    if (producerId < 0 || BatchFormat.isControl(buffer, at)) {
      return null;
    }
    int first = BatchFormat.baseSequence(buffer, at);
    return new ProducerHeader(producerId, BatchFormat.producerEpoch(buffer, at), first,
        Sequence.plus(first, BatchFormat.lastOffsetDelta(buffer, at)), BatchFormat.baseOffset(buffer, at),
        BatchFormat.lastOffset(buffer, at), BatchFormat.maxTimestamp(buffer, at),
        BatchFormat.isTransactional(buffer, at));
  }
}
