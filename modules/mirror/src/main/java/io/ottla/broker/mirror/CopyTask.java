package io.ottla.broker.mirror;

import io.ottla.broker.mirror.core.BrokerStatus;
import io.ottla.broker.mirror.core.CopiedTopic;
import io.ottla.broker.mirror.core.CopyProgress;
import io.ottla.broker.mirror.core.PartitionMirror;
import io.ottla.broker.mirror.source.SourceMetadata;
import io.ottla.broker.partition.CopyLeader;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.mirror.MirrorTopic;
import io.ottla.common.wire.admin.MirrorChecks;
import io.ottla.common.wire.admin.MirrorRequest;
import io.ottla.formats.Backoff;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A mirror partition that this broker leads in one epoch. While it has a route, it belongs to the {@link Fetcher} of
 * its source leader, and otherwise to the {@link PartitionRouter}. Any thread may read its status.
 */
final class CopyTask implements CopiedTopic {
  private static final Backoff BACKOFF = new Backoff(100, 5_000);
  /** A retry closes the connection that the other partitions share. */
  private static final long OVERSIZED_BACKOFF_MS = 60_000;
  /** Fewer consecutive failures are normal during a leader change. */
  private static final int LOGGED_FAILURES = 5;

  private final MirrorTopic topic;
  private final CopyLeader leader;
  private final PartitionMirror copy;
  private final MirrorServices services;
  private final MirrorMetrics metrics;
  private final Problems problems;
  private final long createdAtMs;
  private volatile SourceMetadata.@Nullable Partition route;
  private volatile @Nullable String error;
  private long retryAtMs = Long.MIN_VALUE;
  private int failures;
  private int connection;
  private boolean fetchesAlone;
  private long checkedIndex = -1;

  CopyTask(MirrorTopic topic, CopyLeader leader, MirrorServices services, MirrorMetrics metrics, Problems problems) {
    this.topic = topic;
    this.leader = leader;
    this.services = services;
    this.metrics = metrics;
    this.problems = problems;
    this.createdAtMs = services.view().recordTimeMs();
    this.copy = new PartitionMirror(new LeaderLog(leader), this);
  }

  CopyLeader leader() {
    return leader;
  }

  PartitionMirror copy() {
    return copy;
  }

  /** Returns the topic's current state, or its first one if it is no longer a mirror topic. */
  MirrorTopic topic() {
    return Objects.requireNonNullElse(services.view().image().mirrors().mirrored(topic.topicId()), topic);
  }

  /** Returns whether the metadata still allows this copy to run. */
  boolean isWanted() {
    MetadataImage image = services.view().image();
    if (image.index() != checkedIndex) {
      MirrorTopic current = image.mirrors().mirrored(topic.topicId());
      if (current == null || current.state() != MirrorTopic.State.MIRRORING
          || MirrorChecks.existing(image.mirrors(), current.mirror()).paused()
          || image.partition(topic.topicId(), leader.replica().id().partition())
              .filter(state -> state.leaderEpoch() == leader.epoch()).isEmpty()) {
        return false;
      }
      checkedIndex = image.index();
    }
    return leader.replica().leads() && !leader.replica().dir().isHung() && !copy.progress().diverged();
  }

  boolean needsRoute(long nowMs) {
    return route == null && nowMs >= retryAtMs && isWanted();
  }

  SourceMetadata.Partition route() {
    return Objects.requireNonNull(route);
  }

  void routeTo(SourceMetadata.Partition partition) {
    route = partition;
  }

  /** Returns false if the source has been reconnected since this partition's last response. */
  boolean continuesOn(int current) {
    connection = connection == 0 ? current : connection;
    return connection == current;
  }

  /** Returns whether a response with this partition was too large, so that its fetches must not affect others. */
  boolean fetchesAlone() {
    return fetchesAlone;
  }

  /** @param atEnd whether the fetch was at the local log end, instead of part of an overlap check */
  void succeeded(boolean atEnd) {
    if (atEnd || !fetchesAlone) {
      fetchesAlone = false;
      failures = 0;
      error = null;
    }
  }

  void oversized(RuntimeException cause) {
    if (fetchesAlone) {
      failures = Math.max(failures, LOGGED_FAILURES);
      fail(cause, OVERSIZED_BACKOFF_MS);
    } else {
      fetchesAlone = true;
      release();
    }
  }

  void fail(RuntimeException cause) {
    fail(cause, BACKOFF.pauseMs(failures));
  }

  private void fail(RuntimeException cause, long backoffMs) {
    String message = Problems.describe(cause);
    error = message;
    failures = Math.min(failures + 1, Byte.MAX_VALUE);
    if (failures >= LOGGED_FAILURES) {
      problems.log("Partition " + topic.topic() + "-" + leader.replica().id().partition() + ": " + message);
    }
    retryAtMs = services.clock().millis() + backoffMs;
    release();
  }

  /** Hands the task back to the router, which checks the source's topic id before the next overlap check. */
  void release() {
    copy.interrupt();
    connection = 0;
    route = null;
  }

  /** Without a catch-up in this leader epoch, the time lag counts from the start of the epoch. */
  long lagMs() {
    long caughtUpAtMs = copy.progress().caughtUpAtMs();
    return Math.max(0, services.view().recordTimeMs() - (caughtUpAtMs < 0 ? createdAtMs : caughtUpAtMs));
  }

  BrokerStatus.Partition status() {
    CopyProgress progress = copy.progress();
    OptionalLong end = leader.committedEnd();
    return new BrokerStatus.Partition(topic.topicId(), leader.replica().id().partition(), leader.epoch(),
        known(end.orElse(CopyProgress.UNKNOWN)), known(progress.sourceEnd()), lagMs(), known(progress.caughtUpAtMs()),
        progress.checkedAtMs() < 0 ? null : services.view().recordTimeMs() - progress.checkedAtMs(),
        progress.diverged(), progress.diverged() ? "The local log has diverged from the source." : error, null,
        known(progress.sourceStableEnd()), known(progress.emptyFrom()));
  }

  private static @Nullable Long known(long value) {
    return value < 0 ? null : value;
  }

  @Override
  public CopiedTopic.@Nullable Tombstones tombstones() {
    MetadataImage image = services.view().image();
    MirrorTopic current = topic();
    return image.topic(topic.topicId()).map(image::settings)
        .filter(settings -> settings.compacts() && !current.mayLackTombstones())
        .map(settings -> new CopiedTopic.Tombstones(settings.deleteRetentionMs(), current.caughtUpAtMs())).orElse(null);
  }

  @Override
  public void flagMissingTombstones() {
    services.admins().admin(List.of()).administer(MirrorRequest.Mark.lacksTombstones(topic));
  }

  @Override
  public void copied(int bytes) {
    metrics.copied(bytes);
  }

  @Override
  public void skipped(long offsets) {
    metrics.skipped(offsets);
    problems.log("The source has deleted " + offsets + " offsets of partition " + topic.topic() + "-"
        + leader.replica().id().partition() + " before they were copied.");
  }
}
