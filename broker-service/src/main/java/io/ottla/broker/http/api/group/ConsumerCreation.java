package io.ottla.broker.http.api.group;

import io.ottla.broker.admin.ConfigAdmin;
import io.ottla.broker.group.ConsumerSettings;
import io.ottla.broker.group.OffsetReset;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.UnknownNames;
import io.ottla.broker.partition.Isolation;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Parses the body of a request that creates a consumer. Clients pass along many Kafka consumer settings, so an unknown
 * dotted name causes only a warning. A misspelled supported setting is rejected, because the consumer would run with a
 * default that the client meant to change.
 */
final class ConsumerCreation {
  private static final String OFFSET_RESET = "auto.offset.reset";
  private static final String TRIMMED_RESET = "trimmed.offset.reset";
  private static final String AUTO_COMMIT = "auto.commit.enable";
  private static final String KAFKA_AUTO_COMMIT = "enable.auto.commit";
  private static final String MIN_BYTES = "fetch.min.bytes";
  private static final String TIMEOUT = "consumer.request.timeout.ms";
  private static final String MAX_RECORDS = "max.poll.records";
  private static final String SESSION = "session.timeout.ms";
  private static final String POLL_INTERVAL = "max.poll.interval.ms";
  private static final String ISOLATION = "isolation.level";
  private static final List<String> SUPPORTED = List.of(OFFSET_RESET, TRIMMED_RESET, AUTO_COMMIT, KAFKA_AUTO_COMMIT,
      MIN_BYTES, TIMEOUT, MAX_RECORDS, SESSION, POLL_INTERVAL, ISOLATION, "format", "name", "id");
  /** The alternative names that Confluent's proxy accepts, by setting. */
  private static final Map<String, String> ALIASES = Map.of(OFFSET_RESET, "autoOffsetReset", AUTO_COMMIT,
      "autoCommitEnable", MIN_BYTES, "responseMinBytes", TIMEOUT, "requestWaitMs");
  /** Real Kafka consumer settings that resemble a supported setting and must not be rejected as misspellings. */
  private static final Set<String> LOOKALIKES = Set.of("fetch.max.bytes");
  private static final Set<String> RESETS = Set.of("latest", OffsetReset.EARLIEST, OffsetReset.NONE);
  private static final int MAX_MIN_BYTES = 10_000_000;

  private final JsonNode json;
  private final ClientListener listener;
  private final List<String> warnings = new ArrayList<>();

  ConsumerCreation(JsonNode json, ClientListener listener) {
    this.json = json;
    this.listener = listener;
  }

  /** Returns the name that the client requests for its consumer, or null. */
  @Nullable
  String name() {
    String id = text("id");
    return id == null ? text("name") : id;
  }

  /** Returns warnings about the settings that do not take effect as given. Call {@link #settings} first. */
  List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** Validates and returns the settings, with {@code defaultReset} as the offset reset policy if the body has none. */
  ConsumerSettings settings(String defaultReset, ConfigAdmin.ConsumerTimeouts cluster) {
    checkNames();
    String isolation = text(ISOLATION);
    if (isolation != null && !isolation.matches("(?i)read_(un)?committed")) {
      throw invalid("'isolation.level' must be read_committed or read_uncommitted.");
    }
    int minBytes = number(MIN_BYTES, 1, listener.allowsSettingsAsStrings());
    if (minBytes < -1 || minBytes > MAX_MIN_BYTES) {
      throw ErrorCode.INVALID_FETCH_MIN_BYTES
          .exception("'fetch.min.bytes' must be a number from -1 to " + MAX_MIN_BYTES + ".");
    }
    int timeoutMs = number(TIMEOUT, 1_000, listener.allowsSettingsAsStrings());
    if (timeoutMs < 0) {
      throw invalid("'consumer.request.timeout.ms' must not be negative.");
    }
    if (listener.usesShortPolls() && (isGiven(MIN_BYTES) || isGiven(TIMEOUT))) {
      warnings.add("'fetch.min.bytes' and 'consumer.request.timeout.ms' have no effect in this dialect.");
    }
    String offsetReset = resetPolicy(OFFSET_RESET, defaultReset);
    String trimmedReset =
        resetPolicy(TRIMMED_RESET, offsetReset.equals(OffsetReset.NONE) ? OffsetReset.NONE : OffsetReset.EARLIEST);
    return new ConsumerSettings(format(), offsetReset, trimmedReset, Math.max(1, minBytes),
        positive(MAX_RECORDS, Integer.MAX_VALUE), timeoutMs, sessionMs(cluster), autoCommit(),
        UUID.randomUUID().toString(),
        "read_uncommitted".equalsIgnoreCase(isolation) ? Isolation.READ_UNCOMMITTED : Isolation.READ_COMMITTED);
  }

