package io.ottla.broker.gateway.produce;

import java.util.OptionalLong;

/** Where ids for idempotent producers come from. Any thread that may block for a moment. */
@FunctionalInterface
public interface ProducerIdSource {

  /** An id that was never given out before; empty when there is none at the moment. */
  OptionalLong next();

  /**
   * A leader has rejected this id, possibly because it has evicted a higher one. Later ids should come from a newer
   * block.
   */
  default void rejected(long id) {
  }
}
