package io.ottla.broker.runtime;

import io.ottla.broker.log.LogClosedException;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.LogReader;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.replica.FollowerCopies.Progress;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.wire.replica.UsageMessages.CopyUsage;
import io.ottla.common.wire.replica.UsageMessages.MoveUsage;
import io.ottla.common.wire.replica.UsageMessages.Moves;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reports the progress of the reassignments in the partitions that this broker leads. Offsets do not imply sizes, least
 * of all in a compacted log, so each follower's position is looked up in the leader's segments. A new replica of
 * a tiered partition copies only the records after the remote end.
 */
final class MoveReporter {

  private record Follower(int id, Progress progress, boolean throttled) {}

  private MoveReporter() {
  }

  /** Omits the partitions whose disk is stalled or has failed. */
  static List<MoveUsage> report(ReplicaManager manager, Moves wanted, @Nullable Set<UUID> topics) {
    MetadataImage image = manager.metadata().image();
    Integer leaving = wanted.leaving();
    List<MoveUsage> moves = new ArrayList<>();
    for (LocalReplica hosted : manager.hosted()) {
      if (hosted.leads() && (topics == null || topics.contains(hosted.id().topicId()))
          && image.partition(hosted.id().topicId(), hosted.id().partition())
              .filter(state -> leaving == null ? state.reassigning() : state.isReplica(leaving)).isPresent()
          && !hosted.dir().io().isReadStalled(DirectoryIo.SHORT_STALL_MS)) {
        hosted.lock().<Optional<List<Follower>>>unlessStalled(DirectoryIo.SHORT_STALL_MS,
            () -> Optional.ofNullable(hosted.core().leader()).map(leader -> followers(leader, manager.nowMs())),
            Optional::empty).flatMap(followers -> measure(hosted, followers)).ifPresent(moves::add);
      }
    }
    return moves;
  }

  private static List<Follower> followers(LeaderReplica leader, long nowMs) {
    return leader.view().state().adding().stream().map(id -> {
      Progress progress =
          leader.maximalIsr().contains(id) ? new Progress(Long.MAX_VALUE, 0, 0) : leader.copyProgress(id, nowMs);
      return new Follower(id, progress, leader.isThrottled(id, progress.offset()));
    }).toList();
  }

  private static Optional<MoveUsage> measure(LocalReplica hosted, List<Follower> followers) {
    if (followers.isEmpty()) { // a drained broker can have thousands of queued replicas, which need no file I/O
      return Optional
          .of(new MoveUsage(hosted.id().topicId(), hosted.id().partition(), hosted.log().sizeInBytes(), List.of()));
    }
    LogReader log = hosted.log().reader();
    long firstCopied = hosted.uploadedEnd();
    try {
      return Optional.of(hosted.dir().io().request(() -> {
        List<CopyUsage> copies = followers.stream().map(one -> {
          long offset = one.progress().offset();
          long remaining = log.bytesFrom(offset == 0 ? firstCopied : offset);
          return new CopyUsage(one.id(), remaining, one.progress().bytesPerSecond(), one.throttled(),
              remaining == 0 ? 0 : one.progress().stalledMs());
        }).toList();
        long total = copies.stream().mapToLong(CopyUsage::bytesRemaining).reduce(log.bytesFrom(firstCopied), Math::max);
        return new MoveUsage(hosted.id().topicId(), hosted.id().partition(), total, copies);
      }));
    } catch (LogFailedException e) {
      hosted.maintain("progress", () -> {
        throw e; // takes the replica offline
      });
      return Optional.empty();
    } catch (OttlaException | LogClosedException e) {
      return Optional.empty();
    }
  }
}
