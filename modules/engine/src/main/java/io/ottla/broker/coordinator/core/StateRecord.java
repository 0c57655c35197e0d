package io.ottla.broker.coordinator.core;

import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A record of a coordinator's internal topic. The topic is compacted, so the latest record for each key is the current
 * state.
 *
 * @param value null for a tombstone
 */
public record StateRecord(byte[] key, byte @Nullable [] value) {
  /** An explicit constructor, because a compact one loses the arrays' nullness annotations in the class file. */
  public StateRecord(byte[] key, byte @Nullable [] value) {
    this.key = key;
    this.value = value;
  }

  public int size() {
    return key.length + (value == null ? 0 : value.length);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof StateRecord that && Arrays.equals(key, that.key) && Arrays.equals(value, that.value);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(key) + Arrays.hashCode(value);
  }

  @Override
  public String toString() {
    return "StateRecord[" + HexFormat.of().formatHex(key)
        + (value == null ? ", tombstone]" : ", " + value.length + " bytes]");
  }
}
