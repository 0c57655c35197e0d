package io.ottla.broker.remote.upload;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.Retention;
import io.ottla.broker.log.cleaner.Hold;
import io.ottla.broker.log.cleaner.RetentionPlan;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.remote.RemoteLog;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Applies {@code retention.ms} and {@code retention.bytes} to the whole log of a tiered partition. */
final class RemoteRetention {
  /** The part of a manifest that a check needs, so that the checks of an idle partition send no requests. */
  private record Summary(RemoteLog of, long manifestStart, long bytes, List<RemoteObject> oldest) {}

  private final TopicIdPartition id;
  private final UploadContext context;
  private final Cluster cluster;
  private @Nullable Summary summary;
  private volatile boolean held;

  RemoteRetention(TopicIdPartition id, UploadContext context, Cluster cluster) {
    this.id = id;
    this.context = context;
    this.cluster = cluster;
  }

  /** Returns the start of the log after retention. */
  long start(Leader leader, RemoteLog remote) {
    PartitionLog log = leader.log();
    long nowMs = cluster.earliestMs();
    if (remote.isEmpty()) {
      // Records that were deleted before the partition was tiered lie between the two starts.
      long start = Math.max(remote.startOffset(), leader.offsets().localStart());
      return withHolds(start,
          hold -> Math.max(start, RetentionPlan.of(log, leader.offsets().highWatermark(), nowMs, hold).startOffset()));
    }
    Retention retention = log.config().retention();
    Summary known = summary(remote);
    long bytes = retention.maxBytes() < 0 ? 0 : known.bytes() + log.reader().bytesFrom(remote.endOffset());
    long start = remote.startOffset();
    if (UploadRules.retainedStart(start, known.oldest(), bytes, retention, Hold.NONE, nowMs) == start) {
      held = false;
      return start;
    }
    Manifests manifests = context.manifests();
    Iterable<RemoteObject> objects =
        manifests.objects(manifests.load(Objects.requireNonNull(remote.manifest())), start);
    return withHolds(start, hold -> UploadRules.retainedStart(start, objects, bytes, retention, hold, nowMs));
  }

  /** Queries the holds only if records would be deleted without them. */
  private long withHolds(long start, ToLongFunction<Hold> plan) {
    long unheld = plan.applyAsLong(Hold.NONE);
    if (unheld == start) {
      held = false;
      return start;
    }
    Function<TopicIdPartition, Hold> holds = context.holds().query(List.of(id));
    Hold hold = holds.apply(id);
    long planned = plan.applyAsLong(hold);
    held = planned < unheld;
    return hold.equals(holds.apply(id)) ? planned : start;
  }

  /** Returns whether the last check kept expired records because of a hold. May be called on any thread. */
  boolean isHeld() {
    return held;
  }

  /** Returns whether the committed manifest still lists offsets below the committed start. */
  boolean hasOutdatedManifest(RemoteLog remote) {
    try {
      return remote.manifest() != null && summary(remote).manifestStart() < remote.startOffset();
    } catch (BucketException e) {
      // Deleting all remote records is the way out for a partition whose manifest is lost.
      if (remote.isEmpty() && Manifests.isLost(e)) {
        return true;
      }
      throw e;
    }
  }

  private Summary summary(RemoteLog remote) {
    if (summary == null || !summary.of().equals(remote)) {
      Manifests manifests = context.manifests();
      Manifest stored = manifests.load(Objects.requireNonNull(remote.manifest()));
      Manifest live = stored.startingAt(remote.startOffset(), manifests::page);
      RemoteObject oldest = manifests.objectAt(live, live.startOffset());
      summary = new Summary(remote, stored.startOffset(), live.bytes(), oldest == null ? List.of() : List.of(oldest));
    }
    return summary;
  }
}
