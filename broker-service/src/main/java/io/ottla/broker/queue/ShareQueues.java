package io.ottla.broker.queue;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueKind;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.settings.GroupConfigs;
import io.ottla.common.metadata.settings.ShareGroupConfigs;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.AlterQueueRequest;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Predicate;

/** Creates and deletes the queues of share groups, with the permissions of one client. Methods block. */
public final class ShareQueues {
  private final QueueAdmin admin;
  private final AuthorizedAdmin cluster;
  private final QueueAdmin.Shared shared;

  ShareQueues(QueueAdmin admin, AuthorizedAdmin cluster, QueueAdmin.Shared shared) {
    this.admin = admin;
    this.cluster = cluster;
    this.shared = shared;
  }

  /**
   * Returns a group's queue for a topic, and creates it with the group's settings if there is none. An existing queue
   * is never changed. Requires READ on the group and the topic.
   *
   * @param fromBeginning whether the group subscribed before the topic was created, so that all its records are new
   */
  public QueueDefinition ensure(String group, UUID topicId, boolean fromBeginning) {
    GroupConfigs.idProblem(group).ifPresent(problem -> {
      throw ErrorCode.INVALID_REQUEST.exception(problem);
    });
    cluster.requireOnGroup(AclOperation.READ, group);
    if (cluster.image().queues().get(group, topicId) == null || cluster.image().level() < MetadataLevel.RELEASE_0_3) {
      cluster.requireLatest();
    }
    cluster.requireLevel(MetadataLevel.RELEASE_0_3, "A share group");
    cluster.requireOnTopic(AclOperation.READ, cluster.topic(topicId).name());
    return admin.retryingConflicts(() -> {
      MetadataImage image = cluster.image();
      QueueNames.requireNoSubscription(image, group);
      QueueDefinition queue = image.queues().get(group, topicId);
      return queue == null ? create(image, group, cluster.topic(topicId), fromBeginning) : queue;
    });
  }

  private QueueDefinition create(MetadataImage image, String group, TopicImage topic, boolean fromBeginning) {
    QueueNames.requireUserTopic(image, topic);
    ShareGroupConfigs configs = ShareGroupConfigs.of(image.configs(ConfigResource.group(group)));
    QueueSettings settings = configs.newQueue(topic.name());
    QueueOwner grantor = settings.deadLetterTopic() == null ? null : configs.deadLetterOwner();
    QueueDefinition queue = admin
        .create(group, topic, fromBeginning ? QueueStart.EARLIEST : start(configs), settings, null).forShareGroup()
        .ownedBy(grantor == null ? shared.owners().ownerFor(cluster.caller(), image) : grantor);
    return admin.store(AlterQueueRequest.Action.JOIN, new AuthorizedQueues.Found(queue, topic.name()));
  }

  private QueueStart start(ShareGroupConfigs configs) {
    OptionalLong ageMs = configs.startAgeMs();
    return ageMs.isPresent() ? new QueueStart.AtTime(Math.max(0, shared.wallClock().getAsLong() - ageMs.getAsLong()))
        : new QueueStart.Named(configs.value(ShareGroupConfigs.OFFSET_RESET));
  }

  /** Deletes a group's queue for a topic, and returns whether there was one. Requires DELETE on the group. */
  public boolean delete(String group, UUID topicId) {
    return delete(group, queue -> queue.topicId().equals(topicId)) > 0;
  }

  /** Deletes the queues of a group one by one, and returns their number. Requires DELETE on the group. */
  public int deleteAll(String group) {
    return delete(group, _ -> true);
  }

  private int delete(String group, Predicate<QueueDefinition> selected) {
    cluster.requireOnGroup(AclOperation.DELETE, group);
    cluster.requireLatest();
    MetadataImage image = cluster.image();
    int deleted = 0;
    for (QueueDefinition queue : image.queues().named(group)) {
      if (queue.kind() == QueueKind.QUEUE && selected.test(queue)) {
        admin.store(AlterQueueRequest.Action.DELETE, AuthorizedQueues.found(queue, image));
        deleted++;
      }
    }
    return deleted;
  }
}
