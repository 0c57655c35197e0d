package io.ottla.broker.remote.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ottla.broker.remote.format.RemoteFormatException;
import io.ottla.formats.json.JsonDefaults;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The stored form of manifests and pages: {@code {"version":1,"crc32c":"…","content":…}}, where the checksum covers the
 * exact bytes of the content. A record's components are its JSON fields, so renaming one changes the format.
 */
final class ManifestJson {
  private static final String HEAD = "{\"version\":1,\"crc32c\":\"%08x\",\"content\":";
  private static final int HEAD_BYTES = String.format(HEAD, 0).length();
  private static final JsonMapper MAPPER = JsonDefaults.mapper()
      .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
      .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES).build();

  private ManifestJson() {
  }

  static byte[] encode(Record value) {
    return wrap(MAPPER.writeValueAsBytes(value));
  }

  private static byte[] wrap(byte[] content) {
    CRC32C crc = new CRC32C();
    crc.update(content);
    return ByteBuffer.allocate(HEAD_BYTES + content.length + 1)
        .put(String.format(HEAD, crc.getValue()).getBytes(US_ASCII)).put(content).put((byte) '}').array();
  }

  static <T extends Record> T decode(byte[] stored, Class<T> type) {
    byte[] content = stored.length > HEAD_BYTES ? Arrays.copyOfRange(stored, HEAD_BYTES, stored.length - 1) : stored;
    if (!Arrays.equals(wrap(content), stored)) {
      throw new RemoteFormatException("the checksum does not match, or the version is unknown");
    }
    try {
      return MAPPER.readValue(content, type);
    } catch (JacksonException e) {
      throw new RemoteFormatException(String.valueOf((e.getCause() == null ? e : e.getCause()).getMessage()));
    }
  }
}
