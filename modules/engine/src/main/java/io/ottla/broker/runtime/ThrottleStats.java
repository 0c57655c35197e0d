package io.ottla.broker.runtime;

import io.ottla.common.metadata.settings.ThrottleConfigs;

/** The state of a broker's replication throttle, for metrics. */
public record ThrottleStats(Direction sent, Direction received) {
  /** The value before the broker has started its replicas. */
  public static final ThrottleStats NONE =
      new ThrottleStats(new Direction(0, ThrottleConfigs.UNLIMITED), new Direction(0, ThrottleConfigs.UNLIMITED));

  /** @param bytes the total that has passed the throttle */
  public record Direction(long bytes, long maxBytesPerSecond) {}
}
