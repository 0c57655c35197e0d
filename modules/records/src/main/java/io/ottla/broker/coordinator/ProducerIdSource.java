package io.ottla.broker.coordinator;

import java.util.OptionalLong;

/** A source of ids for idempotent producers. Thread-safe; the calling thread may block briefly. */
@FunctionalInterface
public interface ProducerIdSource {

  /** Returns an id that has never been used, or empty if none is currently available. */
  OptionalLong next();

  /**
   * Reports that a leader has rejected this id. A leader of an older version does so if it has evicted a producer with
   * a higher id. Later ids should come from a newly allocated block of ids.
   */
  default void rejected(long id) {
  }
}
