package io.ottla.common.wire.admin;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /cluster/v1/partitions/elect}: preferred leaders, or any where there is none and records may be lost.
 *
 * @param topic name of the topic; null for all
 * @param partition number; null for all of the topic
 */
public record ElectLeadersRequest(Type type, @Nullable String topic,
    @Nullable Integer partition) implements AdminRequest<ElectLeadersResponse> {
  /** There is no default type: an unclean election may lose records. */
  public ElectLeadersRequest {
    Objects.requireNonNull(type, "type is missing");
  }

  /** What is to be elected. */
  public enum Type {
    /** The first replica in assignment order. */
    PREFERRED,
    /** Any replica in service, when there is no leader: committed records may be lost. */
    UNCLEAN
  }
}