  private void checkNames() {
    List<String> ignored = new ArrayList<>();
    json.propertyNames().forEach(field -> {
      if (SUPPORTED.contains(field) || ALIASES.containsValue(field)) {
        return;
      }
      if (field.indexOf('.') < 0
          || (!LOOKALIKES.contains(field) && UnknownNames.misspellingOf(field, SUPPORTED).isPresent())) {
        throw UnknownNames.rejected(field, SUPPORTED, "The fields are " + String.join(", ", SUPPORTED) + ".");
      }
      ignored.add(field);
    });
    if (!ignored.isEmpty()) {
      warnings.add("These settings have no effect: " + UnknownNames.quoted(ignored) + ".");
    }
  }

  private boolean autoCommit() {
    boolean proxySetting = flag(AUTO_COMMIT, true);
    boolean autoCommit = flag(KAFKA_AUTO_COMMIT, proxySetting);
    if (isGiven(AUTO_COMMIT) && autoCommit != proxySetting) {
      throw invalid("'auto.commit.enable' and 'enable.auto.commit' name the same setting, but have different values. "
          + "Remove one of them.");
    }
    return autoCommit;
  }

  /**
   * Returns the session timeout, or 0 if the client requests none. An HTTP consumer sends no heartbeats between its
   * requests, so this one timeout covers both {@code session.timeout.ms} and {@code max.poll.interval.ms}.
   */
  private int sessionMs(ConfigAdmin.ConsumerTimeouts cluster) {
    int requested = Math.max(positive(SESSION, 0), positive(POLL_INTERVAL, 0));
    if (requested == 0) {
      return 0;
    }
    int longest = Math.max(cluster.sessionMs(), cluster.instanceMs());
    int effective = Math.clamp(requested, cluster.sessionMs(), longest);
    List<String> overridden = List.of(SESSION, POLL_INTERVAL).stream()
        .filter(field -> positive(field, effective) != effective).toList();
    if (!overridden.isEmpty()) {
      warnings.add("The session timeout is " + effective + " ms, not the value of " + UnknownNames.quoted(overridden)
          + ": the larger of 'session.timeout.ms' and 'max.poll.interval.ms' applies, within the cluster's range of "
          + cluster.sessionMs() + " to " + longest + " ms.");
    }
    return effective;
  }

  private String format() {
    String name = text("format");
    if (name == null) {
      return EmbeddedFormat.BINARY.name();
    }
    try {
      return EmbeddedFormat.valueOf(name.toUpperCase(Locale.ROOT)).name();
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception(
          "Invalid format type. Use binary, json, text, auto, avro, protobuf or jsonschema.");
    }
  }

  private String resetPolicy(String field, String absent) {
    String given = text(field);
    if (given == null) {
      return absent;
    }
    String policy = given.toLowerCase(Locale.ROOT);
    if (RESETS.contains(policy) || (policy.startsWith(OffsetReset.BY_DURATION)
        && isDuration(policy.substring(OffsetReset.BY_DURATION.length())))) {
      return policy;
    }
    throw invalid("'" + field + "' must be earliest, latest, none, or by_duration: and a duration such as PT1H.");
  }

  private static boolean isDuration(String text) {
    try {
      return Duration.parse(text).toMillis() >= 0;
    } catch (DateTimeException | ArithmeticException e) {
      return false;
    }
  }

  private static OttlaException invalid(String message) {
    return ErrorCode.INVALID_CONSUMER_CONFIG.exception(message);
  }

  private JsonNode value(String field) {
    return json.path(json.hasNonNull(field) ? field : ALIASES.getOrDefault(field, field));
  }

  private boolean isGiven(String field) {
    return !value(field).isMissingNode() && !value(field).isNull();
  }

  private @Nullable String text(String field) {
    if (!isGiven(field)) {
      return null;
    }
    if (!value(field).isString()) {
      throw ErrorCode.MALFORMED_BODY.exception("'" + field + "' must be a string.");
    }
    return value(field).asString();
  }

  private int positive(String field, int absent) {
    int number = number(field, absent, true);
    if (isGiven(field) && number < 1) {
      throw invalid("'" + field + "' must be at least 1.");
    }
    return number;
  }

  private int number(String field, int absent, boolean mayBeText) {
    if (!isGiven(field)) {
      return absent;
    }
    JsonNode value = value(field);
    try {
      if (value.isIntegralNumber() || (value.isString() && mayBeText)) {
        return Integer.parseInt(value.asString().strip());
      }
    } catch (NumberFormatException e) {
      // rejected below
    }
    throw ErrorCode.MALFORMED_BODY.exception("'" + field + "' must be a whole number.");
  }

  private boolean flag(String field, boolean absent) {
    if (!isGiven(field)) {
      return absent;
    }
    JsonNode value = value(field);
    boolean readable = value.isBoolean() || (value.isString() && listener.allowsSettingsAsStrings());
    return switch (readable ? value.asString().toLowerCase(Locale.ROOT) : "") {
      case "true" -> true;
      case "false" -> false;
      default -> throw ErrorCode.MALFORMED_BODY.exception("'" + field + "' must be true or false.");
    };
  }
}
