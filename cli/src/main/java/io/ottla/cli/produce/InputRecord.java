package io.ottla.cli.produce;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record to produce, and the input line that it came from.
 *
 * @param line the 1-based line number
 * @param partition the target partition, or null to let the broker choose
 * @param timestamp the time in epoch milliseconds, or null to use the broker's clock
 * @param keyMessage the Protobuf message that the line names for its key, or null
 * @param valueMessage the same for the value
 */
record InputRecord(long line, byte @Nullable [] key, byte @Nullable [] value, @Nullable Integer partition,
    @Nullable Long timestamp, List<Header> headers, @Nullable String keyMessage, @Nullable String valueMessage) {
  InputRecord(long line, byte @Nullable [] key, byte @Nullable [] value, @Nullable Integer partition,
      @Nullable Long timestamp, List<Header> headers) {
    this(line, key, value, partition, timestamp, headers, null, null);
  }

  /** A record header. Header keys may repeat, and headers keep their order. */
  record Header(String key, byte @Nullable [] value) {}

  /** Returns the approximate size of the record in memory and in a request. */
  int bytes() {
    int size = 64 + length(key) + length(value);
    for (Header header : headers) {
      size += 32 + header.key().length() + length(header.value());
    }
    return size;
  }

  private static int length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }
}
