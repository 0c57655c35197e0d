package io.ottla.broker.remote.upload;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.SliceGoneException;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.ObjectMetaBuilder.Built;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.remote.status.RemoteStatus.Counter;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.remote.store.RemoteCommits.Kind;
import io.ottla.broker.remote.store.RemoteCommits.Outcome;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest.Commit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that maintains one partition's remote log. {@link #prepare} writes objects and returns a commit,
 * and the caller passes the commit's outcome to {@link #finish}. A commit with an unknown outcome is retried before any
 * other work, so that the leader always knows whether its objects are part of the log.
 *
 * <p>It has no threads. The caller serializes all calls, unless a method is marked as thread-safe.
 */
final class PartitionUploader {
  /** One commit takes several small objects, up to these limits. */
  private static final int MAX_OBJECTS_PER_COMMIT = 16;
  private static final long MAX_BYTES_PER_COMMIT = 64 * 1024 * 1024;

  /**
   * A commit whose outcome is not known yet.
   *
   * @param created the keys that become orphans if the commit is rejected
   * @param superseded the manifest that the commit extends or trims, or null
   */
  private record Attempt(Commit commit, List<String> created, @Nullable String superseded, long deleteDelayMs) {}

  private final TopicIdPartition id;
  private final String directory;
  private final UploadContext context;
  private final Cluster cluster;
  private final Supplier<@Nullable Leader> leadership;
  private final Garbage garbage;
  private final RemoteRetention retention;
  private final DetachedObjects detached;
  private final Adoption adoption;
  private final UploadLag lag = new UploadLag();
  private final AtomicLong requestedEnd = new AtomicLong();
  private @Nullable Attempt pending;
  private long nextNumber;
  private @Nullable Object checkpointedSchemas;
  private long sweptDay;
  private volatile @Nullable RemoteLog settled;

  /** @param leadership returns the current state of the local leader, or null if this broker does not lead */
  PartitionUploader(TopicIdPartition id, UploadContext context, Cluster cluster, Supplier<@Nullable Leader> leadership,
      Semaphore garbageCapacity) {
    this.id = id;
    this.directory = ObjectKeys.directory(cluster.id(), id);
    this.context = context;
    this.cluster = cluster;
    this.leadership = leadership;
    this.garbage = new Garbage(id, context, cluster, garbageCapacity);
    this.retention = new RemoteRetention(id, context, cluster);
    this.detached = new DetachedObjects(directory, context, cluster);
    this.adoption = new Adoption(directory, context, cluster, detached);
    this.sweptDay = sweepDay();
  }

  /** Makes the stable records below the offset due. Thread-safe. */
  void request(long endOffset) {
    requestedEnd.accumulateAndGet(endOffset, Math::max);
  }

  /** Returns whether the log is verified, and its manifest was found to have the committed start. Thread-safe. */
  boolean isSettled(RemoteLog remote) {
    RemoteLog checked = settled;
    return checked != null && checked.generation() == remote.generation()
        && checked.startOffset() >= remote.startOffset();
  }

  /** Returns whether retention keeps expired records because of a hold. Thread-safe. */
  boolean isHeld() {
    return retention.isHeld();
  }

  /**
   * Reports the upload lag to the status. Thread-safe, so that the lag also grows while an upload hangs.
   *
   * @return how long the oldest stable record has waited for its upload, or -1 if no record waits
   */
  long observe(Leader leader, RemoteLog remote) {
    long uploaded = Math.max(remote.endOffset(), remote.isEmpty() ? leader.offsets().localStart() : 0);
    long waitedMs = lag.observe(uploaded, leader.stableEnd(), cluster.monotonicMs());
    context.status().progress(id, leader.stableEnd(),
        waitedMs < 0 ? RemoteStatus.NONE : cluster.recordTimeMs() - waitedMs);
    return waitedMs;
  }

  /** Returns whether this object still has work after the leadership has ended. */
  boolean hasRemainingWork() {
    return pending != null || !garbage.isEmpty();
  }

  /** Does the next piece of work, and returns the commit that completes it, or null if nothing is due. */
  @Nullable
  Commit prepare() {
    if (pending == null) {
      pending = nextAttempt();
    }
    return pending == null ? null : pending.commit();
  }

  void finish(Outcome outcome) {
    Attempt attempt = Objects.requireNonNull(pending);
    if (outcome.kind() == Kind.UNKNOWN) {
      // A new start is decided again, because the settings or the holds may change before a retry.
      pending = attempt.commit().type() == CommitRemoteLogsRequest.Type.START ? null : attempt;
      return;
    }
    pending = null;
    if (outcome.kind() == Kind.REJECTED) {
      garbage.addOrphans(attempt.created(), attempt.deleteDelayMs());
    } else if (attempt.superseded() != null) {
      garbage.addSuperseded(attempt.superseded(), attempt.commit().log(), attempt.deleteDelayMs());
    }
  }

