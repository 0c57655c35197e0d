package io.ottla.broker.records.typed;

import io.ottla.broker.registry.format.WireFormat;
import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.common.record.Header;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes a key or value as the client sent it, and the schema that the request selects for it.
 *
 * @param choice null if the request selects no schema, so that only a typed topic encodes the data
 * @param message the name of a Protobuf message or of a record, or null
 */
public record Encoding(Input input, @Nullable SchemaChoice choice, @Nullable String message) {
  public static final Encoding BYTES = new Encoding(Input.BYTES, null, null);

  /** The forms in which data arrives. */
  public enum Input {
    /** Stored unchanged, and only validated. */
    BYTES,
    /** A key in UTF-8. It is encoded as a JSON string, or as JSON text if the schema does not accept the string. */
    TEXT,
    /** A key that the client sent as a JSON string, in UTF-8 and without quotes. It is encoded as that string. */
    STRING,
    /** JSON in the plain mapping. */
    JSON,
    /** JSON in the mapping of Confluent's REST Proxy. */
    PROXY_JSON,
    /** A body with the default media type of an HTTP client. It is taken as JSON unless it has a schema id. */
    UNLABELLED
  }

  /** Returns whether a schema converts this data, instead of only validating it. */
  public boolean converts(RecordPart part, ByteBuffer data, List<Header> headers) {
    return input == Input.UNLABELLED ? !WireFormat.isFramed(data, headers, part == RecordPart.KEY)
        : input != Input.BYTES;
  }

  public boolean namesSchema() {
    return choice != null || message != null;
  }

  /** Returns whether the schema is the latest version of a subject, which can differ for a retry. */
  public boolean isLatest() {
    return choice == null || choice.isLatest();
  }
}
