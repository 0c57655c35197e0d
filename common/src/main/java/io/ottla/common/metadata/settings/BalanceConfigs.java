package io.ottla.common.metadata.settings;

import java.util.List;

/** The cluster-wide settings of automatic repair and balancing. */
public final class BalanceConfigs {
  public static final String OFF = "off";
  public static final String REPAIR = "repair";
  public static final String AUTO = "auto";

  public static final ConfigKey MODE = ConfigKey.choice("replica.balance.mode", "replica.balance.mode", AUTO,
      "`repair` replaces lost replicas and restores the spread over racks. `auto` also evens out load.",
      OFF, REPAIR, AUTO);
  public static final ConfigKey BROKER_LOST_MS = number("replica.balance.broker.lost.ms", 1_800_000, 1_000,
      Long.MAX_VALUE, "milliseconds", "How long a broker is fenced before its replicas are replaced.");
  public static final ConfigKey THRESHOLD_PERCENT = number("replica.balance.threshold.percent", 10, 0, 100, "percent",
      "The tolerated deviation of a broker's replica count from the mean.");
  public static final ConfigKey DISK_MAX_PERCENT = number("replica.balance.disk.max.percent", 80, 1, 100, "percent",
      "The disk usage that a move must not exceed. In the mode `auto`, replicas leave a fuller disk.");
  public static final ConfigKey MAX_MOVES_PER_BROKER = number("replica.balance.max.moves.per.broker", 5, 1, 1_000,
      "moves", "The maximum number of replicas that one broker sends and receives concurrently.");

  static final List<ConfigKey> KEYS =
      List.of(MODE, BROKER_LOST_MS, THRESHOLD_PERCENT, DISK_MAX_PERCENT, MAX_MOVES_PER_BROKER);

  private BalanceConfigs() {
  }

  private static ConfigKey number(String name, long defaultValue, long min, long max, String unit, String meaning) {
    return ConfigKey.number(name, name, defaultValue, min, max, unit, meaning);
  }
}
