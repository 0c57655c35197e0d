package io.ottla.broker.group;

import io.ottla.broker.group.GroupCoordinators.ReadAuthorizer;
import io.ottla.broker.group.core.GroupCoordinator;
import io.ottla.broker.group.core.MemberSettings;
import io.ottla.broker.group.core.Topics;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.TopicOrigin;
import io.ottla.common.metadata.mirror.MirrorTopic;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueKind;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The metadata snapshot that the group coordinators use.
 *
 * @param image the latest metadata image
 * @param topics the topics of the image. The instance is reused until a topic is created, deleted or given more
 *     partitions, or the queues, mirrors, security metadata, cluster settings or group settings change
 * @param authorizer decides which topics a consumer may read
 */
record KnownTopics(MetadataImage image, Topics topics, ReadAuthorizer authorizer) {

  static KnownTopics none(ReadAuthorizer authorizer) {
    return new KnownTopics(MetadataImage.EMPTY, new ImageTopics(MetadataImage.EMPTY, authorizer), authorizer);
  }

  KnownTopics after(MetadataDelta delta) {
    boolean same = delta.createdTopics().isEmpty() && delta.deletedTopics().isEmpty()
        && delta.before().security().changedAt() == delta.image().security().changedAt()
        && !delta.changedConfigs().contains(ConfigResource.CLUSTER)
        && delta.changedConfigs().stream().noneMatch(resource -> resource.type() == ConfigResource.Type.GROUP)
        && delta.before().queues().equals(delta.image().queues())
        && delta.before().mirrors().equals(delta.image().mirrors())
        && delta.changedPartitions().keySet().stream()
            .allMatch(id -> delta.before().partition(id.topicId(), id.partition()).isPresent());
    return new KnownTopics(delta.image(), same ? topics : new ImageTopics(delta.image(), authorizer), authorizer);
  }

  void applyTo(GroupCoordinator groups) {
    groups.updateTopics(topics, image.index());
    groups.updateBrokers(this::isInService);
  }

  /** Returns whether the broker with this epoch still serves clients; true if the epoch is newer than the image. */
  boolean isInService(long brokerEpoch) {
    return brokerEpoch == GroupCall.NO_BROKER || brokerEpoch > image.index() || image.brokers().values().stream()
        .anyMatch(broker -> broker.brokerEpoch() == brokerEpoch && broker.active());
  }

  /**
   * The topics of one metadata image, compared by identity. Patterns never match an internal topic, but a consumer can
   * subscribe to it by name.
   */
  private static final class ImageTopics implements Topics {
    private final MetadataImage image;
    private final ReadAuthorizer authorizer;

    ImageTopics(MetadataImage image, ReadAuthorizer authorizer) {
      this.image = image;
      this.authorizer = authorizer;
    }

    @Override
    public Optional<Topic> topic(String name) {
      return image.topic(name).map(this::of);
    }

    @Override
    public Optional<Topic> topic(UUID id) {
      return image.topic(id).map(this::of);
    }

    private Topic of(TopicImage topic) {
      return new Topic(topic.id(), topic.name(), topic.partitions().size(), TopicOrigin.of(image, topic));
    }

    @Override
    public boolean isMirrored(UUID topicId) {
      MirrorTopic topic = image.mirrors().mirrored(topicId);
      return topic != null && topic.state() == MirrorTopic.State.MIRRORING;
    }

    @Override
    public boolean isRecovering() {
      return QuorumRecovery.inProgress(image);
    }

    @Override
    public boolean isQueue(String name) {
      return image.queues().containsKey(name);
    }

    @Override
    public boolean isSubscription(String name) {
      List<QueueDefinition> named = image.queues().named(name);
      return !named.isEmpty() && named.getFirst().kind() == QueueKind.SUBSCRIPTION;
    }

    @Override
    public boolean hasQueue(String group, UUID topicId) {
      return image.queues().get(group, topicId) != null;
    }

    @Override
    public boolean hasShareQueue(String name) {
      return image.queues().named(name).stream().anyMatch(QueueDefinition::ofShareGroup);
    }

    @Override
    public Map<String, String> groupConfigs(String group) {
      return image.configs(ConfigResource.group(group));
    }

    @Override
    public Map<String, String> clusterConfigs() {
      return image.configs(ConfigResource.CLUSTER);
    }

    @Override
    public Iterable<String> allNames() {
      return image.topicIdsByName().keySet();
    }

    @Override
    public Iterable<String> names(MemberSettings member) {
      List<String> internal = Arrays.stream(InternalTopic.values()).flatMap(one -> image.topic(one).stream())
          .map(TopicImage::name).toList();
      return image.topicIdsByName().keySet().stream().filter(
          name -> !internal.contains(name) && authorizer.allow(image.security(), member, name)).toList();
    }
  }
}
