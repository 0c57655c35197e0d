package io.ottla.cli.produce;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cli.produce.Delivery.Entry;
import io.ottla.cli.produce.Delivery.Fate;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
  /** Added to the client's timeout, so that the server times out first and its own response arrives. */
  private static final Duration MARGIN = Duration.ofSeconds(5);
  private final ClusterClient client;
  private final String path;

  ProduceClient(ClusterClient client, String topic, String acks) {
    this.client = client;
    this.path = "/topics/" + ClusterClient.segment(topic) + "?acks=" + ClusterClient.segment(acks) + "&timeout="
        + client.timeout().toMillis();
  }

  /** Sends the batch once, to one server. A caller rotates through the servers by incrementing {@code serverOffset}. */
  Delivery send(List<InputRecord> batch, int serverOffset) throws InterruptedException {
    Call call = new Call("POST", path, ClusterClient.V2, BINARY, body(batch));
    return switch (client.attempt(call, serverOffset, client.timeout().plus(MARGIN))) {
      case Result.Responded(var reply) -> classify(reply, batch.size());
      case Result.NotSent(var reason) -> new Delivery.NotWritten(reason);
      case Result.NoResponse(var reason) -> new Delivery.Unknown(reason);
    };
  }

  private static Delivery classify(Reply reply, int count) {
    // If an error response has per-record results, use them, because they are more precise than the status.
    if (reply.ok() || reply.hasErrorField("offsets"))
      return entries(reply, count);
    CommandFailure failure = ClusterClient.failure(reply);
    if (reply.status() == TOO_LARGE && count > 1)
      return new Delivery.TooLarge();
    return switch (fate(reply.errorCode(), reply.status(), "")) {
      case NOT_WRITTEN -> new Delivery.NotWritten(failure.text());
      case UNKNOWN, WRITTEN -> new Delivery.Unknown(failure.text());
      case REJECTED -> new Delivery.Refused(failure.exitCode(), failure.text());
    };
  }

  private static Delivery entries(Reply reply, int count) {
    List<Entry> entries = new ArrayList<>(count);
    for (JsonNode offset : reply.json().path("offsets")) {
      entries.add(entry(offset));
    }
    if (entries.size() != count) {
      return new Delivery.Unknown(count + " records were sent, but the response has " + entries.size() + " results");
    }
    return new Delivery.Responded(entries);
  }

  private static Entry entry(JsonNode offset) {
    JsonNode code = offset.path("error_code");
    if (code.isNull() || code.isMissingNode()) {
      return new Entry(Fate.WRITTEN, offset.path("partition").asInt(), offset.path("offset").asLong(), null);
    }
    String reason = offset.path("error").asText(offset.path("message").asText("refused")) + " (error_code "
        + code.asInt() + ")";
    Fate fate = fate(code.asInt(), code.asInt() > 999 ? code.asInt() / 100 : code.asInt(),
        offset.path("outcome").asText(""));
    return new Entry(fate, -1, -1, reason);
  }

  /** Classifies an error by whether the record may have been written and whether it can be retried. */
  static Fate fate(int errorCode, int status, String outcome) {
    if ("refused".equalsIgnoreCase(outcome))
      return status >= 500 ? Fate.NOT_WRITTEN : Fate.REJECTED;
    if ("unknown".equalsIgnoreCase(outcome) || errorCode == AMBIGUOUS)
      return Fate.UNKNOWN;
    if (status == 429 || status == 503)
      return Fate.NOT_WRITTEN;
    return status >= 500 || status == 408 ? Fate.UNKNOWN : Fate.REJECTED;
  }

  private static byte[] body(List<InputRecord> batch) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(batch.stream().mapToInt(InputRecord::bytes).sum() * 3 / 2);
    try (JsonGenerator json = Json.mapper().createGenerator(bytes)) {
      json.writeStartObject();
      json.writeArrayFieldStart("records");
      for (InputRecord entry : batch) {
        write(json, entry);
      }
      json.writeEndArray();
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static void write(JsonGenerator json, InputRecord entry) throws IOException {
    json.writeStartObject();
    if (entry.key() != null)
      writeBytes(json, "key", entry.key());
    writeBytes(json, "value", entry.value());
    Integer partition = entry.partition();
    if (partition != null)
      json.writeNumberField("partition", partition);
    Long timestamp = entry.timestamp();
    if (timestamp != null)
      json.writeNumberField("timestamp", timestamp);
    if (!entry.headers().isEmpty()) {
      json.writeArrayFieldStart("headers");
      for (InputRecord.Header header : entry.headers()) {
        json.writeStartObject();
        json.writeStringField("key", header.key());
        writeBytes(json, "value", header.value());
        json.writeEndObject();
      }
      json.writeEndArray();
    }
    json.writeEndObject();
  }

  private static void writeBytes(JsonGenerator json, String field, byte @Nullable [] bytes) throws IOException {
    json.writeFieldName(field);
    if (bytes == null) {
      json.writeNull();
    } else {
      json.writeBinary(bytes);
    }
  }
}
