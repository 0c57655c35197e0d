package io.ottla.common.record;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record that was read from a log. The arrays are copies, which the holder of the record owns.
 *
 * @param offset the offset in the partition, assigned by the leader
 * @param timestamp the timestamp in milliseconds since the epoch, or -1 if there is none
 * @param key the key; null and empty are distinct
 * @param value the value; null marks a tombstone in a compacted topic
 */
@SuppressWarnings("AvoidCommonTypeNames") // Record is Kafka's term, and this code never refers to java.lang.Record.
public record Record(long offset, long timestamp, byte @Nullable [] key, byte @Nullable [] value,
    List<Header> headers) {
  /**
   * Copies the list of headers. This is not a compact constructor, because that would lose the arrays' nullness
   * annotations in the class file.
   */
  public Record(long offset, long timestamp, byte @Nullable [] key, byte @Nullable [] value, List<Header> headers) {
    this.offset = offset;
    this.timestamp = timestamp;
    this.key = key;
    this.value = value;
    this.headers = List.copyOf(headers);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Record that && offset == that.offset && timestamp == that.timestamp
        && Arrays.equals(key, that.key) && Arrays.equals(value, that.value) && headers.equals(that.headers);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(offset) ^ Arrays.hashCode(key) ^ 31 * Arrays.hashCode(value);
  }

  @Override
  public String toString() {
    return "Record[offset=" + offset + ", timestamp=" + timestamp + ", key=" + Arrays.toString(key) + ", value="
        + Arrays.toString(value) + ", headers=" + headers + "]";
  }
}
