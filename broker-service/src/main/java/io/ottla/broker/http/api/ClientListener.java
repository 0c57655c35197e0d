package io.ottla.broker.http.api;

import io.ottla.common.config.Dialect;
import io.ottla.common.config.Listener;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.HttpError;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A client listener and its dialect: the Kafka REST proxy (Confluent, Strimzi or Redpanda) that it imitates. This class
 * and {@link HttpError} hold all differences between the dialects.
 *
 * @param published the advertised address, or null if links use the address to which the client connected
 * @param named whether the operator chose the dialect explicitly
 */
public record ClientListener(Dialect dialect, @Nullable Listener published, boolean named) {
  static final String ATTRIBUTE = "io.ottla.listener";

  private static final ClientListener STANDARD = new ClientListener(Dialect.CONFLUENT, null);

  /** The consumer error messages of Strimzi's Kafka Bridge, by {@code error_code}. Some clients compare the text. */
  private static final Map<Integer, String> STRIMZI_MESSAGES = Map.of(40403,
      "The specified consumer instance was not found.", 40902,
      "A consumer instance with the specified name already exists in the Kafka Bridge.", 40601,
      "Consumer format does not match the embedded format requested by the Accept header.");

  /** Creates a listener for which the operator has not configured a {@link Dialect} explicitly. */
  public ClientListener(Dialect dialect, @Nullable Listener published) {
    this(dialect, published, false);
  }

  /**
   * Returns whether the request's listener is explicitly configured to imitate Confluent's REST Proxy, whatever the
   * path. Only such a listener copies Confluent's responses where they differ from the default responses.
   */
  public static boolean namesConfluent(HttpServletRequest request) {
    return request.getAttribute(ATTRIBUTE) instanceof ClientListener listener && listener.namesConfluent();
  }

  /** Returns whether the operator explicitly configured this listener to imitate Confluent's REST Proxy. */
  public boolean namesConfluent() {
    return named && dialect == Dialect.CONFLUENT;
  }

  /** Returns the request's listener, or a default one for the v3 API and the registry, which have no dialects. */
  public static ClientListener of(HttpServletRequest request) {
    return request.getAttribute(ATTRIBUTE) instanceof ClientListener listener
        && !ApiPath.isV3(request.getRequestURI()) && !ApiPath.isRegistry(request.getRequestURI()) ? listener : STANDARD;
  }

  /** Returns the {@code error_code} for a response body, which is the HTTP status when imitating Strimzi's bridge. */
  public int errorCode(HttpError error) {
    return dialect == Dialect.STRIMZI ? error.status() : error.errorCode();
  }

  String message(HttpServletRequest request, int errorCode, String message) {
    return dialect == Dialect.STRIMZI && request.getRequestURI().startsWith("/consumers/")
        ? STRIMZI_MESSAGES.getOrDefault(errorCode, message)
        : message;
  }

  /** Returns the additional fields of an error response. */
  Map<String, Object> details(OttlaException failure) {
    return dialect == Dialect.STRIMZI && failure.code() == ErrorCode.MALFORMED_BODY
        ? Map.of("validation_errors", List.of(failure.getMessage()))
        : failure.details();
  }

  /** Returns whether an out-of-range offset in a single-partition read is reported as an invalid query parameter. */
  public boolean treatsOutOfRangeAsBadQuery() {
    return dialect == Dialect.REDPANDA;
  }

  /** Returns whether {@code GET /} reports a version, which clients of Strimzi's bridge read. */
  public boolean reportsBridgeVersion() {
    return dialect == Dialect.STRIMZI;
  }

  /** Returns whether the offset in a commit is that of the last processed record instead of the next record. */
  public boolean commitsLastRecord() {
    return dialect == Dialect.CONFLUENT;
  }

  /** Returns whether requested partitions that have no committed offset are listed with offset -1. */
  public boolean showsMissingCommits() {
    return dialect == Dialect.REDPANDA;
  }

  /** Returns whether producing to an unknown topic fails each record individually instead of the whole request. */
  public boolean failsRecordsOfUnknownTopics() {
    return dialect == Dialect.STRIMZI;
  }

  /** Returns whether a record may specify its partition when the path already specifies the same partition. */
  public boolean allowsRepeatedPartition() {
    return dialect != Dialect.STRIMZI;
  }

  /** Returns whether numeric and boolean consumer settings may be sent as JSON strings. */
  public boolean allowsSettingsAsStrings() {
    return dialect != Dialect.STRIMZI;
  }

  /**
   * Returns whether polls ignore {@code fetch.min.bytes} and {@code consumer.request.timeout.ms} and wait only briefly
   * by default. Strimzi's bridge does so, because it applies these settings only to its own connections to Kafka.
   */
  public boolean usesShortPolls() {
    return dialect == Dialect.STRIMZI;
  }

  /** Returns whether a poll is rejected if its first record alone exceeds {@code max_bytes}. */
  public boolean rejectsLargeRecords() {
    return dialect == Dialect.STRIMZI;
  }

  /** Returns the host and port for a URL. The default port is omitted, except when imitating Strimzi's bridge. */
  String authority(String scheme, String given) {
    String standard = scheme.equals("https") ? ":443" : ":80";
    boolean hasPort = given.matches(".*:\\d+");
    if (dialect == Dialect.STRIMZI) {
      return hasPort ? given : given + standard;
    }
    return given.endsWith(standard) ? given.substring(0, given.length() - standard.length()) : given;
  }
}
