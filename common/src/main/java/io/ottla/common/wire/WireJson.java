package io.ottla.common.wire;

import io.ottla.formats.json.JsonDefaults;
import io.ottla.formats.json.JsonFailure;
import java.io.IOException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The JSON codec for requests and responses between nodes. Unknown fields are ignored, so that a newer node can
 * communicate with an older node. This class is thread-safe.
 */
public final class WireJson {
  private static final JsonMapper MAPPER =
      JsonDefaults.mapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  private WireJson() {
  }

  /** Returns the underlying mapper, for streaming and tree access. */
  public static JsonMapper mapper() {
    return MAPPER;
  }

  public static byte[] write(Object value) {
    return MAPPER.writeValueAsBytes(value);
  }

  /** Throws {@link IOException} if the bytes are not a valid message of the given type. */
  public static <T> T read(byte[] bytes, Class<T> type) throws IOException {
    return read(bytes, 0, bytes.length, type);
  }

  public static <T> T read(byte[] bytes, int offset, int length, Class<T> type) throws IOException {
    try {
      T value = MAPPER.readValue(bytes, offset, length, type);
      if (value == null) {
        throw new IOException("empty body where " + type.getSimpleName() + " was expected");
      }
      return value;
    } catch (JacksonException e) {
      throw JsonFailure.checked(e);
    }
  }
}
