package io.ottla.broker.registry.format;

import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.Header;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Confluent's wire format, which identifies the schema of a key or value. The identifier is either a prefix of the
 * payload (the byte 0 and a four-byte id) or a record header (the byte 1 and a 16-byte guid). For Protobuf, a message
 * path follows the identifier.
 */
public final class WireFormat {
  public static final String KEY_HEADER = "__key_schema_id";
  public static final String VALUE_HEADER = "__value_schema_id";
  public static final int PREFIX_BYTES = 5;
  private static final byte ID_MARKER = 0;
  private static final byte GUID_MARKER = 1;
  private static final int GUID_PREFIX_BYTES = 17;

  private WireFormat() {
  }

  /** Returns whether a key or value claims to have a schema. {@link #read} may still reject its header. */
  public static boolean isFramed(ByteBuffer data, List<Header> headers, boolean key) {
    return hasHeader(headers, key) || startsWithId(data);
  }

  /** Returns whether a header identifies the schema of the key or the value. */
  public static boolean hasHeader(List<Header> headers, boolean key) {
    return lastHeader(headers, key) != null;
  }

  /**
   * Reads the schema's identifier from the header, or from the prefix if there is no header.
   *
   * @throws InvalidPayloadException if there is no valid identifier
   */
  public static Frame read(ByteBuffer data, List<Header> headers, boolean key) {
    byte[] header = lastHeader(headers, key);
    if (header == null) {
      if (!startsWithId(data)) {
        throw new InvalidPayloadException("", "it does not start with the byte 0 and a schema id");
      }
      return new Frame(id(data), null, after(data, PREFIX_BYTES), null);
    }
    ByteBuffer identifier = ByteBuffer.wrap(header);
    if (startsWithId(identifier)) {
      return new Frame(id(identifier), null, after(identifier, PREFIX_BYTES), data);
    }
    if (header.length < GUID_PREFIX_BYTES || header[0] != GUID_MARKER) {
      throw new InvalidPayloadException("",
          "the header " + (key ? KEY_HEADER : VALUE_HEADER) + " does not start with the byte 1 and a 16-byte guid");
    }
    UUID guid = new UUID(identifier.getLong(1), identifier.getLong(1 + Long.BYTES));
    return new Frame(-1, guid, after(identifier, GUID_PREFIX_BYTES), data);
  }

  private static byte @Nullable [] lastHeader(List<Header> headers, boolean key) {
    String name = key ? KEY_HEADER : VALUE_HEADER;
    for (int i = headers.size() - 1; i >= 0; i--) {
      if (headers.get(i).key().equals(name)) {
        return headers.get(i).value();
      }
    }
    return null;
  }

  private static boolean startsWithId(ByteBuffer data) {
    return data.remaining() >= PREFIX_BYTES && data.get(data.position()) == ID_MARKER;
  }

  private static int id(ByteBuffer data) {
    int id = 0;
    for (int i = 1; i < PREFIX_BYTES; i++) {
      id = (id << Byte.SIZE) | (data.get(data.position() + i) & 0xFF);
    }
    return id;
  }

  private static ByteBuffer after(ByteBuffer data, int bytes) {
    return data.slice(data.position() + bytes, data.remaining() - bytes);
  }

  /** Appends the prefix of a payload. The message path is empty except for Protobuf. */
  public static void writePrefix(int id, List<Integer> messagePath, PayloadOutput out) {
    out.write(ID_MARKER);
    for (int shift = Integer.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
      out.write(id >>> shift);
    }
    writePath(messagePath, out);
  }

  /** Returns the value of the header that identifies a schema by its guid. */
  public static byte[] header(UUID guid, List<Integer> messagePath) {
    PayloadOutput out = new PayloadOutput(HeldMemory.unlimited(), Integer.MAX_VALUE);
    out.write(ByteBuffer.allocate(GUID_PREFIX_BYTES).put(GUID_MARKER).putLong(guid.getMostSignificantBits())
        .putLong(guid.getLeastSignificantBits()).flip());
    writePath(messagePath, out);
    return out.toByteArray();
  }

  private static void writePath(List<Integer> path, PayloadOutput out) {
    if (path.size() == 1 && path.getFirst() == 0) {
      out.write(0);
    } else if (!path.isEmpty()) {
      out.writeZigZag(path.size());
      for (int index : path) {
        out.writeZigZag(index);
      }
    }
  }
}
