package io.ottla.common.record;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A record header. A record may have several headers with the same key, and their order is preserved.
 *
 * @param value the value; null and empty are distinct
 */
public record Header(String key, byte @Nullable [] value) {
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Header that && key.equals(that.key) && Arrays.equals(value, that.value);
  }

  @Override
  public int hashCode() {
    return 31 * key.hashCode() + Arrays.hashCode(value);
  }

  @Override
  public String toString() {
    return key + "=" + Arrays.toString(value);
  }
}
