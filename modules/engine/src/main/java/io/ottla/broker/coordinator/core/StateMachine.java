package io.ottla.broker.coordinator.core;

/**
 * The pure state of a feature. The runtime calls it under a lock, and gives it a {@link StateLog} for its records. Its
 * operations return a {@link CoordinatorResult}, which the runtime reveals only after the commit.
 */
public interface StateMachine {
  /** Returns whether the state may differ from the log, so that it must be loaded again. */
  boolean isClosed();

  void close();

  /** Returns whether the state remains valid after an unexpected exception, unless it has closed itself. */
  default boolean survivesFailures() {
    return false;
  }
}
