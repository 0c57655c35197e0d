package io.ottla.cli.produce;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cli.produce.Delivery.Entry;
import io.ottla.cli.produce.Delivery.Fate;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Json;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;

/**
 * Sends produce requests in the REST API's binary format, which preserves every byte, and classifies the responses.
 * Thread-safe.
 *
 * <p>An {@code error_code} of 503xx means that nothing was written. Code 50003 may be a timeout after the append, so
 * the outcome counts as unknown unless the record's {@code outcome} field specifies otherwise.
 */
final class ProduceClient {
  private static final String BINARY = "application/vnd.kafka.binary.v2+json";
  private static final int AMBIGUOUS = 50003;
  private static final int TOO_LARGE = 413;
  private static final int UNPROCESSABLE = 422;
  private static final int KEY_IN_USE = 40910;
  private static final int EXPIRED = 42215;
  private static final int SCHEMA_UNAVAILABLE = 42207;
  /** Added to the client's timeout, so that the server times out first and its own response arrives. */
  private static final Duration MARGIN = Duration.ofSeconds(5);
  private final ClusterClient client;
  private final String path;
  private final Duration delay;
  private final boolean usesKeys;
  private final Encoding encoding;
  private final String preference;
  private final AtomicLong requests = new AtomicLong();
  private final Set<String> unavailablePaths = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private volatile @Nullable Duration statedWindow;

  /**
   * @param usesKeys whether every request has an {@code Idempotency-Key}
   * @param restores whether the records are from a backup, so that the broker must accept whatever a cluster has stored
   */
  ProduceClient(ClusterClient client, String topic, String acks, Duration delay, boolean usesKeys, Encoding encoding,
      boolean restores) {
    this.client = client;
    this.path = "/topics/" + ClusterClient.segment(topic) + "?acks=" + ClusterClient.segment(acks) + "&timeout="
        + client.timeout().toMillis();
    this.delay = delay;
    this.usesKeys = usesKeys;
    this.encoding = encoding;
    this.preference = restores ? "handling=lenient" : "handling=strict";
  }

  /**
   * An encoded request. If it has an idempotency key, sending it several times writes each record at most once.
   *
   * @param calls the alternatives for {@link Encoding#queries}, which have the same body and key
   * @param number counts the requests of this client
   */
  record Request(List<InputRecord> records, List<Call> calls, long number) {}

  /** Returns how many requests this client has created after the given one. */
  long requestsAfter(Request request) {
    return requests.get() - request.number();
  }

  /** Returns how long the cluster remembers a key according to its latest statement, or null if it has made none. */
  @Nullable
  Duration statedWindow() {
    return statedWindow;
  }

  boolean usesKeys() {
    return usesKeys;
  }

  /** Splits a batch into runs of consecutive records that can share a request. */
  List<List<InputRecord>> runs(List<InputRecord> batch) {
    return encoding.runs(batch);
  }

  /** Encodes a request for records of one run, with a new idempotency key if keys are in use. */
  Request request(List<InputRecord> records) {
    byte[] body = body(records);
    Map<String, String> headers = usesKeys
        ? Map.of("Prefer", preference, "Idempotency-Key", UUID.randomUUID().toString())
        : Map.of("Prefer", preference);
    List<Call> calls = encoding.queries(records.getFirst()).stream()
        .map(query -> new Call("POST", path + query, ClusterClient.V2, BINARY, body, headers, false)).toList();
    return new Request(records, calls, requests.incrementAndGet());
  }

  /** Sends the request once, to one server. A caller rotates through the servers with {@code serverOffset}. */
  Delivery send(Request request, int serverOffset) throws InterruptedException {
    if (usesKeys)
      client.refreshBrokers();
    return switch (attempt(request.calls(), serverOffset)) {
      case Result.Responded(var reply) -> classify(reply, request.records().size());
      case Result.NotSent(var reason) -> new Delivery.NotWritten(reason);
      case Result.NoResponse(var reason) -> new Delivery.Unknown(reason);
    };
  }

