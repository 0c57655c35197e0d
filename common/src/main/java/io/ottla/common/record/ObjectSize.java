package io.ottla.common.record;

import java.util.List;

/** Estimates the heap size of a record object. The estimate is an upper bound. */
public final class ObjectSize {
  private static final int RECORD = 160;
  static final int HEADER = 112;

  private ObjectSize() {
  }

  /** Returns the estimated size in bytes of a record whose key and value total {@code payloadBytes}. */
  public static long of(long payloadBytes, List<Header> headers) {
    long size = RECORD + payloadBytes;
    for (int i = 0; i < headers.size(); i++) {
      Header header = headers.get(i);
      size += HEADER + 2L * header.key().length() + (header.value() == null ? 0 : header.value().length);
    }
    return size;
  }
}
