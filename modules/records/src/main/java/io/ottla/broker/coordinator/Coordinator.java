package io.ottla.broker.coordinator;

import io.ottla.broker.coordinator.core.StateRecord;

/**
 * A feature's coordinator of one partition, for one leader epoch of this broker. The runtime replays the partition,
 * opens the coordinator, ticks it and closes it. Only requests and {@link #unload} run concurrently with these steps.
 */
public interface Coordinator {
  /** Applies the next stored record, which may be uncommitted, and charges it to the feature's memory. */
  void replay(StateRecord record);

  /** Ends the replay. */
  void open();

  /** Applies the latest metadata, and runs the timers. */
  void tick();

  /** Returns the monotonic time at which a timer is due, if it needs more precision than the regular ticks have. */
  default long nextTickMs() {
    return Long.MAX_VALUE;
  }

  /** Returns the estimated size of the state. An unloaded coordinator returns the size that it had. */
  long bytes();

  /**
   * Fails all requests and frees the memory of the state, also during the replay. The runtime closes the coordinator
   * later, so it may keep a summary until then.
   *
   * @return false if the coordinator cannot be unloaded yet
   */
  boolean unload();

  /** Returns whether the state may differ from the log. The runtime then replaces the coordinator. */
  boolean isClosed();

  /** Fails all requests. When this method returns, the coordinator no longer appends records. Idempotent. */
  void close();
}