  /**
   * Tries the next call while the broker lacks a message that a call names. Such a call has written nothing. Retries
   * skip it, because its key may then belong to another call.
   */
  private Result attempt(List<Call> calls, int serverOffset) throws InterruptedException {
    Duration limit = client.timeout().plus(MARGIN);
    for (Call call : calls.subList(0, calls.size() - 1)) {
      if (!unavailablePaths.contains(call.path())) {
        Result result = client.attempt(call, serverOffset, limit);
        if (!(result instanceof Result.Responded(var reply) && reply.errorCode() == SCHEMA_UNAVAILABLE))
          return result;
        unavailablePaths.add(call.path());
        if (!hasWarned.getAndSet(true))
          client.warn("the topic's schema lacks a message that the input names, so its default message is used");
      }
    }
    return client.attempt(calls.getLast(), serverOffset, limit);
  }

  /** Returns null without the header, and for the value 0, with which a cluster states that it knows no window. */
  private static @Nullable Duration window(Reply reply) {
    return reply.headers().firstValue("Idempotency-Window-Ms").filter(text -> text.matches("[1-9][0-9]{0,17}"))
        .map(text -> Duration.ofMillis(Long.parseLong(text))).orElse(null);
  }

  private Delivery classify(Reply reply, int count) {
    Duration window = window(reply);
    if (window != null)
      statedWindow = window;
    if (reply.status() == UNPROCESSABLE && reply.hasErrorField("errors")) {
      SortedMap<Integer, String> violations = violations(reply, count);
      if (!violations.isEmpty())
        return new Delivery.InvalidRecords(violations);
    }
    // If an error response has per-record results, use them, because they are more precise than the status.
    if (reply.ok() || reply.hasErrorField("offsets")) {
      try {
        return entries(reply, count);
      } catch (CommandFailure notJson) {
        if (!usesKeys)
          throw notJson;
        return new Delivery.Unknown(notJson.text());
      }
    }
    CommandFailure failure = ClusterClient.failure(reply);
    if (reply.status() == TOO_LARGE && count > 1)
      return new Delivery.TooLarge();
    return switch (usesKeys ? fateWithKey(reply) : fate(reply.errorCode(), reply.status(), "")) {
      case NOT_WRITTEN -> reply.quotaDelay().<Delivery>map(wait -> new Delivery.Throttled(failure.text(), wait))
          .orElseGet(() -> new Delivery.NotWritten(failure.text()));
      case UNKNOWN, WRITTEN -> new Delivery.Unknown(failure.text());
      case REJECTED -> new Delivery.Refused(failure.exitCode(), failure.text());
    };
  }

  /** Classifies the error of a whole request that has an idempotency key. */
  private static Fate fateWithKey(Reply reply) {
    boolean refused = reply.outcome().equals("refused");
    // A server error without an outcome comes from a proxy, which may have forwarded the request.
    if (reply.outcome().equals("unknown") || reply.errorCode() == KEY_IN_USE || (reply.status() >= 500 && !refused))
      return Fate.UNKNOWN;
    if (reply.status() >= 500)
      return Fate.NOT_WRITTEN;
    return fate(reply.errorCode(), reply.status(), "");
  }

  private static SortedMap<Integer, String> violations(Reply reply, int count) {
    SortedMap<Integer, String> found = new TreeMap<>();
    Map<Integer, String> parts = new HashMap<>();
    for (JsonNode error : reply.json().path("errors")) {
      int index = error.path("record").asInt(-1);
      String pointer = error.path("path").asString("");
      String text = (pointer.isEmpty() ? "" : pointer + ": ") + error.path("message").asString("");
      // Both parts can quote the record's value, whose control characters must not reach a terminal.
      if (index >= 0 && index < count) {
        found.merge(index, text.replaceAll("\\p{Cc}", "?"), (first, next) -> first + "; " + next);
        parts.merge(index, error.path("part").asString("").equals("key") ? "key" : "value",
            (first, next) -> first.equals(next) ? first : "record");
      }
    }
    int code = reply.errorCode();
    found.replaceAll((index, text) -> (code == EXPIRED ? text
        : "the " + parts.get(index) + " violates the topic's schema: " + text) + " (error_code " + code + ")");
    return found;
  }

