package io.ottla.common.wire;

import io.ottla.formats.json.JsonDefaults;
import java.io.IOException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;

/**
 * The JSON codec for requests and responses between nodes. Unknown fields are ignored, so that a newer node can
 * communicate with an older node. This class is thread-safe.
 */
public final class WireJson {
  private static final ObjectMapper MAPPER = JsonDefaults.mapper().build()
      .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
      .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS);

  private WireJson() {
  }

  /** Returns the underlying mapper, for streaming and tree access. */
  public static ObjectMapper mapper() {
    return MAPPER;
  }

  public static byte[] write(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (JacksonException e) {
      throw new IllegalStateException("wire record " + value.getClass().getSimpleName() + " cannot be written", e);
    }
  }

  /** Throws {@link IOException} if the bytes are not a valid message of the given type. */
  public static <T> T read(byte[] bytes, Class<T> type) throws IOException {
    return read(bytes, 0, bytes.length, type);
  }

  public static <T> T read(byte[] bytes, int offset, int length, Class<T> type) throws IOException {
    T value = MAPPER.readValue(bytes, offset, length, type);
    if (value == null) {
      throw new IOException("empty body where " + type.getSimpleName() + " was expected");
    }
    return value;
  }
}
