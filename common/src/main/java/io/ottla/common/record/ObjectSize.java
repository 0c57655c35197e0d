package io.ottla.common.record;

import java.util.List;

/** What a record takes in memory as an object, about; never less. */
public final class ObjectSize {
  private static final int RECORD = 160;
  private static final int HEADER = 112;

  private ObjectSize() {
  }

  /** Bytes of a record with so many in key and value. */
  public static long of(long payloadBytes, List<Header> headers) {
    long size = RECORD + payloadBytes;
    for (int i = 0; i < headers.size(); i++) {
      Header header = headers.get(i);
      size += HEADER + 2L * header.key().length() + (header.value() == null ? 0 : header.value().length);
    }
    return size;
  }
}
