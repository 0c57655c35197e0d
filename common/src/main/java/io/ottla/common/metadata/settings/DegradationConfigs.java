package io.ottla.common.metadata.settings;

/** The cluster-wide settings of the detection of degraded brokers. */
public final class DegradationConfigs {
  public static final ConfigKey ENABLE = ConfigKey.flag("broker.degraded.enable", "broker.degraded.enable", true,
      "Whether a degraded broker loses its leaderships and leaves the ISRs. Otherwise, it is only reported.");
  public static final ConfigKey LATENCY_MS = ConfigKey.number("broker.degraded.latency.ms",
      "broker.degraded.latency.ms", 100, 10, 60_000, "milliseconds",
      "The flush time, pause or round trip above which a broker can be degraded.");

  private DegradationConfigs() {
  }
}
