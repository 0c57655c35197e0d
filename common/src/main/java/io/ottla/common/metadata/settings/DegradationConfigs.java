package io.ottla.common.metadata.settings;

import io.ottla.common.metadata.MetadataLevel;

/** The cluster-wide settings of the detection of degraded brokers. */
public final class DegradationConfigs {
  public static final ConfigKey ENABLE = ConfigKey.flag("broker.degraded.enable", "broker.degraded.enable", true,
      "Whether a degraded broker loses its leaderships and leaves the ISRs. Otherwise, it is only reported. An upgrade "
          + "to metadata level 5 sets `false`.")
      .since(MetadataLevel.RELEASE_0_4);
  public static final ConfigKey LATENCY_MS = ConfigKey.number("broker.degraded.latency.ms",
      "broker.degraded.latency.ms", 100, 10, 60_000, "milliseconds",
      "The flush time, pause or round trip above which a broker can be degraded.").since(MetadataLevel.RELEASE_0_4);

  private DegradationConfigs() {
  }
}