  private static Delivery entries(Reply reply, int count) {
    List<Entry> entries = new ArrayList<>(count);
    for (JsonNode offset : reply.json().path("offsets")) {
      entries.add(entry(offset));
    }
    if (entries.size() != count) {
      return new Delivery.Unknown(count + " records were sent, but the response has " + entries.size() + " results");
    }
    boolean replayed = reply.headers().firstValue("Idempotency-Replayed").isPresent();
    return new Delivery.Responded(entries, replayed ? null : window(reply));
  }

  private static Entry entry(JsonNode offset) {
    JsonNode code = offset.path("error_code");
    if (code.isNull() || code.isMissingNode()) {
      return new Entry(Fate.WRITTEN, offset.path("partition").asInt(), offset.path("offset").asLong(), null);
    }
    int number = code.asInt(0);
    String reason =
        offset.path("error").asString(offset.path("message").asString("refused")) + " (error_code " + number + ")";
    Fate fate = fate(number, number > 999 ? number / 100 : number, offset.path("outcome").asString(""));
    return new Entry(fate, -1, -1, reason);
  }

  /** Classifies an error by whether the record may have been written and whether it can be retried. */
  static Fate fate(int errorCode, int status, String outcome) {
    if ("refused".equalsIgnoreCase(outcome))
      return status >= 500 || status == 429 ? Fate.NOT_WRITTEN : Fate.REJECTED;
    if ("unknown".equalsIgnoreCase(outcome) || errorCode == AMBIGUOUS || errorCode == KEY_IN_USE)
      return Fate.UNKNOWN;
    if (status == 429 || status == 503)
      return Fate.NOT_WRITTEN;
    return status >= 500 || status == 408 ? Fate.UNKNOWN : Fate.REJECTED;
  }

  private byte[] body(List<InputRecord> batch) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(batch.stream().mapToInt(InputRecord::bytes).sum() * 3 / 2);
    try (JsonGenerator json = Json.mapper().createGenerator(bytes)) {
      json.writeStartObject();
      json.writeArrayPropertyStart("records");
      for (InputRecord entry : batch) {
        write(json, entry);
      }
      json.writeEndArray();
      json.writeEndObject();
    }
    return bytes.toByteArray();
  }

  private void write(JsonGenerator json, InputRecord entry) {
    json.writeStartObject();
    if (entry.key() != null)
      writeBytes(json, "key", entry.key());
    writeBytes(json, "value", entry.value());
    Integer partition = entry.partition();
    if (partition != null)
      json.writeNumberProperty("partition", partition);
    Long timestamp = entry.timestamp();
    if (timestamp != null)
      json.writeNumberProperty("timestamp", timestamp);
    if (delay.isPositive())
      json.writeNumberProperty("delay_ms", delay.toMillis());
    if (!entry.headers().isEmpty()) {
      json.writeArrayPropertyStart("headers");
      for (InputRecord.Header header : entry.headers()) {
        json.writeStartObject();
        json.writeStringProperty("key", header.key());
        writeBytes(json, "value", header.value());
        json.writeEndObject();
      }
      json.writeEndArray();
    }
    json.writeEndObject();
  }

  private static void writeBytes(JsonGenerator json, String field, byte @Nullable [] bytes) {
    json.writeName(field);
    if (bytes == null) {
      json.writeNull();
    } else {
      json.writeBinary(bytes);
    }
  }
}
