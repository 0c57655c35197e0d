package io.ottla.broker.coordinator;

import java.util.OptionalLong;

/** A source of ids for idempotent producers. Thread-safe; the calling thread may block briefly. */
@FunctionalInterface
public interface ProducerIdSource {

  /** Returns an id that has never been used, or empty if none is currently available. */
  OptionalLong next();
}
