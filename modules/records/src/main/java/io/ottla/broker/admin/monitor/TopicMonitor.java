package io.ottla.broker.admin.monitor;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.replica.UsageMessages.Detail;
import io.ottla.common.wire.replica.UsageMessages.LeaderUsage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The list of the topics that the caller may describe, with their health and size, for one request. */
public final class TopicMonitor {
  private static final int HEAP_BYTES_PER_TOPIC = 512;

  private final AuthorizedAdmin cluster;
  private final NodeQueries nodes;

  public enum SortKey {
    NAME,
    PARTITIONS,
    REPLICATION_FACTOR,
    UNDER_REPLICATED,
    OFFLINE,
    BYTES
  }

  /**
   * Selects and orders topics. Equal topics are ordered by name.
   *
   * @param text a part of the name, in any case
   * @param internal whether to include internal topics
   */
  public record Query(String text, @Nullable Problem problem, boolean internal, SortKey sort, boolean descending) {}

  /** @param total the number of matching topics on all pages */
  public record TopicList(int total, List<TopicSummary> topics) {}

  /** @param remoteBytes the size in the bucket, or null if the topic does not use the bucket */
  public record TopicSummary(String name, boolean internal, int partitions, int replicationFactor, int underReplicated,
      int offline, @Nullable Long bytes, @Nullable Long remoteBytes, @Nullable Long records,
      @Nullable String cleanupPolicy, @Nullable Long retentionMs) {}

  private record Keyed(TopicImage topic, @Nullable Long key) {}

  public TopicMonitor(AuthorizedAdmin cluster, NodeQueries nodes) {
    this.cluster = cluster;
    this.nodes = nodes;
  }

  /** Sends at most one request to each broker. It covers only the page's topics, unless the order is by size. */
  public TopicList list(Query query, Paging paging, HeldMemory memory) {
    MetadataImage image = cluster.image();
    Problem problem = query.problem();
    List<TopicImage> matches = matching(cluster, image, query.text())
        .filter(topic -> query.internal() || !image.isInternal(topic))
        .filter(topic -> problem == null || problem.count(image, topic) > 0).toList();
    List<TopicImage> page;
    Map<UUID, LeaderUsage> sizes;
    if (query.sort() == SortKey.BYTES) {
      memory.addUpToAll((long) HEAP_BYTES_PER_TOPIC * image.topicCount());
      sizes = sizes(image, matches, null);
      page = paging.of(sorted(image, matches, query, sizes));
    } else {
      page = paging.of(sorted(image, matches, query, Map.of()));
      sizes = sizes(image, page, page.stream().map(TopicImage::id).collect(Collectors.toSet()));
    }
    return new TopicList(matches.size(),
        page.stream().map(topic -> summary(image, topic, sizes.get(topic.id()))).toList());
  }

  /** Returns the topics that the caller may describe and whose name contains the text, sorted by name. */
  static Stream<TopicImage> matching(AuthorizedAdmin cluster, MetadataImage image, String text) {
    String wanted = text.toLowerCase(Locale.ROOT);
    return image.topics().stream().filter(topic -> topic.name().toLowerCase(Locale.ROOT).contains(wanted)
        && cluster.allows(AclOperation.DESCRIBE, topic.name()));
  }

  private static List<TopicImage> sorted(MetadataImage image, List<TopicImage> byName, Query query,
      Map<UUID, LeaderUsage> sizes) {
    if (query.sort() == SortKey.NAME) {
      return query.descending() ? byName.reversed() : byName;
    }
    Comparator<Long> order = query.descending() ? Comparator.reverseOrder() : Comparator.naturalOrder();
    return byName.stream().map(topic -> new Keyed(topic, key(image, topic, query.sort(), sizes.get(topic.id()))))
        .sorted(Comparator.comparing(Keyed::key, Comparator.nullsLast(order))).map(Keyed::topic).toList();
  }

  private static @Nullable Long key(MetadataImage image, TopicImage topic, SortKey sort, @Nullable LeaderUsage size) {
    return switch (sort) {
      case NAME -> null;
      case PARTITIONS -> Long.valueOf(topic.partitions().size());
      case REPLICATION_FACTOR -> Long.valueOf(replicationFactor(topic));
      case UNDER_REPLICATED -> Long.valueOf(Problem.UNDER_REPLICATED.count(image, topic));
      case OFFLINE -> Long.valueOf(Problem.OFFLINE.count(image, topic));
      case BYTES -> size == null ? null : Long.valueOf(size.bytes());
    };
  }

  private static int replicationFactor(TopicImage topic) {
    return topic.partitions().getFirst().target().size();
  }

  /** Returns the sizes of the topics for which the leader of every partition has reported. */
  private Map<UUID, LeaderUsage> sizes(MetadataImage image, List<TopicImage> topics, @Nullable Set<UUID> ids) {
    Stream<BrokerRegistration> leaders = image.brokers().values().stream()
        .filter(broker -> topics.stream().anyMatch(topic -> topic.shares().of(broker.brokerId()).led() > 0));
    Map<UUID, LeaderUsage> sums = new HashMap<>();
    UsageCollector.collect(nodes, cluster.clusterId(), leaders, Detail.LEADERS, ids).forEach((brokerId, report) -> {
      for (LeaderUsage share : report.leaders()) {
        // During a leader change, a broker may report other partitions than this broker's metadata expects.
        if (image.topic(share.topicId()).filter(topic -> topic.shares().of(brokerId).led() == share.partitions())
            .isPresent()) {
          sums.merge(share.topicId(), share, LeaderUsage::plus);
        }
      }
    });
    sums.values().removeIf(sum -> sum.partitions() != image.topic(sum.topicId()).orElseThrow().partitions().size());
    return sums;
  }

  private static @Nullable Long remoteBytes(MetadataImage image, TopicImage topic) {
    RemoteTopic remote = image.remote().topic(topic.id());
    return remote == null ? null : remote.logs().values().stream().mapToLong(RemoteLog::bytes).sum();
  }

  private TopicSummary summary(MetadataImage image, TopicImage topic, @Nullable LeaderUsage size) {
    boolean settings = cluster.allows(AclOperation.DESCRIBE_CONFIGS, topic.name());
    return new TopicSummary(topic.name(), image.isInternal(topic), topic.partitions().size(), replicationFactor(topic),
        Problem.UNDER_REPLICATED.count(image, topic), Problem.OFFLINE.count(image, topic),
        size == null ? null : size.bytes(), remoteBytes(image, topic), size == null ? null : size.records(),
        settings ? image.topicConfig(topic, TopicConfigs.CLEANUP_POLICY).value() : null,
        settings ? image.settings(topic).retentionMs() : null);
  }
}
