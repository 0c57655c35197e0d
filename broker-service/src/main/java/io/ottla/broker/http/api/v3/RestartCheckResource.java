package io.ottla.broker.http.api.v3;

import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;

/**
 * What the cluster would lose if a broker stopped now.
 *
 * @param isSafe whether waiting would not make it any better
 * @param partitions what it would cost, the avoidable first; not more than fit a screen or two
 */
public record RestartCheckResource(String kind, Metadata metadata, String clusterId, int brokerId,
    @Schema(description = "Whether it may be restarted now: there is no avoidable cost.") boolean isSafe,
    @Schema(
        description = "Partitions for which it is better to wait, until more replicas are in sync.") int avoidableCount,
    @Schema(
        description = "Partitions that have too few replicas to go on without one of them, at any time.") int unavoidableCount,
    @Schema(description = "The first of these, the avoidable before the others.") List<Cost> partitions) {
  /** What a partition would lose. */
  @Schema(enumAsRef = true)
  public enum Loss {
    /** Nothing can be written with acks=all. */
    MIN_ISR,
    /** Nothing can be read or written. */
    LEADER
  }

  /**
   * A partition that would lose something.
   *
   * @param replicasInSync how many would be left
   * @param minIsr how many it needs
   */
  public record Cost(String topicName, int partitionId, Loss loss, boolean isAvoidable,
      @Schema(description = "Replicas in sync that would be left.") int replicasInSync,
      @Schema(description = "Replicas in sync that it needs.") int minIsr) {}
}
