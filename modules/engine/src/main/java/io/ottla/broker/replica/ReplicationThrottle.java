package io.ottla.broker.replica;

import static io.ottla.common.metadata.settings.ThrottleConfigs.UNLIMITED;

import java.util.Map;
import java.util.TreeMap;

/**
 * A token bucket with reservations, which limits the copies between one broker and all of its peers in one direction.
 * A peer reserves one {@link #grant} at a time, and the reservations become due in order, so a peer that fetches often
 * cannot starve the others. A transfer may exceed its grant, because a batch cannot be split; the later reservations
 * then wait for the excess. A peer that does not use its reservation blocks no other peer. Not thread-safe.
 */
public final class ReplicationThrottle {
  /** The time for which one grant is worth the rate. Small transfers keep the delay of the next response short. */
  private static final long GRANT_MS = 50;
  /** The time for which unused tokens accumulate, which makes up for late timers and slow flushes. */
  private static final long BURST_MS = 250;

  /** By peer, the value of {@link #refilled} at which its reservation is due. */
  private final Map<Long, Double> reservations = new TreeMap<>();
  private long bytesPerSecond = UNLIMITED;
  /** The totals of the tokens that were added, and of those that were reserved or used, at the current rate. */
  private double refilled;
  private double charged;
  private long refilledAtMs;

  /**
   * Reserves a grant unless the peer has one, and returns the milliseconds until it is due, or 0 if it is.
   *
   * @param rate the current limit in bytes per second
   */
  public long acquire(long peer, long rate, long nowMs) {
    if (bytesPerSecond > 0) {
      refilled = Math.min(refilled + bytesPerSecond / 1000.0 * (nowMs - refilledAtMs),
          charged + bytesPerSecond / 1000.0 * BURST_MS);
    }
    refilledAtMs = nowMs;
    if (rate != bytesPerSecond) {
      changeRate(rate);
    }
    if (rate <= 0) {
      return rate == UNLIMITED ? 0 : Long.MAX_VALUE;
    }
    Double due = reservations.get(peer);
    if (due == null) {
      due = charged;
      reservations.put(peer, due);
      charged += grant();
    }
    return (long) Math.ceil(Math.max(0, due - refilled) * 1000 / rate);
  }

  /** Cancels the reservations. A debt is kept, but takes no longer to repay than at the old rate. */
  private void changeRate(long rate) {
    double debt = Math.max(0, charged - refilled - (double) reservations.size() * grant());
    charged = rate <= 0 || bytesPerSecond <= 0 ? 0 : debt * Math.min(1, (double) rate / bytesPerSecond);
    refilled = 0;
    reservations.clear();
    bytesPerSecond = rate;
  }

  /** Returns the number of bytes that one reservation allows. */
  public int grant() {
    return bytesPerSecond == UNLIMITED ? Integer.MAX_VALUE
        : Math.clamp(bytesPerSecond / (1000 / GRANT_MS), 1, Integer.MAX_VALUE);
  }

  /** Replaces the peer's reservation with the bytes that were transferred. */
  public void charge(long peer, int bytes) {
    Double due = reservations.remove(peer);
    if (due != null) {
      double excess = bytes - grant();
      charged += excess;
      reservations.replaceAll((_, other) -> other > due ? other + excess : other);
    }
  }
}
