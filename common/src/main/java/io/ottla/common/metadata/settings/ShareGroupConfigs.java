package io.ottla.common.metadata.settings;

import io.ottla.common.metadata.TopicName;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.queue.QueueSettings;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Defines and parses the settings of a share group (KIP-932). Four of them are settings of the group's queues under
 * Kafka's names, and have the bounds of those. Their stored values apply to the queues that the group gets later.
 *
 * @param stored the settings that are stored for the group
 */
public record ShareGroupConfigs(Map<String, String> stored) {
  public static final String EARLIEST = "earliest";
  public static final String LATEST = "latest";
  /** The hidden setting with the client that has set {@link #DEAD_LETTER_TOPIC}; see {@link #deadLetterOwner}. */
  public static final String OWNER = ClusterConfigs.HIDDEN_PREFIX + "dead.letter.owner";
  private static final String BY_DURATION = "by_duration:";
  private static final int MAX_DURATION_LENGTH = 100;

  public static final ConfigKey DEAD_LETTER_TOPIC = text("errors.deadletterqueue.topic.name", "",
      "the name of a topic, or nothing", "The `dead_letter_topic` of the group's queues.",
      value -> value.length() <= TopicName.MAX_LENGTH ? value : null); // the controller requires an existing topic
  public static final ConfigKey OFFSET_RESET = text("share.auto.offset.reset", LATEST,
      "earliest, latest, or by_duration: and an ISO 8601 duration that is not negative, such as by_duration:PT1H",
      "The position at which the group starts in a topic that is new to it.",
      value -> value.equals(EARLIEST) || value.equals(LATEST) || durationMs(value).isPresent() ? value : null);
  public static final ConfigKey DELIVERY_LIMIT = number("share.delivery.count.limit", 5, 1, 1_000, "deliveries",
      "The `max_deliveries` of the group's queues.");
  public static final ConfigKey HEARTBEAT_INTERVAL = number("share.heartbeat.interval.ms", 5_000, 5_000, 15_000,
      "milliseconds", "The time between the heartbeats of share consumers.");
  public static final ConfigKey MAX_LOCKS = number("share.partition.max.record.locks", 2_000, 1, 100_000, "records",
      "The `max_in_flight` of the group's queues.");
  public static final ConfigKey LOCK_DURATION = number("share.record.lock.duration.ms", 30_000,
      QueueSettings.MIN_LEASE_MS, QueueSettings.MAX_LEASE_MS, "milliseconds", "The `lease_ms` of the group's queues.");
  public static final ConfigKey RENEW = ConfigKey.flag("share.renew.acknowledge.enable",
      "share.renew.acknowledge.enable", true, "Whether share consumers may renew the lease of a record.");
  public static final ConfigKey SESSION_TIMEOUT = number("share.session.timeout.ms", 45_000, 45_000, 60_000,
      "milliseconds", "The time without a heartbeat after which a share consumer is removed.");

  /** The settings that are also settings of a queue. */
  public static final List<ConfigKey> OF_QUEUES = List.of(DEAD_LETTER_TOPIC, DELIVERY_LIMIT, MAX_LOCKS, LOCK_DURATION);

  static final List<ConfigKey> KEYS = Stream.concat(OF_QUEUES.stream(),
      Stream.of(OFFSET_RESET, HEARTBEAT_INTERVAL, RENEW, SESSION_TIMEOUT,
          only("errors.deadletterqueue.copy.record.enable", ConfigKey.Type.BOOLEAN, "true",
              "a redrive needs the record's key and value in its dead letter"),
          only("share.assignment.interval.ms", ConfigKey.Type.INT, "0",
              "every member gets every partition without a delay"),
          only("share.assignor.offload.enable", ConfigKey.Type.BOOLEAN, "false",
              "every member gets every partition without an assignor"),
          only("share.isolation.level", ConfigKey.Type.STRING, "read_committed",
              "a queue delivers only committed records")))
      .toList();

  private static ConfigKey number(String name, long defaultValue, long min, long max, String unit, String meaning) {
    return ConfigKey.number(name, "group." + name, defaultValue, min, max, unit, meaning);
  }

