package io.ottla.broker.admin.monitor;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.BrokerAdmin;
import io.ottla.broker.admin.BrokerLoad;
import io.ottla.common.config.Listener;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.replica.UsageMessages.Detail;
import io.ottla.common.wire.replica.UsageMessages.UsageResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The health of the cluster and of its brokers, for one request. */
public final class ClusterMonitor {
  private final AuthorizedAdmin cluster;
  private final NodeQueries nodes;

  /**
   * @param topics excludes internal topics, whose partitions the other counts include
   * @param version the version of this broker
   * @param kafkaListeners the value of {@code bootstrap.servers} for each Kafka listener
   */
  public record Overview(String clusterId, int brokerId, long metadataIndex, int topics, int partitions,
      int underReplicated, int underMinIsr, int offline, int brokersInService, int brokersFenced,
      boolean recoveryInProgress, String version, int metadataLevel, Map<String, String> kafkaListeners) {}

  /** @param reachable whether the broker has reported its usage */
  public record BrokerSummary(int brokerId, ServiceState state, @Nullable String host, @Nullable Integer port,
      @Nullable String rack, long epoch, int leaders, int replicas, List<String> divergedReplicas,
      boolean reachable, @Nullable Long logBytes,
      @Nullable Long diskTotalBytes, @Nullable Long diskUsableBytes, @Nullable Long heapUsedBytes,
      @Nullable Long heapMaxBytes, @Nullable Long keptLogs, @Nullable String version,
      Map<String, String> kafkaListeners, @Nullable String degradedReason, List<String> fullLogDirs) {}

  public ClusterMonitor(AuthorizedAdmin cluster, NodeQueries nodes) {
    this.cluster = cluster;
    this.nodes = nodes;
  }

  /** Counts the brokers, and the topics and partitions that the caller may describe. */
  public Overview overview() {
    MetadataImage image = cluster.visibleImage();
    List<TopicImage> topics = image.topics();
    ToIntFunction<Problem> affected = problem -> topics.stream().mapToInt(topic -> problem.count(image, topic)).sum();
    int fenced = (int) image.brokers().values().stream().filter(BrokerRegistration::fenced).count();
    return new Overview(cluster.clusterId(), cluster.brokerId(), image.index(),
        (int) topics.stream().filter(topic -> !image.isInternal(topic)).count(),
        topics.stream().mapToInt(topic -> topic.partitions().size()).sum(),
        affected.applyAsInt(Problem.UNDER_REPLICATED),
        affected.applyAsInt(Problem.UNDER_MIN_ISR), affected.applyAsInt(Problem.OFFLINE),
        image.brokers().size() - fenced, fenced, QuorumRecovery.inProgress(image), MetadataLevel.VERSION, image.level(),
        kafkaListeners(image.brokers().values().stream().filter(broker -> !broker.fenced())));
  }

  private static Map<String, String> kafkaListeners(Stream<BrokerRegistration> brokers) {
    return brokers.flatMap(broker -> broker.endpoints().stream()).filter(one -> one.name().startsWith(Listener.KAFKA))
        .collect(Collectors.toMap(Endpoint::name, ClusterMonitor::address, (a, b) -> a + "," + b, TreeMap::new));
  }

  private static String address(Endpoint endpoint) {
    String host = endpoint.host();
    return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + endpoint.port();
  }

  /** Returns all registered brokers, sorted by id. */
  public List<BrokerSummary> brokers() {
    cluster.requireOnCluster(AclOperation.DESCRIBE);
    Map<Integer, UsageResponse> reports =
        UsageCollector.collect(nodes, cluster.clusterId(), cluster.image().brokers().values().stream(), Detail.NONE,
            null);
    return new BrokerAdmin(cluster).statuses().stream()
        .map(load -> summary(load, Optional.ofNullable(reports.get(load.broker().brokerId())))).toList();
  }

  private static BrokerSummary summary(BrokerLoad load, Optional<UsageResponse> usage) {
    BrokerRegistration broker = load.broker();
    Optional<Endpoint> client = broker.endpoint(Endpoint.CLIENT);
    Optional<UsageResponse> measured = usage.filter(report -> report.diskTotalBytes() > 0);
    return new BrokerSummary(broker.brokerId(), ServiceState.of(broker), client.map(Endpoint::host).orElse(null),
        client.map(Endpoint::port).orElse(null), broker.rack(), broker.brokerEpoch(), load.leaders(), load.replicas(),
        usage.map(UsageResponse::divergedReplicas).orElse(List.of()),
        usage.isPresent(), usage.map(UsageResponse::logBytes).orElse(null),
        measured.map(UsageResponse::diskTotalBytes).orElse(null),
        measured.map(UsageResponse::diskUsableBytes).orElse(null),
        usage.map(UsageResponse::heapUsedBytes).orElse(null), usage.map(UsageResponse::heapMaxBytes).orElse(null),
        usage.map(UsageResponse::keptLogs).orElse(null), usage.map(UsageResponse::version).orElse(null),
        kafkaListeners(Stream.of(broker)), load.degraded(), load.fullLogDirs());
  }
}
