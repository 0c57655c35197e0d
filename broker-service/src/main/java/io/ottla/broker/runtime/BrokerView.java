package io.ottla.broker.runtime;

import java.time.Duration;

import io.ottla.common.metadata.MetadataImage;

/** What this broker knows of itself and the cluster. Any thread. */
public interface BrokerView {
  int brokerId();

  /** The epoch of this process's registration, -1 before there is one. */
  long brokerEpoch();

  /** The cluster's id; empty before the first registration. */
  String clusterId();

  /** The newest image that the replicas have applied already. */
  MetadataImage image();

  /**
   * Whether {@link #image()} may be from before this process slept, or was cut off, and the controllers have not been
   * asked since. A view that is always current never is.
   */
  default boolean outdated() {
    return false;
  }

  /** Whether a controller has answered this broker within that time. */
  default boolean heardWithin(int ms) {
    return true;
  }

  /**
   * Asks the controllers how far the metadata are, and waits until {@link #image()} holds that: everything that any
   * broker has acknowledged before this call.
   *
   * @return false when no controller answers, or the time ran out
   */
  default boolean catchUp(Duration timeout) throws InterruptedException {
    return true;
  }

  /**
   * Waits until {@link #image()} holds the entry of that index.
   *
   * @return false when the time ran out, or the broker is stopping
   */
  boolean awaitIndex(long index, Duration timeout) throws InterruptedException;
}
