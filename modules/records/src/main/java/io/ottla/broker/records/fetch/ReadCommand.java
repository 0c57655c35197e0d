package io.ottla.broker.records.fetch;

import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.security.AccessCheck;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A stateless read of one partition.
 *
 * @param maxBytes the limit on key and value bytes; at least one record is returned if any is available
 * @param minBytes the read returns as soon as this many bytes are available
 * @param timeoutMs how long to wait for the first record; 0 to return immediately
 * @param topicId the expected topic id, or null to accept any; a mismatch fails with UNKNOWN_TOPIC_ID
 * @param check runs periodically while the read waits, and aborts the read by throwing
 */
public record ReadCommand(String topic, int partition, OffsetSpec from, int maxBytes, int minBytes, int maxRecords,
    int timeoutMs, @Nullable UUID topicId, AccessCheck check, Isolation isolation) {
  /** Creates a read of committed transactions. */

  public ReadCommand(String topic, int partition, OffsetSpec from, int maxBytes, int minBytes, int maxRecords,
      int timeoutMs, @Nullable UUID topicId) {
    this(topic, partition, from, maxBytes, minBytes, maxRecords, timeoutMs, topicId, AccessCheck.NONE,
        Isolation.READ_COMMITTED);
  }

  public ReadCommand checkedBy(AccessCheck access) {
    return new ReadCommand(topic, partition, from, maxBytes, minBytes, maxRecords, timeoutMs, topicId, access,
        isolation);
  }

  /** Returns this read with another limit on its bytes. */
  public ReadCommand limitedTo(int bytes) {
    return bytes == maxBytes ? this
        : new ReadCommand(topic, partition, from, bytes, Math.min(minBytes, bytes), maxRecords, timeoutMs, topicId,
            check, isolation);
  }

  public ReadCommand with(Isolation level) {
    return new ReadCommand(topic, partition, from, maxBytes, minBytes, maxRecords, timeoutMs, topicId, check, level);
  }
}
