package io.ottla.broker.replica;

import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A leader's record of the followers outside the ISR: how fast each one catches up, and where its throttled copy ends
 * if it is being added or rebuilt. The end is the log end offset at the start of the copy, so a copy finishes even if
 * producers write faster than the throttle. It belongs to the follower's log, and so outlasts a restart of the
 * follower. See {@link ReplicaCopy} for the follower's side.
 */
public final class FollowerCopies {
  /** The rate is the average over one or two windows of at least this length. */
  private static final long WINDOW_MS = 5_000;
  private static final long STALL_MS = 15_000;
  /** Longer than the interval at which a fetch session validates its waiting partitions. */
  private static final long SILENCE_MS = 45_000;

  private final Map<Integer, Copy> copies = new TreeMap<>();

  /** @param stalledMs how long the follower has made no progress for a reason other than the throttle, or 0 */
  public record Progress(long offset, long bytesPerSecond, long stalledMs) {}

  private record Sample(long atMs, long bytes) {}

  private static final class Copy {
    private final @Nullable UUID incarnation;
    private @Nullable Long end;
    private long offset;
    private long fetchedAtMs;
    private long advancedAtMs;
    /** The size of the records that were sent since the last fetch. */
    private int unconfirmedBytes;
    /** Whether the follower has requested the records again that it was sent last. */
    private boolean repeats;
    private long bytes;
    private @Nullable Sample older;
    private @Nullable Sample newer;

    Copy(@Nullable UUID incarnation, long nowMs) {
      this.incarnation = incarnation;
      this.fetchedAtMs = nowMs;
      this.advancedAtMs = nowMs;
    }

    void onFetch(long fetchOffset, long nowMs) {
      if (fetchOffset != offset) {
        bytes += unconfirmedBytes;
        advancedAtMs = nowMs;
        if (unconfirmedBytes > 0 && (newer == null || nowMs - newer.atMs() >= WINDOW_MS)) {
          Sample now = new Sample(nowMs, bytes);
          older = newer == null ? now : newer;
          newer = now;
        }
      }
      repeats = fetchOffset == offset && (repeats || unconfirmedBytes > 0);
      unconfirmedBytes = 0;
      offset = fetchOffset;
      fetchedAtMs = nowMs;
    }
  }

  /**
   * Records an accepted fetch, and returns the end offset of the follower's copy, or null if it only catches up.
   *
   * @param reportedEnd the follower's {@link ReplicaCopy#end}
   * @param newEnd the result of {@link LeaderReplica#newCopyEnd}
   */
  public @Nullable Long onFetch(FollowerFetch fetch, @Nullable Long reportedEnd, long newEnd, long nowMs) {
    Copy copy = copies.get(fetch.brokerId());
    if (copy == null || !fetch.incarnation().equals(copy.incarnation)) {
      copy = new Copy(fetch.incarnation(), nowMs);
      copies.put(fetch.brokerId(), copy);
    }
    copy.onFetch(fetch.fetchOffset(), nowMs);
    if (copy.end == null && reportedEnd != null) {
      copy.end = reportedEnd == ReplicaCopy.UNASSIGNED ? newEnd : reportedEnd;
    }
    return copy.end;
  }

  void onReport(int follower, long offset, long nowMs) {
    Copy copy = copies.get(follower);
    if (copy != null) {
      copy.onFetch(offset, nowMs);
    }
  }

  /** Records the size of a response's records, which count as copied when the follower's offset has advanced. */
  public void onSent(int follower, int bytes) {
    Copy copy = copies.get(follower);
    if (copy != null) {
      copy.unconfirmedBytes = bytes;
    }
  }

  /** Returns whether the record at this offset existed when the follower's copy started. */
  boolean includes(int follower, long offset) {
    Copy copy = copies.get(follower);
    return copy != null && copy.end != null && offset < copy.end;
  }

  /**
   * Forgets the followers that have joined the ISR or are no longer replicas. An added follower keeps its end until the
   * reassignment completes, because it would otherwise start a new copy if it left the ISR again.
   */
  void onMetadata(PartitionView view) {
    copies.keySet().removeIf(follower -> !view.isReplica(follower)
        || (view.isr().contains(follower) && !view.state().adding().contains(follower)));
  }

  /** For a follower that has never fetched, the stall is measured from the first call. */
  Progress progress(int follower, LeaderReplica leader, long nowMs) {
    Copy copy = copies.computeIfAbsent(follower, _ -> new Copy(null, nowMs));
    boolean waits = leader.isThrottled(follower, copy.offset) && !copy.repeats && nowMs - copy.fetchedAtMs < SILENCE_MS;
    long idleMs = nowMs - copy.advancedAtMs;
    boolean stalled = !waits && idleMs >= STALL_MS;
    Sample since = copy.older;
    long rate = stalled || since == null || nowMs <= since.atMs() ? 0
        : (copy.bytes - since.bytes()) * 1000 / (nowMs - since.atMs());
    return new Progress(copy.offset, rate, stalled ? idleMs : 0);
  }
}
