package io.ottla.broker.transaction;

import io.ottla.common.memory.HeldMemory;
import java.util.function.Predicate;

/** Takes {@link BackupPoint}s. It performs no authorization. Thread-safe. */
@FunctionalInterface
public interface BackupPointGateway {
  /**
   * Makes one attempt, and blocks until it has ended.
   *
   * @param topics selects the topics by name, for their log ends and for the groups' offsets
   * @param memory is charged with the result
   * @throws io.ottla.common.error.OttlaException BUSY if a retry can succeed, or UNSUPPORTED_LEVEL
   */
  BackupPoint take(Predicate<String> topics, Predicate<String> groups, HeldMemory memory);
}
