package io.ottla.broker.gateway.fetch;

import io.ottla.broker.gateway.AccessCheck;
import io.ottla.broker.partition.OffsetSpec;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A stateless read of one partition.
 *
 * @param from where to begin
 * @param maxBytes bound on key and value bytes; at least one record is returned when there is one
 * @param minBytes answer as soon as this much is there
 * @param maxRecords bound on the number of records
 * @param timeoutMs how long to wait for the first record; 0 does not wait
 * @param topicId the topic that the offset belongs to, null for the one that has the name now; another one under the
 *     name is UNKNOWN_TOPIC_ID
 * @param check runs while the read waits, and ends it with an exception
 */
public record ReadCommand(String topic, int partition, OffsetSpec from, int maxBytes, int minBytes, int maxRecords,
    int timeoutMs, @Nullable UUID topicId, AccessCheck check) {

  /** Creates a read without a check. */
  public ReadCommand(String topic, int partition, OffsetSpec from, int maxBytes, int minBytes, int maxRecords,
      int timeoutMs, @Nullable UUID topicId) {
    this(topic, partition, from, maxBytes, minBytes, maxRecords, timeoutMs, topicId, AccessCheck.NONE);
  }

  /** Returns the same read with this check. */
  public ReadCommand checkedBy(AccessCheck access) {
    return new ReadCommand(topic, partition, from, maxBytes, minBytes, maxRecords, timeoutMs, topicId, access);
  }
}
