package io.ottla.common.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The binary form of a {@link WriteGuard}. A batch with {@link BatchFormat#GUARDED_BIT} stores its marker in the last
 * header of its first record. In any other batch, a header with the same name is an ordinary header.
 */
public final class GuardFormat {

  /** The name of the record header that holds the marker. */
  public static final String HEADER = "ottla.request";
  /** The size of an encoded marker, which is the same for all kinds. */
  public static final int BYTES = 46;

  private static final byte VERSION = 0;
  private static final byte KEY = 1;
  private static final byte ONE_TIME_KEY = 2;
  private static final byte SESSION = 3;
  private static final byte[] NAME = HEADER.getBytes(StandardCharsets.US_ASCII);

  private GuardFormat() {
  }

  /** Writes {@link #BYTES} bytes at the buffer's position, and advances the position. */
  public static void write(WriteGuard guard, ByteBuffer out) {
    byte kind = guard instanceof WriteGuard.Key key ? (key.oneTime() ? ONE_TIME_KEY : KEY) : SESSION;
    out.put(VERSION).put(kind).putLong(guard.digest().getMostSignificantBits())
        .putLong(guard.digest().getLeastSignificantBits()).putLong(guard.timeMs());
    switch (guard) {
      case WriteGuard.Key key ->
          out.putInt(key.user()).putLong(key.fingerprint()).putInt(key.firstOrdinal()).putInt(key.partitionCount());
      case WriteGuard.Session session ->
          out.putLong(session.epoch()).putLong(session.sequence()).putInt(session.checksum());
    }
  }

  /** Reads the marker at the buffer's position. Returns null if it is truncated or has an unknown version or kind. */
  public static @Nullable WriteGuard read(ByteBuffer in) {
    if (in.remaining() < BYTES || in.get() != VERSION) {
      return null;
    }
    byte kind = in.get();
    UUID digest = new UUID(in.getLong(), in.getLong());
    long timeMs = in.getLong();
    return switch (kind) {
      case KEY, ONE_TIME_KEY ->
          new WriteGuard.Key(digest, timeMs, in.getInt(), in.getLong(), in.getInt(), in.getInt(), kind == ONE_TIME_KEY);
      case SESSION -> new WriteGuard.Session(digest, timeMs, in.getLong(), in.getLong(), in.getInt());
      default -> null;
    };
  }

  /**
   * Returns the marker of the whole batch at {@code at}, or null if the batch is not guarded or its marker is invalid.
   * A compressed batch is decompressed.
   */
  public static @Nullable WriteGuard of(ByteBuffer buffer, int at) {
    if (!BatchFormat.isGuarded(buffer, at)) {
      return null;
    }
    try {
      RecordCursor cursor = new RecordCursor(buffer, at);
      return cursor.next() ? cursor.guard() : null;
    } catch (MalformedBatchException e) {
      return null;
    }
  }

  /** Returns the marker as an encoded record header, or an empty array if there is no marker. */
  static byte[] header(@Nullable WriteGuard guard) {
    if (guard == null) {
      return NO_HEADER;
    }
    byte[] header = new byte[Varint.sizeOfInt(NAME.length) + NAME.length + Varint.sizeOfInt(BYTES) + BYTES];
    int at = Varint.putInt(header, 0, NAME.length);
    System.arraycopy(NAME, 0, header, at, NAME.length);
    write(guard, ByteBuffer.wrap(header, Varint.putInt(header, at + NAME.length, BYTES), BYTES));
    return header;
  }

  static final byte[] NO_HEADER = {};
}
