package io.ottla.common.wire.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/partitions/elect}, which triggers preferred or unclean leader elections.
 *
 * @param topic the topic name, or null for all topics
 * @param partition the partition number, or null for all partitions of the topic
 * @param force whether an unclean election proceeds although a broker that cannot lead has reported a better copy
 * @param validateOnly whether only to compare the logs
 */
public record ElectLeadersRequest(Type type, @Nullable String topic,
    @Nullable Integer partition,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean force,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean validateOnly) implements AdminRequest<ElectLeadersResponse> {
  /** Requires an explicit type, because an unclean election may lose records. */
  public ElectLeadersRequest {
    Objects.requireNonNull(type, "type is missing");
  }

  public ElectLeadersRequest(Type type, @Nullable String topic, @Nullable Integer partition) {
    this(type, topic, partition, false, false);
  }

  /** Returns the entry for the audit log, which omits the default of {@code force}. */
  @Override
  public String toString() {
    return "ElectLeadersRequest[type=" + type + ", topic=" + topic + ", partition=" + partition
        + (force ? ", force=true]" : "]");
  }

  public enum Type {
    /** Elects the first replica in assignment order. */
    PREFERRED,
    /** Elects the best log on an active broker if the partition has no leader. Committed records may be lost. */
    UNCLEAN
  }
}