  private static ConfigKey text(String name, String defaultValue, String expected, String meaning,
      ConfigKey.Syntax syntax) {
    return new ConfigKey(name, name, defaultValue, expected, meaning, null, ConfigKey.Type.STRING, syntax);
  }

  /** Defines a setting that accepts only the value which describes the broker's behavior. */
  private static ConfigKey only(String name, ConfigKey.Type type, String value, String reason) {
    return new ConfigKey(name, name, value, value + ", because " + reason,
        "Always `" + value + "`, because " + reason + ".", null, type,
        given -> given.equalsIgnoreCase(value) ? value : null);
  }

  private static OptionalLong durationMs(String value) {
    if (!value.startsWith(BY_DURATION) || value.length() > MAX_DURATION_LENGTH) {
      return OptionalLong.empty();
    }
    try {
      Duration duration = Duration.parse(value.substring(BY_DURATION.length()));
      return duration.isNegative() ? OptionalLong.empty() : OptionalLong.of(duration.toMillis());
    } catch (DateTimeParseException | ArithmeticException e) {
      return OptionalLong.empty();
    }
  }

  public static ShareGroupConfigs of(Map<String, String> stored) {
    return new ShareGroupConfigs(stored);
  }

  public static boolean defines(String name) {
    return KEYS.stream().anyMatch(key -> key.name().equals(name));
  }

  public String value(ConfigKey key) {
    return stored.getOrDefault(key.name(), key.defaultValue());
  }

  public int sessionTimeoutMs() {
    return Integer.parseInt(value(SESSION_TIMEOUT));
  }

  public int heartbeatIntervalMs() {
    return Integer.parseInt(value(HEARTBEAT_INTERVAL));
  }

  public boolean renewEnabled() {
    return Boolean.parseBoolean(value(RENEW));
  }

  /** Returns the age of the oldest records that a new queue delivers, if the start is given as a duration. */
  public OptionalLong startAgeMs() {
    return durationMs(value(OFFSET_RESET));
  }

  /**
   * Returns the owner of the queues that get the group's dead-letter topic, or null if ACLs were disabled when the
   * topic was set. A consumer does not need the permission to write dead letters, so it cannot be their owner.
   */
  public @Nullable QueueOwner deadLetterOwner() {
    String text = stored.get(OWNER);
    return text == null ? null : QueueOwner.parse(text);
  }

  /** Returns the settings of a queue that a share consumer creates for a topic. */
  public QueueSettings newQueue(String topic) {
    return applyTo(new QueueSettings(0, 0, List.of(0L), null, 0), topic,
        OF_QUEUES.stream().map(ConfigKey::name).toList());
  }

  /**
   * Returns the settings of a topic's queue with the named settings replaced. If a group also reads its dead-letter
   * topic, that queue copies no dead letters, because it would receive them again.
   */
  public QueueSettings applyTo(QueueSettings old, String topic, Collection<String> names) {
    String deadLetters = value(DEAD_LETTER_TOPIC);
    return new QueueSettings(number(LOCK_DURATION, names, old.leaseMs()),
        number(DELIVERY_LIMIT, names, old.maxDeliveries()), old.retryDelaysMs(),
        !names.contains(DEAD_LETTER_TOPIC.name()) ? old.deadLetterTopic()
            : deadLetters.isEmpty() || deadLetters.equals(topic) ? null : deadLetters,
        number(MAX_LOCKS, names, old.maxInFlight()), old.keyOrder(), old.filter());
  }

  private int number(ConfigKey key, Collection<String> names, int old) {
    return names.contains(key.name()) ? Integer.parseInt(value(key)) : old;
  }

  /** Returns a queue's values of {@link #OF_QUEUES}, by name. */
  public static Map<String, String> valuesOf(QueueDefinition queue) {
    QueueSettings settings = queue.settings();
    return Map.of(DEAD_LETTER_TOPIC.name(), Objects.requireNonNullElse(settings.deadLetterTopic(), ""),
        DELIVERY_LIMIT.name(), Integer.toString(settings.maxDeliveries()), MAX_LOCKS.name(),
        Integer.toString(settings.maxInFlight()), LOCK_DURATION.name(), Integer.toString(settings.leaseMs()));
  }
}