  /** Deletes some objects, and sweeps once a day. Returns whether more deletions are due. */
  boolean collectGarbage() {
    long day = sweepDay();
    if (day > sweptDay && pending == null && garbage.isEmpty() && cluster.allowsDeletion()) {
      Tiering tiering = tieringOf(leadership.get());
      if (tiering != null && tiering.isVerified() && garbage.sweep(tiering, detached.manifests())) {
        sweptDay = day;
      }
    }
    return garbage.deleteDue();
  }

  /** Each partition's day starts at its own time, so sweeps are spread out and a restart does not postpone them. */
  private long sweepDay() {
    long shiftMs = Math.floorMod(id.hashCode() * 0x9E3779B97F4A7C15L, Garbage.ORPHAN_AGE_MS);
    return Math.floorDiv(cluster.recordTimeMs() + shiftMs, Garbage.ORPHAN_AGE_MS);
  }

  /** Returns the metadata only if it is of the leader's epoch. It then has the commits of all earlier leaders. */
  private @Nullable Tiering tieringOf(@Nullable Leader leader) {
    Tiering tiering = cluster.tiering(id);
    return leader != null && tiering != null && tiering.leaderEpoch() == leader.epoch() ? tiering : null;
  }

  private @Nullable Attempt nextAttempt() {
    Leader leader = leadership.get();
    Tiering tiering = tieringOf(leader);
    if (leader == null || tiering == null) {
      lag.clear();
      return null;
    }
    RemoteLog remote = tiering.log();
    if (!tiering.isVerified()) {
      return adopt(leader, tiering);
    }
    long start = cluster.allowsDeletion() ? retention.start(leader, remote) : remote.startOffset();
    if (start > remote.startOffset() && cluster.allowsDeletion()) {
      return new Attempt(commit(tiering, remote.startingAt(start), CommitRemoteLogsRequest.Type.START),
          List.of(), null, 0);
    }
    long from = remote.isEmpty() ? Math.max(remote.endOffset(), leader.offsets().localStart()) : remote.endOffset();
    // A new manifest comes first: deleted records must leave the bucket even while the uploads fail.
    if (retention.hasOutdatedManifest(remote)) {
      return writeManifest(tiering, committedManifest(remote, from), List.of(), remote.manifest());
    }
    if (from < leader.offsets().localStart()) {
      return skipGap(leader, tiering);
    }
    settled = remote;
    long dueEnd = dueEnd(leader, tiering, from);
    return dueEnd > from ? upload(leader, tiering, from, dueEnd) : null;
  }

  /** Returns the newest complete manifest in the bucket, or null if the partition is no longer tiered or has none. */
  @Nullable
  Manifest adoptableManifest() {
    Tiering tiering = cluster.tiering(id);
    Manifests.Stored newest = tiering == null ? null : adoption.findNewest(tiering, new HashMap<>());
    return newest == null ? null : newest.manifest();
  }

  private @Nullable Attempt adopt(Leader leader, Tiering tiering) {
    Adoption.Result adopted = adoption.adopt(leader, tiering);
    Attempt attempt = writeManifest(tiering, adopted.manifest(), List.of(), null);
    // The fence follows the PUT, so that an outage of the bucket does not stop reads or permitted appends.
    if (adopted.resetFrom() >= 0 && !leader.fence().stopAppends(leader.epoch(), adopted.resetFrom())) {
      garbage.addOrphans(attempt.created(), attempt.deleteDelayMs());
      return null;
    }
    return attempt;
  }

  /** Starts the log at the local start, because the records between the remote end and that offset are gone. */
  private @Nullable Attempt skipGap(Leader leader, Tiering tiering) {
    // The replica applies a deletion of records before the image shows it.
    Tiering current = cluster.catchUp() ? tieringOf(leader) : null;
    if (current == null || !current.isVerified() || !current.log().equals(tiering.log())) {
      return null;
    }
    RemoteLog remote = tiering.log();
    long localStart = leader.offsets().localStart();
    String reason = "the records from offset " + remote.endOffset() + " to " + localStart
        + " are neither in the bucket nor on the leader's disk";
    if (!cluster.allowsDeletion()) { // the followers would delete their records below the new start
      throw new IllegalStateException("The uploads wait for the end of the quorum recovery, because " + reason + ".");
    }
    detached.add(tiering, committedManifest(remote, localStart), remote.startOffset(), reason);
    return writeManifest(tiering, Manifest.empty(localStart), List.of(), null);
  }

  private long dueEnd(Leader leader, Tiering tiering, long from) {
    long waitedMs = observe(leader, tiering.log());
    if (waitedMs < 0 || tiering.settings().copyDisabled()) {
      return from;
    }
    // The waiting time of an earlier leader's records is unknown, and frequent elections must not postpone them.
    boolean flush = requestedEnd.get() > from || leader.log().epochOf(from) < leader.epoch()
        || UploadRules.isFlushDue(waitedMs, tiering.settings().flushMs(), context.intervalMs());
    return UploadRules.dueEnd(leader.stableEnd(), leader.log().reader().activeSegmentOffset(), flush);
  }

