package io.ottla.broker.transaction.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Step;
import io.ottla.common.error.ErrorCode;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The barrier of a consistent snapshot in a {@link TransactionCoordinator}, whose threading and lifecycle rules apply.
 * It delays new commit decisions while a backup reads the ends of the logs and the offsets of the groups.
 *
 * <p>The pause is not stored, and ends by its own timer. Safety does not depend on it: as with a sequence lock, the
 * backup compares a {@link Stamp} from before its reads with one from after them. The pause only makes it likely that
 * the two are equal.
 */
public final class CommitPause {
  /** Together with the interval of the ticks, this delays a commit by at most a second. */
  public static final int MAX_MS = 900;
  /** Commits run this many times as long as a pause has lasted before the next pause can start. */
  private static final int COOLDOWN_FACTOR = 3;

  private final TransactionContext context;
  private final TransactionStore store;
  private @Nullable Active active;
  private long cooldownEndMs = Long.MIN_VALUE;

  /** The keys for which requests wait. */
  public enum Event {
    RESUMED,
    MARKERS_WRITTEN
  }

  /**
   * A value that changes with every commit decision and every change of the coordinator.
   *
   * @param offset an offset of the coordinator's log, above which it has no commit decision
   */
  public record Stamp(int coordinatorEpoch, long offset) {}

  private record Active(long owner, long startMs, long endMs) {}

  CommitPause(TransactionContext context) {
    this.context = context;
    this.store = context.store();
  }

  public boolean isActive() {
    return active != null;
  }

  /**
   * Starts a pause, or shares the active one without extending it, and continues as {@link #awaitMarkers}.
   *
   * @param owner identifies the request that may end the pause early
   */
  public Step<Stamp> begin(long owner, int maxMs, Now now) {
    if (!store.unreadable().isEmpty()) {
      return rejected(ErrorCode.LEADER_NOT_AVAILABLE, "A coordinator cannot read the stored state of a transactional "
          + "id. If a newer version wrote it, upgrade the brokers.");
    }
    if (active == null) {
      if (now.monotonicMs() < cooldownEndMs) {
        return rejected(ErrorCode.BUSY, "Another backup has just delayed the commits. Retry the request.");
      }
      active = new Active(owner, now.monotonicMs(), now.monotonicMs() + Math.clamp(maxMs, 0, MAX_MS));
    }
    return awaitMarkers();
  }

  /** Returns the stamp once every committed transaction has all its markers. Fails if the pause ends first. */
  public Step<Stamp> awaitMarkers() {
    if (store.open().stream().noneMatch(value -> value.state() == TransactionState.PREPARE_COMMIT)) {
      return new Step.Done<>(context.execute("", context::stamp));
    }
    return active != null ? new Step.Wait<>(Set.of(Event.MARKERS_WRITTEN, Event.RESUMED), active.endMs())
        : rejected(ErrorCode.BUSY, "A committed transaction still lacks some of its markers. Retry the request.");
  }

  /** Ends the owner's pause. The stamp is confirmed, because a replaced coordinator misses the later decisions. */
  public CoordinatorResult<Stamp> end(long owner, Now now) {
    if (active != null && active.owner() == owner) {
      resume(active, now);
    }
    return context.executeConfirmed("", context::stamp);
  }

  /** Returns the wait of a request to commit the id's transaction, or null if the request can run. */
  public <A> @Nullable Step<A> delayCommit(String id) {
    if (active == null) {
      return null;
    }
    Transaction value = store.get(id);
    return value == null || value.state() != TransactionState.ONGOING ? null
        : new Step.Wait<>(Set.of(Event.RESUMED), active.endMs());
  }

  /** Ends a pause whose time is up. */
  void tick(Now now) {
    if (active != null && now.monotonicMs() >= active.endMs()) {
      resume(active, now);
    }
  }

  private void resume(Active ended, Now now) {
    cooldownEndMs = now.monotonicMs() + COOLDOWN_FACTOR * Math.min(now.monotonicMs() - ended.startMs(), 1_000);
    active = null;
  }

  private static Step<Stamp> rejected(ErrorCode error, String message) {
    return new Step.Done<>(new CoordinatorResult<>(new CoordinatorResult.Rejected<>(error, message), 0, false));
  }
}
