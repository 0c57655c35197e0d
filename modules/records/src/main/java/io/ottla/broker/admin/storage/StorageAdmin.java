package io.ottla.broker.admin.storage;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.monitor.NodeQueries;
import io.ottla.broker.admin.storage.StorageOverview.State;
import io.ottla.broker.security.AuditedChanges;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.remote.BucketIdentity;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.security.AclOperation;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.replica.StorageMessages.LeaderStatus;
import io.ottla.common.wire.replica.StorageMessages.StatusRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Admin operations on tiered storage. */
public final class StorageAdmin {
  private final AuthorizedAdmin cluster;
  private final NodeQueries nodes;
  private final MonotonicClock clock;

  public StorageAdmin(AuthorizedAdmin cluster, NodeQueries nodes, MonotonicClock clock) {
    this.cluster = cluster;
    this.nodes = nodes;
    this.clock = clock;
  }

  /** @param topicName the topic to report, or null for all that are not internal */
  public StorageOverview status(@Nullable String topicName) {
    cluster.requireOnCluster(AclOperation.DESCRIBE);
    TopicImage selected = topicName == null ? null : cluster.topic(topicName);
    MetadataImage image = cluster.visibleImage();
    List<StorageOverview.Broker> brokers = query(image, selected == null ? null : selected.id());
    Map<TopicIdPartition, LeaderStatus> leaders = new HashMap<>();
    for (StorageOverview.Broker broker : brokers) {
      Stream.ofNullable(broker.status()).flatMap(status -> status.partitions().stream())
          .filter(one -> image.partition(one.topicId(), one.partition())
              .filter(state -> state.leader() == broker.id()).isPresent())
          .forEach(one -> leaders.put(new TopicIdPartition(one.topicId(), one.partition()), one));
    }
    List<StorageOverview.Topic> topics = selected != null
        ? List.of(topic(image, selected, leaders))
        : image.topics().stream().filter(topic -> !image.isInternal(topic)).map(topic -> topic(image, topic, leaders))
            .toList();
    boolean needsBucket =
        !image.remote().topics().isEmpty() || image.brokers().values().stream().anyMatch(BucketIdentity::hasBucket);
    return new StorageOverview(image, needsBucket ? BucketIdentity.problem(image).stream().toList() : List.of(),
        brokers,
        topics);
  }

  private List<StorageOverview.Broker> query(MetadataImage image, @Nullable UUID topicId) {
    List<CompletableFuture<StorageOverview.Broker>> pending = image.brokers().values().stream()
        .map(broker -> broker.fenced()
            ? CompletableFuture.completedFuture(new StorageOverview.Broker(broker.brokerId(), null))
            : nodes.storageStatus(broker, new StatusRequest(cluster.clusterId(), broker.brokerId(), topicId))
                .handle((status, _) -> new StorageOverview.Broker(broker.brokerId(), status)))
        .toList();
    return pending.stream().map(CompletableFuture::join).toList();
  }

  private static StorageOverview.Topic topic(MetadataImage image, TopicImage topic,
      Map<TopicIdPartition, LeaderStatus> leaders) {
    RemoteTopic remote = image.remote().topic(topic.id());
    boolean suspended =
        remote != null && remote.kind() == RemoteTopic.Kind.TIERED && image.settings(topic).remoteCopyDisabled();
    List<StorageOverview.Partition> partitions = new ArrayList<>();
    for (int number = 0; number < topic.partitions().size(); number++) {
      int leader = topic.partitions().get(number).leader();
      State state = leader == PartitionState.NO_LEADER ? State.NO_LEADER : state(remote, number, suspended);
      partitions.add(new StorageOverview.Partition(number, leader, state, remote == null ? null : remote.log(number),
          leaders.get(new TopicIdPartition(topic.id(), number))));
    }
    return new StorageOverview.Topic(topic.name(), remote == null ? null : remote.kind(), partitions);
  }

  private static State state(@Nullable RemoteTopic remote, int partition, boolean suspended) {
    if (remote != null && remote.download(partition) != null) {
      return State.DOWNLOADING;
    }
    if (remote != null && !remote.isVerified(partition)) {
      return State.UNVERIFIED;
    }
    return suspended ? State.SUSPENDED : State.ACTIVE;
  }

  /** Uploads the stable records of all partitions and then a checkpoint, or throws REMOTE_STORAGE_UNAVAILABLE. */
  public void sync(Duration timeout) {
    cluster.requireOnCluster(AclOperation.ALTER);
    cluster.requireLatest();
    if (cluster.image().brokers().values().stream().noneMatch(BucketIdentity::hasBucket)) {
      throw ErrorCode.INVALID_CONFIG.exception(BucketIdentity.problem(cluster.image()).orElse("There is no bucket."));
    }
    AuditedChanges.run(cluster.caller(), List.of("sync tiered storage"), () -> {
      new StorageSync(cluster, nodes, clock, timeout).run();
      return true;
    });
  }
}