  private Manifest committedManifest(RemoteLog remote, long from) {
    Manifests manifests = context.manifests();
    return remote.isEmpty() ? Manifest.empty(from)
        : manifests.load(Objects.requireNonNull(remote.manifest())).startingAt(remote.startOffset(), manifests::page);
  }

  private @Nullable Attempt upload(Leader leader, Tiering tiering, long from, long dueEnd) {
    requireContinuation(leader.log(), tiering.log());
    if (!tiering.schemas().equals(checkpointedSchemas)) {
      context.checkpoints().await(tiering.index());
      checkpointedSchemas = tiering.schemas();
    }
    Manifest manifest = committedManifest(tiering.log(), from);
    List<String> created = new ArrayList<>();
    // A follower may have deleted records before the topic was tiered. As the next leader, it could not continue a
    // remote log that ends below its local start.
    long minEnd = Math.min(leader.offsets().followerStart(), leader.stableEnd());
    long end = minEnd > from ? leader.stableEnd() : dueEnd;
    Attempt attempt = null;
    try {
      long bytes = 0;
      for (int i = 0; manifest.endOffset() < minEnd
          || (i < MAX_OBJECTS_PER_COMMIT && bytes < MAX_BYTES_PER_COMMIT && manifest.endOffset() < dueEnd); i++) {
        String key =
            ObjectKeys.log(directory, manifest.endOffset(), leader.epoch(), tiering.generation(), cluster.random());
        created.addAll(List.of(key, ObjectKeys.meta(key)));
        long maxBytes = tiering.settings().objectBytes();
        Built built = context.uploader().upload(leader.log(), manifest.endOffset(), end, maxBytes, key);
        if (built == null) {
          created.subList(created.size() - 2, created.size()).clear();
          break;
        }
        manifest = manifest.with(built.object(), built.meta().epochs());
        bytes += built.object().size();
        context.status().add(Counter.UPLOADED_BYTES, built.object().size());
      }
      if (!created.isEmpty()) {
        RemoteObject last = manifest.objects().getLast();
        created.add(last.producersKey());
        context.uploader().producers().upload(leader.log(), leader.locked(),
            context.manifests().objectAt(manifest, from - 1), from, last);
      }
      // A restore also trusts uncommitted manifests, and the log of a deposed leader may have been truncated.
      Tiering now = tieringOf(leadership.get());
      if (!created.isEmpty() && now != null && now.leaderEpoch() == leader.epoch()
          && now.generation() == tiering.generation()) {
        attempt = writeManifest(tiering, manifest.startingAt(now.log().startOffset(), context.manifests()::page),
            created, tiering.log().manifest());
      }
      return attempt;
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.OFFSET_TRIMMED && leader.log().logStartOffset() > from) {
        throw new SliceGoneException("the records were deleted during their upload", e);
      }
      throw e;
    } finally {
      if (attempt == null) {
        garbage.addOrphans(created, tiering.settings().deleteDelayMs());
      }
    }
  }

  private void requireContinuation(PartitionLog log, RemoteLog remote) {
    long end = remote.endOffset();
    if (!remote.isEmpty() && log.logStartOffset() < end && log.epochOf(end - 1) != remote.lastEpoch()) {
      throw new IllegalStateException("Offset " + (end - 1) + " has leader epoch " + remote.lastEpoch()
          + " in the bucket, but " + log.epochOf(end - 1) + " on the leader's disk.");
    }
  }

  private Attempt writeManifest(Tiering tiering, Manifest manifest, List<String> objects, @Nullable String superseded) {
    // Each attempt has a higher number, so a restore prefers a committed manifest to the late PUT of an earlier one.
    long number = Math.max(nextNumber, Manifests.nextNumber(tiering.log().manifest()));
    nextNumber = number + 1;
    List<String> written = new ArrayList<>();
    Manifests.Stored stored;
    try {
      stored = context.manifests().write(directory, tiering.leaderEpoch(), number, tiering.generation(), manifest,
          cluster::random, written::add);
    } catch (RuntimeException e) {
      garbage.addOrphans(written, tiering.settings().deleteDelayMs());
      throw e;
    }
    written.addAll(0, objects);
    return new Attempt(commit(tiering, stored.toLog(tiering.generation()), CommitRemoteLogsRequest.Type.MANIFEST),
        written, superseded,
        tiering.settings().deleteDelayMs());
  }

  private Commit commit(Tiering tiering, RemoteLog log, CommitRemoteLogsRequest.Type type) {
    return new Commit(id.topicId(), id.partition(), tiering.leaderEpoch(), tiering.log().manifest(), log, type);
  }
}
