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
 * A listener for clients, with the dialect of the REST proxy that it imitates. Together with {@link HttpError}, this
 * class holds all differences between the dialects.
 *
 * @param published the advertised address, or null if links use the address to which the client connected
 * @param named whether the operator chose the dialect explicitly
 */
public record ClientListener(Dialect dialect, @Nullable Listener published, boolean named) {
  /** Request attribute with the listener. */
  static final String ATTRIBUTE = "io.ottla.listener";

  private static final ClientListener STANDARD = new ClientListener(Dialect.CONFLUENT, null);

  /** Strimzi's messages about consumers, by {@code error_code}. Some clients compare them. */
  private static final Map<Integer, String> STRIMZI_MESSAGES = Map.of(40403,
      "The specified consumer instance was not found.", 40902,
      "A consumer instance with the specified name already exists in the Kafka Bridge.", 40601,
      "Consumer format does not match the embedded format requested by the Accept header.");

  /** Creates a listener whose dialect is the default and was not chosen by the operator. */
  public ClientListener(Dialect dialect, @Nullable Listener published) {
    this(dialect, published, false);
  }

  /**
   * Returns whether the request, on any path, arrived at a listener that is explicitly configured with the
   * {@code confluent} dialect. Only such a listener copies Confluent's responses where they differ from the default
   * responses.
   */
  public static boolean namesConfluent(HttpServletRequest request) {
    return request.getAttribute(ATTRIBUTE) instanceof ClientListener listener && listener.namesConfluent();
  }

  /** Returns whether the operator explicitly chose the {@code confluent} dialect for this listener. */
  public boolean namesConfluent() {
    return named && dialect == Dialect.CONFLUENT;
  }

  /** Returns the listener of a request. Only Confluent's proxy has the v3 API, so v3 always uses its dialect. */
  public static ClientListener of(HttpServletRequest request) {
    return request.getAttribute(ATTRIBUTE) instanceof ClientListener listener
        && !ApiPath.isV3(request.getRequestURI()) ? listener : STANDARD;
  }

  /** Returns the {@code error_code} for a response body. */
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

  /** Returns whether a read of one partition outside its log fails as an invalid query parameter. */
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
   * Returns whether polls ignore {@code fetch.min.bytes} and {@code consumer.request.timeout.ms}, and use a short
   * default wait. In the imitated proxy, these settings apply only to the proxy's own connections.
   */
  public boolean usesShortPolls() {
    return dialect == Dialect.STRIMZI;
  }

  /** Returns whether a poll is rejected if its first record alone exceeds {@code max_bytes}. */
  public boolean rejectsLargeRecords() {
    return dialect == Dialect.STRIMZI;
  }

  /** Returns the host and port for a URL. Strimzi's URLs always have a port; the other dialects omit a default port. */
  String authority(String scheme, String given) {
    String standard = scheme.equals("https") ? ":443" : ":80";
    boolean hasPort = given.matches(".*:\\d+");
    if (dialect == Dialect.STRIMZI) {
      return hasPort ? given : given + standard;
    }
    return given.endsWith(standard) ? given.substring(0, given.length() - standard.length()) : given;
  }
}
