package io.ottla.broker.log.port;

import java.io.IOException;

/**
 * The durable offset below which a log's end can never be in doubt. It may lag behind what is forced, and must never
 * lead it: a log that ends below it counts as damaged.
 */
public interface RecoveryPoint {
  /** Takes it back to at most {@code offset}, durable on return. Called before a truncation. */
  void lower(long offset) throws IOException;
}
