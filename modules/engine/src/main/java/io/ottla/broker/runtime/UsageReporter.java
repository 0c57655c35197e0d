package io.ottla.broker.runtime;

import io.ottla.broker.lifecycle.DirectoryUse;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.ReplicaSnapshot;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.wire.replica.UsageMessages.Detail;
import io.ottla.common.wire.replica.UsageMessages.LeaderUsage;
import io.ottla.common.wire.replica.UsageMessages.Moves;
import io.ottla.common.wire.replica.UsageMessages.ReplicaUsage;
import io.ottla.common.wire.replica.UsageMessages.UsageRequest;
import io.ottla.common.wire.replica.UsageMessages.UsageResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Reports the sizes and offsets of this broker's logs from memory. Only the progress of moves needs file I/O. */
public final class UsageReporter {
  private UsageReporter() {
  }

  public static UsageResponse report(ReplicaManager manager, UsageRequest request) {
    List<DirectoryUse> dirs = manager.directories().entrySet().stream().filter(Map.Entry::getValue)
        .map(dir -> manager.use(dir.getKey())).toList();
    List<ReplicaUsage> replicas = request.detail() == Detail.NONE ? List.of() : replicas(manager, request);
    Moves moves = request.moves();
    List<String> diverged = manager.divergedReplicas();
    Runtime heap = Runtime.getRuntime();
    return new UsageResponse(dirs.stream().mapToLong(DirectoryUse::dataBytes).sum(),
        dirs.stream().mapToLong(DirectoryUse::totalBytes).sum(), dirs.stream().mapToLong(DirectoryUse::freeBytes).sum(),
        heap.totalMemory() - heap.freeMemory(), heap.maxMemory(),
        request.detail() == Detail.LEADERS ? byTopic(replicas) : List.of(),
        request.detail() == Detail.REPLICAS ? replicas : List.of(),
        moves == null ? null : MoveReporter.report(manager, moves, request.topicIds()),
        manager.metadata().recovered().keptByTopic().values().stream().mapToLong(Long::longValue).sum(),
        MetadataLevel.VERSION, diverged.isEmpty() ? null : diverged);
  }

  private static List<ReplicaUsage> replicas(ReplicaManager manager, UsageRequest request) {
    Set<UUID> topics = request.topicIds();
    List<ReplicaUsage> found = new ArrayList<>();
    for (LocalReplica hosted : manager.hosted()) {
      boolean wanted = request.detail() == Detail.LEADERS ? hosted.leads() : hosted.serves();
      if (wanted && (topics == null || topics.contains(hosted.id().topicId()))) {
        hosted.lock()
            .<Optional<ReplicaUsage>>unlessStalled(DirectoryIo.SHORT_STALL_MS, () -> Optional.of(usage(hosted)),
                Optional::empty)
            .ifPresent(found::add);
      }
    }
    return found;
  }

  private static ReplicaUsage usage(LocalReplica hosted) {
    ReplicaSnapshot at = hosted.snapshot();
    return new ReplicaUsage(hosted.id().topicId(), hosted.id().partition(), hosted.leads(), at.logStartOffset(),
        at.highWatermark(), at.logEndOffset(), hosted.log().sizeInBytes(),
        hosted.leads() ? hosted.log().lastStableOffset(at.highWatermark()) : null);
  }

  private static List<LeaderUsage> byTopic(List<ReplicaUsage> leaders) {
    Map<UUID, LeaderUsage> sums = new HashMap<>();
    for (ReplicaUsage one : leaders) {
      sums.merge(one.topicId(),
          new LeaderUsage(one.topicId(), 1, one.bytes(), Math.max(0, one.highWatermark() - one.logStartOffset())),
          LeaderUsage::plus);
    }
    return List.copyOf(sums.values());
  }
}
