package io.ottla.common.record;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a record takes in memory as an object, about; never less. */
public final class ObjectSize {
  private static final int RECORD = 160;
  private static final int HEADER = 112;

  private ObjectSize() {
  }

  /** Bytes of a record with these parts. */
  public static long of(byte @Nullable [] key, byte @Nullable [] value, List<Header> headers) {
    return of(length(key) + length(value), headers);
  }

  /** Bytes of a record with so many in key and value. */
  public static long of(long payloadBytes, List<Header> headers) {
    long size = RECORD + payloadBytes;
    for (int i = 0; i < headers.size(); i++) {
      Header header = headers.get(i);
      size += HEADER + 2L * header.key().length() + length(header.value());
    }
    return size;
  }

  private static long length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }
}
