package io.ottla.common.wire.broker;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A broker's report that the log of one of its replicas is no longer usable.
 *
 * @param leaderEpoch the latest leader epoch known to the broker; the report does not apply to later epochs, in which
 *     the replica may have a usable log again
 * @param partitionEpoch for a leader that resigns, the only partition epoch to which the report applies, because its
 *     successor can leave the ISR; otherwise null. Release 0.4.0 ignores the field.
 */
public record LostReplica(UUID topicId, int partition, int leaderEpoch,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer partitionEpoch) {
  public LostReplica(UUID topicId, int partition, int leaderEpoch) {
    this(topicId, partition, leaderEpoch, null);
  }
}
