package io.ottla.common.wire.replica;

import io.ottla.common.wire.WireJson;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A message body that combines a JSON header with raw bytes, used to send record batches verbatim. The layout is the
 * header length (int32, big-endian), the header, and the payload.
 */
public record BinaryFrame(byte[] header, ByteBuffer payload) {
  public static final String MEDIA_TYPE = "application/vnd.ottla.frame";
  /** The size of the length prefix that precedes the header. */
  public static final int PREFIX_LENGTH = 4;

  /** Returns the length prefix and the serialized header. The caller sends the payload after them. */
  public static byte[] head(Object header) {
    byte[] json = WireJson.write(header);
    return ByteBuffer.allocate(PREFIX_LENGTH + json.length).putInt(json.length).put(json).array();
  }

  public static BinaryFrame parse(byte[] body) throws IOException {
    if (body.length < PREFIX_LENGTH) {
      throw new IOException("frame of " + body.length + " bytes has no header length");
    }
    ByteBuffer buffer = ByteBuffer.wrap(body);
    int length = buffer.getInt();
    if (length < 0 || length > buffer.remaining()) {
      throw new IOException("invalid frame header length " + length + " for a body of " + body.length + " bytes");
    }
    byte[] header = new byte[length];
    buffer.get(header);
    return new BinaryFrame(header, buffer.slice());
  }

  public <T> T header(Class<T> type) throws IOException {
    return WireJson.read(header, type);
  }
}
