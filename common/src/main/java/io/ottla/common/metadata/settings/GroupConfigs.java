package io.ottla.common.metadata.settings;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Defines the settings of a group (KIP-848), with the bounds that Kafka has by default. As in Kafka, the settings are
 * independent of the group's state: they can be set before the group exists, and remain after it is deleted.
 * {@link ShareGroupConfigs} defines those of share groups.
 */
public final class GroupConfigs {
  /** The maximum number of groups that have settings. */
  public static final int MAX_GROUPS = 10_000;
  /** The maximum length of a group id. */
  public static final int MAX_ID_LENGTH = 255;

  public static final ConfigKey HEARTBEAT_INTERVAL = ConfigKey.number("consumer.heartbeat.interval.ms",
      "group.consumer.heartbeat.interval.ms", 5_000, 5_000, 15_000, "milliseconds",
      "The time between the heartbeats of the members with `group.protocol=consumer`.");
  public static final ConfigKey SESSION_TIMEOUT = ConfigKey.number("consumer.session.timeout.ms",
      ClusterConfigs.GROUP_CONSUMER_SESSION_TIMEOUT_MS, 45_000, 45_000, 60_000, "milliseconds",
      "The time without a heartbeat after which a member with `group.protocol=consumer` is removed.");

  private static final List<ConfigKey> KEYS =
      Stream.concat(Stream.of(HEARTBEAT_INTERVAL, SESSION_TIMEOUT), ShareGroupConfigs.KEYS.stream())
          .sorted(Comparator.comparing(ConfigKey::name)).toList();
  private static final int MIN_HEARTBEATS_PER_SESSION = 3;

  private GroupConfigs() {
  }

  /** Returns all settings, sorted by name. */
  public static List<ConfigKey> all() {
    return KEYS;
  }

  /** Returns the validation error for a group id, or empty if a group can have this id. */
  public static Optional<String> idProblem(String id) {
    return id.isEmpty() || id.length() > MAX_ID_LENGTH
        ? Optional.of("A group id must have 1 to " + MAX_ID_LENGTH + " characters, not " + id.length() + ".")
        : Optional.empty();
  }

  /** Returns the session timeout of a group that has the settings {@code own}. */
  public static long sessionTimeoutMs(Map<String, String> own, long defaultMs) {
    String value = own.get(SESSION_TIMEOUT.name());
    return value == null ? defaultMs : Long.parseLong(value);
  }

  /** Returns the heartbeat interval of a group that has the settings {@code own}, capped at a third of the session. */
  public static int heartbeatIntervalMs(Map<String, String> own, int defaultMs, long sessionTimeoutMs) {
    String value = own.get(HEARTBEAT_INTERVAL.name());
    return Math.clamp(sessionTimeoutMs / MIN_HEARTBEATS_PER_SESSION, 1,
        value == null ? defaultMs : Integer.parseInt(value));
  }

  /** Returns an error message if the group's own heartbeat interval would be capped, and so would not apply. */
  public static Optional<String> conflict(Map<String, String> own, long sessionTimeoutMs) {
    return Optional.ofNullable(own.get(HEARTBEAT_INTERVAL.name()))
        .filter(interval -> Long.parseLong(interval) > sessionTimeoutMs / MIN_HEARTBEATS_PER_SESSION)
        .map(interval -> HEARTBEAT_INTERVAL.name() + "=" + interval + " is more than a third of the session timeout of "
            + sessionTimeoutMs + " ms. Lower or delete the interval, or set " + SESSION_TIMEOUT.name() + ".");
  }
}
