package io.ottla.broker.replica;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A follower's knowledge that it is being added or rebuilt, which subjects it to the replication throttle until it has
 * joined the ISR. The leader assigns the offset at which the throttled copy ends. The follower repeats that offset in
 * its fetches, so the copy keeps its end after a leader change. See {@link FollowerCopies} for the leader's side.
 */
public final class ReplicaCopy {
  /** The end of a copy before a leader has assigned one. */
  public static final long UNASSIGNED = -1;

  /** The added replicas that have been in the ISR. Every replica tracks them, because it may become the leader. */
  private List<Integer> joined = List.of();
  private @Nullable Long end;
  private boolean inIsr;

  /** Returns the end offset of the copy, {@link #UNASSIGNED}, or null if the replica is not being copied. */
  public @Nullable Long end() {
    return end;
  }

  /**
   * Starts a copy because the log was created or emptied. A copy in progress keeps its end: retention can overtake a
   * throttled follower any number of times, and the copy must still finish.
   */
  public void start() {
    if (end == null && !inIsr) {
      end = UNASSIGNED;
    }
  }

  void onMetadata(PartitionView view, int brokerId) {
    List<Integer> adding = view.state().adding();
    joined = adding.isEmpty() ? List.of()
        : adding.stream().filter(id -> view.isr().contains(id) || joined.contains(id)).toList();
    inIsr = view.isr().contains(brokerId);
    if (inIsr) {
      end = null;
    } else if (adding.contains(brokerId) && !hasJoined(brokerId)) {
      start();
    }
  }

  /** Returns whether a broker's added replica has completed its copy, although the reassignment continues. */
  boolean hasJoined(int brokerId) {
    return joined.contains(brokerId);
  }

  /** Adopts the leader's end offset, unless the response arrives after the replica has joined the ISR. */
  public void onAssigned(long assigned, long logEndOffset) {
    if (!inIsr || logEndOffset < assigned) {
      end = assigned;
    }
  }
}
