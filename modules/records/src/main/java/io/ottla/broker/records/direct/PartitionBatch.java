package io.ottla.broker.records.direct;

import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.ProducerHeader;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A record batch that a client has built, and its destination. The append writes the offsets into the buffer. */
public record PartitionBatch(String topic, int partition, ByteBuffer batch) {
  /** Returns the producer fields of the batch, which is not validated yet, or null if it has none. */
  @Nullable
  ProducerHeader producer() {
    return BatchFormat.isIdempotent(batch, batch.position(), batch.limit())
        ? ProducerHeader.of(batch, batch.position())
        : null;
  }

  boolean isTransactional() {
    return batch.remaining() >= BatchFormat.RECORDS && BatchFormat.isTransactional(batch, batch.position());
  }
}
