package io.ottla.broker.gateway;

import io.ottla.broker.group.Assignment.Part;

/**
 * A move of a consumer's position that was outside the partition's log.
 *
 * @param part the partition as the consumer's assignment had it before the move
 * @param from the offset that the log does not have
 * @param to the offset at which the consumer continues
 */
public record PositionReset(Part part, long from, long to) {
  /** The form {@code orders-0;from=2;to=10}, which clients parse. */
  public String text() {
    return part.topic() + "-" + part.id().partition() + ";from=" + from + ";to=" + to;
  }
}
