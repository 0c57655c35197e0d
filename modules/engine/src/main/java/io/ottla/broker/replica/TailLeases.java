package io.ottla.broker.replica;

import java.util.Map;
import java.util.TreeMap;

/**
 * Retention leases on a leader's local log, for the followers that reset their logs. Without a lease, a follower whose
 * reset takes longer than the local retention would find its new start deleted, and would start over forever. A lease
 * expires unless the lag shrinks, so that a slow follower cannot fill the leader's disk. Not thread-safe.
 */
final class TailLeases {
  private static final long LEASE_MS = 120_000;

  /**
   * @param start the offset to which the follower resets its log
   * @param needed the first offset that the follower has not copied
   */
  private record Lease(long start, long needed, long lowestLag, long expiresMs) {}

  private final Map<Integer, Lease> leases = new TreeMap<>();

  /** Grants a lease. Further requests for the same start do not renew it. */
  void onReset(int follower, long start, long nowMs) {
    Lease current = leases.get(follower);
    if (current == null || current.start() != start) {
      leases.put(follower, new Lease(start, start, Long.MAX_VALUE, nowMs + LEASE_MS));
    }
  }

  /** Releases the records that the follower has copied, and renews its lease if its lag is lower than ever before. */
  void onFetch(int follower, long offset, long lag, long nowMs) {
    Lease current = leases.get(follower);
    if (current != null && offset >= current.needed()) {
      leases.put(follower, new Lease(current.start(), offset, Math.min(lag, current.lowestLag()),
          lag < current.lowestLag() ? nowMs + LEASE_MS : current.expiresMs()));
    }
  }

  /** Returns the lowest offset that must stay on the disk, or the maximum if no lease is valid. */
  long lowestOffset(long nowMs) {
    return leases.values().stream().filter(lease -> nowMs < lease.expiresMs()).mapToLong(Lease::needed).min()
        .orElse(Long.MAX_VALUE);
  }
}
