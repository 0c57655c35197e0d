package io.ottla.common.record;

import java.util.UUID;

/**
 * The deduplication marker that is stored with a batch. It identifies the HTTP request that wrote the batch, so that
 * any replica can recognize a retry of that request.
 */
public sealed interface WriteGuard {
  /** Returns a 128-bit hash of the user and of the idempotency key or producer id. */
  UUID digest();

  /** Returns the time at which a broker received the request, in milliseconds since the epoch. */
  long timeMs();

  /**
   * The marker of a request with an idempotency key.
   *
   * @param user a hash of the user, for fair eviction
   * @param fingerprint a hash of the request's content
   * @param firstOrdinal the index of the batch's first record among the request's records for this partition
   * @param partitionCount the number of partitions with which the request was routed, or 0 if its routing does not
   *     depend on that number
   * @param oneTime whether the broker invented the key to make only its own retries safe
   */
  record Key(UUID digest, long timeMs, int user, long fingerprint, int firstOrdinal, int partitionCount,
      boolean oneTime) implements WriteGuard {}

  /**
   * The marker of a request in a producer session.
   *
   * @param sequence counts requests
   * @param checksum a hash of the request's content, or {@link #NO_CHECKSUM}
   */
  record Session(UUID digest, long timeMs, long epoch, long sequence, int checksum) implements WriteGuard {
    public static final int NO_CHECKSUM = 0;

    public Session(UUID digest, long timeMs, long epoch, long sequence) {
      this(digest, timeMs, epoch, sequence, NO_CHECKSUM);
    }

    /** Returns whether both requests have a checksum, and the checksums differ. */
    public boolean hasOtherContentThan(Session other) {
      return checksum != NO_CHECKSUM && other.checksum != NO_CHECKSUM && checksum != other.checksum;
    }
  }
}
