package io.ottla.broker.admin.monitor;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.wire.replica.UsageMessages.Detail;
import io.ottla.common.wire.replica.UsageMessages.ReplicaUsage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The partitions that the caller may describe, and the logs of their replicas, for one request. */
public final class PartitionMonitor {
  private static final int HEAP_BYTES_PER_REPLICA = 512;

  private final AuthorizedAdmin cluster;
  private final NodeQueries nodes;

  /** @param total the number of matching partitions on all pages */
  public record PartitionPage(int total, List<PartitionSummary> partitions) {}

  /**
   * A partition with the offsets that its leader has reported.
   *
   * @param remoteBytes the size in the bucket, or null if the topic does not use the bucket
   */
  public record PartitionLogs(int partition, @Nullable Integer leader, int leaderEpoch, List<Integer> isr,
      List<Integer> elr, List<Integer> adding, List<Integer> removing, @Nullable Long logStartOffset,
      @Nullable Long highWatermark, @Nullable Long lastStableOffset, @Nullable Long remoteBytes,
      List<ReplicaLogSize> replicas) {}

  public record TopicReplicas(UUID topicId, List<PartitionLogs> partitions) {}

  public record ReplicaLogSize(int brokerId, @Nullable Long logEndOffset, @Nullable Long bytes) {}

  private record ReplicaId(int partition, int brokerId) {}

  public PartitionMonitor(AuthorizedAdmin cluster, NodeQueries nodes) {
    this.cluster = cluster;
    this.nodes = nodes;
  }

  /**
   * Lists partitions from the metadata alone, sorted by topic and number.
   *
   * @param text a part of the topic's name, in any case
   * @param broker selects the partitions with a replica on this broker
   * @param internal whether to include the healthy partitions of internal topics
   */
  public PartitionPage list(String text, @Nullable Problem problem, @Nullable Integer broker, boolean internal,
      Paging paging) {
    MetadataImage image = cluster.image();
    List<PartitionSummary> page = new ArrayList<>();
    int total = 0;
    for (TopicImage topic : TopicMonitor.matching(cluster, image, text).toList()) {
      boolean showsHealthy = internal || !image.isInternal(topic);
      for (int number = 0; number < topic.partitions().size(); number++) {
        PartitionState state = topic.partitions().get(number);
        if ((broker == null || state.isReplica(broker)) && (problem == null || problem.affects(image, topic, state))
            && (showsHealthy || Stream.of(Problem.values()).anyMatch(one -> one.affects(image, topic, state)))) {
          if (paging.includes(total)) {
            page.add(PartitionSummary.of(topic.name(), number, state));
          }
          total++;
        }
      }
    }
    return new PartitionPage(total, page);
  }

  /** Queries each broker that hosts a replica of the topic. */
  public TopicReplicas replicas(String name, HeldMemory memory) {
    TopicImage topic = cluster.topic(name);
    memory
        .addUpToAll(HEAP_BYTES_PER_REPLICA * topic.partitions().stream().mapToLong(one -> one.replicas().size()).sum());
    Stream<BrokerRegistration> hosts =
        cluster.image().brokers().values().stream()
            .filter(broker -> topic.shares().of(broker.brokerId()).replicas() > 0);
    Map<ReplicaId, ReplicaUsage> logs = new HashMap<>();
    UsageCollector.collect(nodes, cluster.clusterId(), hosts, Detail.REPLICAS, Set.of(topic.id())).forEach(
        (brokerId, report) -> report.replicas()
            .forEach(log -> logs.put(new ReplicaId(log.partition(), brokerId), log)));
    // A broker that has just failed delays the reports, and its partitions may have new leaders by now.
    List<PartitionState> partitions = cluster.image().topic(topic.id()).orElse(topic).partitions();
    RemoteTopic remote = cluster.image().remote().topic(topic.id());
    return new TopicReplicas(topic.id(), IntStream.range(0, partitions.size())
        .mapToObj(number -> logs(number, partitions.get(number), remote, logs)).toList());
  }

  private static PartitionLogs logs(int number, PartitionState state, @Nullable RemoteTopic remote,
      Map<ReplicaId, ReplicaUsage> logs) {
    IntFunction<Optional<ReplicaUsage>> on = broker -> Optional.ofNullable(logs.get(new ReplicaId(number, broker)));
    Optional<ReplicaUsage> leader = on.apply(state.leader()).filter(ReplicaUsage::leader);
    return new PartitionLogs(number, state.hasLeader() ? state.leader() : null, state.leaderEpoch(), state.isr(),
        state.elr(), state.adding(), state.removing(), leader.map(ReplicaUsage::logStartOffset).orElse(null),
        leader.map(ReplicaUsage::highWatermark).orElse(null), leader.map(ReplicaUsage::lastStableOffset).orElse(null),
        remote == null ? null : remote.log(number).bytes(),
        state.replicas().stream().map(broker -> new ReplicaLogSize(broker,
            on.apply(broker).map(ReplicaUsage::logEndOffset).orElse(null),
            on.apply(broker).map(ReplicaUsage::bytes).orElse(null))).toList());
  }
}
