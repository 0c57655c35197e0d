package io.ottla.common.wire.broker;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP header with the sender's recovery epoch, in a broker's requests to other nodes and in their responses. It
 * separates the nodes of a recovered cluster from those that follow the replaced quorum. It is omitted for epoch 0.
 */
public final class RecoveryEpochHeader {
  public static final String NAME = "Ottla-Recovery-Epoch";
  /** The header with the id that distinguishes two recoveries with the same epoch. */
  public static final String ID_NAME = "Ottla-Recovery-Id";

  private RecoveryEpochHeader() {
  }

  /** The value names the cluster, so that a node of another cluster at a reused address has no effect. */
  public static String format(String clusterId, long epoch) {
    return epoch + " " + clusterId;
  }

  /** Returns the epoch in a header's value, or 0 if the header is absent, invalid or from another cluster. */
  public static long parse(@Nullable String value, String ownClusterId) {
    String suffix = " " + ownClusterId;
    if (value == null || !value.endsWith(suffix)) {
      return 0;
    }
    String epoch = value.substring(0, value.length() - suffix.length());
    return epoch.matches("[0-9]{1,18}") ? Long.parseLong(epoch) : 0;
  }

  /** Returns the id in the value of {@link #ID_NAME}, or null if the header is absent or invalid. */
  public static @Nullable UUID parseId(@Nullable String value) {
    try {
      return value == null ? null : UUID.fromString(value);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }
}
