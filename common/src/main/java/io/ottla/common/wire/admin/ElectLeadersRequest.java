package io.ottla.common.wire.admin;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/partitions/elect}, which triggers preferred or unclean leader elections.
 *
 * @param topic the topic name, or null for all topics
 * @param partition the partition number, or null for all partitions of the topic
 */
public record ElectLeadersRequest(Type type, @Nullable String topic,
    @Nullable Integer partition) implements AdminRequest<ElectLeadersResponse> {
  /** Requires an explicit type, because an unclean election may lose records. */
  public ElectLeadersRequest {
    Objects.requireNonNull(type, "type is missing");
  }

  public enum Type {
    /** Elects the first replica in assignment order. */
    PREFERRED,
    /** Elects any replica on an active broker if the partition has no leader. Committed records may be lost. */
    UNCLEAN
  }
}
