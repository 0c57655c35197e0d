package io.ottla.broker.remote.status;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.wire.replica.StorageMessages.PositionsStatus;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The registry into which a broker's tasks report their progress and errors, for {@code ottla storage status} and the
 * metrics. Times are wall-clock milliseconds. Thread-safe.
 */
public final class RemoteStatus {
  /** The value of an offset or a time that does not exist or is unknown. */
  public static final long NONE = -1;

  private static final int MAX_MESSAGE_LENGTH = 500;

  public enum Counter {
    UPLOADED_BYTES,
    DOWNLOADED_BYTES,
    DELETED_OBJECTS,
    ORPHANS,
    CORRUPT_OBJECTS,
    UPLOAD_ERRORS,
    READ_ERRORS,
    DELETE_ERRORS,
    CHECKPOINT_ERRORS
  }

  /** The work whose failures do not belong to the uploads of one partition. */
  public enum Activity {
    READ(Counter.READ_ERRORS),
    DELETE(Counter.DELETE_ERRORS),
    CHECKPOINT(Counter.CHECKPOINT_ERRORS);

    private final Counter errors;

    Activity(Counter errors) {
      this.errors = errors;
    }
  }

  public record Failure(String message, long timeMs) {}

  /**
   * The state of a partition that this broker leads.
   *
   * @param stableEnd the offset up to which records can be uploaded or copied
   * @param waitingSinceMs since when the oldest stable record has waited for its upload, or {@link #NONE}
   * @param failure the error of the last attempt, or null if the attempt has succeeded
   */
  public record Progress(long stableEnd, long waitingSinceMs, @Nullable Failure failure) {}

  private record Positions(long checkedMs, long coveredMs, @Nullable TopicIdPartition heldBy) {}

  private final LongSupplier clockMs;
  private final Map<TopicIdPartition, Progress> partitions = new ConcurrentHashMap<>();
  private final Map<Activity, Failure> failures = new ConcurrentHashMap<>();
  private final Map<Counter, Long> counters = new ConcurrentHashMap<>();
  private final AtomicLong checkpointMs = new AtomicLong(NONE);
  private volatile @Nullable Positions positions;

  public RemoteStatus(LongSupplier clockMs) {
    this.clockMs = clockMs;
  }

  /** Reports how far a partition's uploads or copies are behind. See {@link Progress}. */
  public void progress(TopicIdPartition id, long stableEnd, long waitingSinceMs) {
    partitions.compute(id, (_, old) -> new Progress(stableEnd, waitingSinceMs, old == null ? null : old.failure()));
  }

  /** Reports and counts a failed upload, copy or download. The message must not contain secrets. */
  public void failed(TopicIdPartition id, String message) {
    add(Counter.UPLOAD_ERRORS, 1);
    Failure failure = failure(message);
    partitions.compute(id, (_, old) -> old == null
        ? new Progress(NONE, NONE, failure)
        : new Progress(old.stableEnd(), old.waitingSinceMs(), failure));
  }

  /** Clears a partition's error. */
  public void succeeded(TopicIdPartition id) {
    partitions.computeIfPresent(id, (_, old) -> new Progress(old.stableEnd(), old.waitingSinceMs(), null));
  }

  /** Removes a partition that this broker no longer leads, or that no longer uses the bucket. */
  public void forget(TopicIdPartition id) {
    partitions.remove(id);
  }

  /** Reports and counts a failure. The message must not contain secrets. */
  public void failed(Activity activity, String message) {
    add(activity.errors, 1);
    failures.put(activity, failure(message));
  }

  /** Clears an activity's error. */
  public void succeeded(Activity activity) {
    failures.remove(activity);
  }

  /** Reports that the newest checkpoint had the cluster's state at this time, and clears the error of checkpoints. */
  public void checkpointed(long timeMs) {
    checkpointMs.accumulateAndGet(timeMs, Math::max);
    succeeded(Activity.CHECKPOINT);
  }

  /**
   * Reports the group offsets and queue positions that a restore would use.
   *
   * @param coveredMs when they were current, or 0 if the uploads have covered none yet
   */
  public void positionsChecked(long checkedMs, long coveredMs, @Nullable TopicIdPartition heldBy) {
    positions = new Positions(checkedMs, coveredMs, heldBy);
  }

  public @Nullable PositionsStatus positions() {
    Positions last = positions;
    long nowMs = clockMs.getAsLong();
    return last == null ? null
        : new PositionsStatus(Math.max(0, nowMs - last.checkedMs()),
            last.coveredMs() == 0 ? NONE : Math.max(0, nowMs - last.coveredMs()), last.heldBy());
  }

  public void add(Counter counter, long amount) {
    counters.merge(counter, amount, Long::sum);
  }

  public long count(Counter counter) {
    return counters.getOrDefault(counter, 0L);
  }

  /** Returns a live view of the partitions. */
  public Map<TopicIdPartition, Progress> partitions() {
    return Collections.unmodifiableMap(partitions);
  }

  public @Nullable Failure failure(Activity activity) {
    return failures.get(activity);
  }

  /** Returns the latest time that was passed to {@link #checkpointed}, or {@link #NONE}. */
  public long checkpointMs() {
    return checkpointMs.get();
  }

  /** Returns the time since {@link #checkpointMs}, or {@link #NONE}. */
  public long checkpointAgeMs() {
    long timeMs = checkpointMs.get();
    return timeMs == NONE ? NONE : Math.max(0, clockMs.getAsLong() - timeMs);
  }

  /** Returns how long the oldest stable record of any partition has waited for its upload, or 0 if none waits. */
  public long uploadLagMs() {
    return partitions.values().stream().mapToLong(this::lagMs).max().orElse(0);
  }

  public long lagMs(Progress progress) {
    return progress.waitingSinceMs() == NONE ? 0 : Math.max(0, clockMs.getAsLong() - progress.waitingSinceMs());
  }

  private Failure failure(String message) {
    return new Failure(message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH)), clockMs.getAsLong());
  }
}
