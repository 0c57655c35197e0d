package io.ottla.cli.produce;

import io.ottla.cli.client.ClusterClient;
import io.ottla.formats.json.StoredAs;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which keys and values the broker encodes from JSON with a registered schema. A key or value that is already
 * in the wire format is sent unchanged.
 *
 * @param key how keys are encoded, or null if they are not
 * @param value how values are encoded, or null if they are not
 */
public record Encoding(@Nullable Schema key, @Nullable Schema value) {
  public static final Encoding NONE = new Encoding(null, null);

  /**
   * Selects a schema. Without an id and a message, the broker uses the latest version of the topic's subject.
   *
   * @param id a schema id, {@code latest}, or an empty string
   * @param message the name of a message or record, or an empty string
   * @param hasMessages whether the schema may be Protobuf, so that the messages that input lines name apply
   */
  record Schema(String id, String message, BooleanSupplier hasMessages) {
    private Schema orMessage(@Nullable String ofLine) {
      return ofLine != null && message.isEmpty() && hasMessages.getAsBoolean() ? new Schema(id, ofLine, hasMessages)
          : this;
    }

    boolean isSpecified() {
      return !id.isEmpty() || !message.isEmpty();
    }

    private String query(String part) {
      return "&" + part + "_schema_id=" + (id.isEmpty() ? "latest" : ClusterClient.segment(id))
          + (message.isEmpty() ? "" : "&" + part + "_message=" + ClusterClient.segment(message));
    }
  }

  /** Returns the name of the header that holds the schema id of a {@code key} or {@code value} without a prefix. */
  static String idHeader(String part) {
    return "__" + part + "_schema_id";
  }

  /** Turns a key that is plain text into a JSON string, if keys are encoded. */
  InputRecord prepare(InputRecord input) {
    byte[] text = input.key();
    if (key == null || text == null || isEncoded(input, "key", text)
        || StoredAs.ignoringWhiteSpace(text, 0, text.length) != StoredAs.TEXT || isJsonNull(text))
      return input;
    return new InputRecord(input.line(), KeyBytes.JSON.of(text), input.value(), input.partition(), input.timestamp(),
        input.headers(), input.keyMessage(), input.valueMessage());
  }

  private static boolean isJsonNull(byte[] text) {
    return Arrays.equals(text, RecordLineParser.jsonNull());
  }

  /** Splits a batch into runs of consecutive records that can share a request. */
  List<List<InputRecord>> runs(List<InputRecord> batch) {
    if (key == null && value == null)
      return List.of(batch);
    List<List<InputRecord>> runs = new ArrayList<>();
    Encoding previous = null;
    for (InputRecord input : batch) {
      Encoding needed = of(input);
      if (!needed.equals(previous))
        runs.add(new ArrayList<>());
      runs.getLast().add(input);
      previous = needed;
    }
    return List.copyOf(runs);
  }

  /**
   * Returns the query parameters for the run that starts with this record, in the order in which to try them. The later
   * ones omit the messages that the record names, for a target that has other messages.
   */
  List<String> queries(InputRecord first) {
    return Stream.of(of(first), of(first, null, first.valueMessage()), of(first, first.keyMessage(), null),
        of(first, null, null)).map(Encoding::query).distinct().toList();
  }

  private static String query(Encoding needed) {
    Schema keys = needed.key();
    Schema values = needed.value();
    if (keys == null && values == null)
      return "";
    return "&encode=" + (keys == null ? "value" : values == null ? "key" : "key,value")
        + (keys != null && keys.isSpecified() ? keys.query("key") : "")
        + (values != null && values.isSpecified() ? values.query("value") : "");
  }

  private Encoding of(InputRecord input) {
    return of(input, input.keyMessage(), input.valueMessage());
  }

  private Encoding of(InputRecord input, @Nullable String keyMessage, @Nullable String valueMessage) {
    return new Encoding(
        key == null || isEncoded(input, "key", input.key()) ? null : key.orMessage(keyMessage),
        value == null || isEncoded(input, "value", input.value()) ? null : value.orMessage(valueMessage));
  }

  /** JSON never starts with the byte 0, which starts the wire format. */
  private static boolean isEncoded(InputRecord input, String part, byte @Nullable [] bytes) {
    return (bytes != null && bytes.length > 0 && bytes[0] == 0)
        || input.headers().stream().anyMatch(header -> header.key().equals(idHeader(part)));
  }
}
