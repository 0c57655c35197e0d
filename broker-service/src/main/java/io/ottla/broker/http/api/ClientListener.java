package io.ottla.broker.http.api;

import io.ottla.common.config.Dialect;
import io.ottla.common.config.Listener;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An address where clients are served. It knows all that Kafka's REST proxies answer differently, and is asked wherever
 * that counts; where it says nothing they agree, or there is one answer that suits all clients.
 *
 * @param published where clients are told to find it, null when they are told the address that they used themselves
 * @param named whether the operator chose the dialect explicitly
 */
public record ClientListener(Dialect dialect, @Nullable Listener published, boolean named) {
  /** Request attribute with the listener. */
  static final String ATTRIBUTE = "io.ottla.listener";

  private static final ClientListener STANDARD = new ClientListener(Dialect.CONFLUENT, null);

  /** What is said of consumers by {@code error_code}: some clients compare it. */
  private static final Map<Integer, String> WORDS_OF_STRIMZI = Map.of(40403,
      "The specified consumer instance was not found.", 40902,
      "A consumer instance with the specified name already exists in the Kafka Bridge.", 40601,
      "Consumer format does not match the embedded format requested by the Accept header.");

  /** A listener whose dialect is the default, not the operator's choice. */
  public ClientListener(Dialect dialect, @Nullable Listener published) {
    this(dialect, published, false);
  }

  /**
   * Whether the request, on any path, came to a listener that names the {@code confluent} dialect. Only such a listener
   * copies Confluent's responses where they differ from the default ones.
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

  /** The number of an error in a body. */
  public int errorCode(int status, int errorCode) {
    return dialect == Dialect.STRIMZI ? status : errorCode;
  }

  /** The message of an error. */
  String message(HttpServletRequest request, int errorCode, String message) {
    return dialect == Dialect.STRIMZI && request.getRequestURI().startsWith("/consumers/")
        ? WORDS_OF_STRIMZI.getOrDefault(errorCode, message)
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

  /** Whether {@code GET /} reports a version, which clients of Strimzi's bridge read. */
  public boolean reportsBridgeVersion() {
    return dialect == Dialect.STRIMZI;
  }

  /** Whether a commit names the last record that was worked through, and not the next one. */
  public boolean commitsLastRecord() {
    return dialect == Dialect.CONFLUENT;
  }

  /** Whether partitions without a commit are listed with offset -1 when a client asks for them. */
  public boolean showsMissingCommits() {
    return dialect == Dialect.REDPANDA;
  }

  /** Whether an unknown topic fails each record of a request, and not the request. */
  public boolean failsRecordsOfUnknownTopics() {
    return dialect == Dialect.STRIMZI;
  }

  /** Whether records may repeat the partition that the path names. */
  public boolean takesPartitionTwice() {
    return dialect != Dialect.STRIMZI;
  }

  /** Whether a consumer's settings may be numbers and flags in quotation marks. */
  public boolean takesSettingsAsText() {
    return dialect != Dialect.STRIMZI;
  }

  /**
   * Whether {@code fetch.min.bytes} and {@code consumer.request.timeout.ms} are for the proxy's own connections, and
   * polls answer soon without them.
   */
  public boolean answersPollsSoon() {
    return dialect == Dialect.STRIMZI;
  }

  /** Whether a poll is refused, instead of giving one record, when not even that fits {@code max_bytes}. */
  public boolean refusesLargeRecords() {
    return dialect == Dialect.STRIMZI;
  }

  /** With the port where this dialect always has one, and otherwise where it is not the scheme's own. */
  String authority(String scheme, String given) {
    String standard = scheme.equals("https") ? ":443" : ":80";
    boolean hasPort = given.matches(".*:\\d+");
    if (dialect == Dialect.STRIMZI) {
      return hasPort ? given : given + standard;
    }
    return given.endsWith(standard) ? given.substring(0, given.length() - standard.length()) : given;
  }
}
