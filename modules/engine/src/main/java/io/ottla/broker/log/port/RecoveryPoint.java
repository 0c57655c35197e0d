package io.ottla.broker.log.port;

import java.io.IOException;

/**
 * The checkpointed offset below which a log is known to be durable. It may lag behind the flushed offset but must never
 * be ahead of it, because recovery treats a log that ends below its recovery point as corrupt.
 */
public interface RecoveryPoint {
  /** Lowers the recovery point to at most {@code offset}, durably on return. Called before a truncation. */
  void lower(long offset) throws IOException;
}
