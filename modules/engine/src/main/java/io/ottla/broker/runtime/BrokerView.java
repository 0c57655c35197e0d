package io.ottla.broker.runtime;

import io.ottla.common.metadata.MetadataImage;
import java.time.Duration;
import java.util.Optional;

/** A read-only view of this broker's registration and of the cluster metadata. Implementations are thread-safe. */
public interface BrokerView {
  int brokerId();

  /** Returns the epoch of this broker's registration, or -1 before the broker has registered. */
  long brokerEpoch();

  /** Returns the cluster id, or an empty string before the first registration. */
  String clusterId();

  /**
   * Returns the latest metadata image that the replicas have applied. It is empty until the metadata includes this
   * broker's registration and has a level that the broker can serve.
   */
  MetadataImage image();

  /** Returns the cause and the remedy if the cluster's metadata level keeps this broker from serving. */
  default Optional<String> levelProblem() {
    return Optional.empty();
  }

  /**
   * Returns whether {@link #image()} may be stale because this process was paused or cut off from the network and has
   * not caught up with the controllers since.
   */
  default boolean outdated() {
    return false;
  }

  /** Returns whether this broker has stopped, so that {@link #image()} no longer changes. */
  default boolean stopped() {
    return false;
  }

  /** Returns the time for stored data, in milliseconds since the epoch. A running broker ignores a wrong clock. */
  default long recordTimeMs() {
    return System.currentTimeMillis();
  }

  /** Returns the time from which delays count. After the clocks have jumped back, it precedes {@link #recordTimeMs}. */
  default long scheduleTimeMs() {
    return recordTimeMs();
  }

  /** Returns whether a controller has responded to this broker within the last {@code ms} milliseconds. */
  default boolean heardWithin(int ms) {
    return true;
  }

  /**
   * Queries the controller for the metadata commit index and waits until {@link #image()} has reached it. The image
   * then includes every metadata change that any broker acknowledged before this call.
   *
   * @return false if no controller responded or the wait timed out
   */
  default boolean catchUp(Duration timeout) throws InterruptedException {
    return true;
  }

  /**
   * Waits until {@link #image()} includes the entry at the given index.
   *
   * @return false if the wait timed out or the broker is stopping
   */
  boolean awaitIndex(long index, Duration timeout) throws InterruptedException;

  /**
   * Pauses a loop until the metadata is newer than {@code seen}, or until the pause has elapsed. Unlike {@link
   * #awaitIndex}, this method also pauses on a stopped broker, where the loop would otherwise spin.
   */
  default void pauseUntilChanged(MetadataImage seen, Duration pause) throws InterruptedException {
    if (!awaitIndex(seen.index() + 1, pause) && stopped()) {
      Thread.sleep(pause);
    }
  }
}
