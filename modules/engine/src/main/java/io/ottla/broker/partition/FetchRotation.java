package io.ottla.broker.partition;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One partition's position in the round-robin by which a leader fills its followers' fetch responses, as in KIP-74. The
 * leader keeps the order, so it outlasts fetch sessions. Thread-safe.
 */
public final class FetchRotation {
  private final Map<Integer, Long> lastServed = new ConcurrentHashMap<>();
  private volatile Set<Integer> isr = Set.of();

  /**
   * A partition's priority in a fetch response; lower ranks are filled first. Partitions whose ISR contains the
   * follower come first, because producers wait for them.
   *
   * @param lastServed the broker-wide sequence number at which the follower last got this partition's records, or 0
   */
  public record Rank(boolean outsideIsr, long lastServed) implements Comparable<Rank> {
    /** The rank of a partition that has no records to send. */
    public static final Rank NO_RECORDS = new Rank(false, 0);

    @Override
    public int compareTo(Rank other) {
      int byIsr = Boolean.compare(outsideIsr, other.outsideIsr);
      return byIsr != 0 ? byIsr : Long.compare(lastServed, other.lastServed);
    }
  }

  /** Records the replicas for which the high watermark waits. The set must not change afterwards. */
  void isr(Set<Integer> members) {
    isr = members;
  }

  public Rank rank(int follower) {
    return new Rank(!isr.contains(follower), lastServed.getOrDefault(follower, 0L));
  }

  /** Moves the partition to the end of the follower's round-robin order. {@code sequence} increases broker-wide. */
  public void served(int follower, long sequence) {
    lastServed.put(follower, sequence);
  }
}
