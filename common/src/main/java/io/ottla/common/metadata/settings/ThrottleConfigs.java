package io.ottla.common.metadata.settings;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Defines the settings of the replication throttle: one rate for the cluster, and Kafka's settings. */
public final class ThrottleConfigs {
  /** The rate that disables the throttle. */
  public static final long UNLIMITED = -1;

  public static final ConfigKey RATE = ConfigKey.number("replica.recovery.max.bytes.per.second",
      "replica.recovery.max.bytes.per.second", 104_857_600, UNLIMITED, Long.MAX_VALUE,
      "bytes per second; -1 for no limit",
      "The maximum rate at which one broker sends, and at which it receives, the existing records of replicas that are "
          + "being added or rebuilt. 0 pauses these copies.");
  public static final ConfigKey LEADER_RATE = brokerRate("leader", "sends");
  public static final ConfigKey FOLLOWER_RATE = brokerRate("follower", "receives");

  /** The longest string that all versions of Kafka's config APIs can return. */
  private static final int MAX_LIST_LENGTH = Short.MAX_VALUE;

  private ThrottleConfigs() {
  }

  private static ConfigKey brokerRate(String role, String verb) {
    String name = role + ".replication.throttled.rate";
    return ConfigKey.number(name, name, Long.MAX_VALUE, 0, Long.MAX_VALUE, "bytes per second",
        "Overrides `" + RATE.name() + "` for the records that this broker " + verb + ".");
  }

  /** Defines Kafka's list of a topic's throttled replicas, which Kafka's tools set together with the rates. */
  static ConfigKey replicas(String role) {
    String name = role + ".replication.throttled.replicas";
    return new ConfigKey(name, name, "",
        "`*`, or pairs of `partition:broker` separated by commas, in at most " + MAX_LIST_LENGTH + " characters",
        "The replicas that Kafka throttles at the " + role + ".",
        "brokers throttle every replica that is being added or rebuilt", ConfigKey.Type.LIST,
        ThrottleConfigs::canonicalReplicas);
  }

  private static @Nullable String canonicalReplicas(String value) {
    if (value.length() > MAX_LIST_LENGTH) {
      return null;
    }
    List<String> items = Arrays.stream(value.split(",", -1)).map(String::strip).filter(one -> !one.isEmpty()).toList();
    boolean valid = value.equals("*") || items.stream().allMatch(one -> one.matches("[0-9]+:[0-9]+"));
    return valid ? String.join(",", items) : null;
  }
}
