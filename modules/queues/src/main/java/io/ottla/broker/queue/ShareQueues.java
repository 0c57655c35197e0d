package io.ottla.broker.queue;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueKind;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.settings.GroupConfigs;
import io.ottla.common.metadata.settings.ShareGroupConfigs;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.AlterQueueRequest;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;

/** Creates and deletes the queues of share groups, with the permissions of one client. Methods block. */
public final class ShareQueues {
  /** Limits how much of an owner's share the consumers of one group can use up. */
  private static final int MAX_GRANTED_QUEUES = 100;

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
   * @param lookBackMs the age of the records that a new queue must not skip because the topic may be newer than the
   *     subscription, or {@link Long#MAX_VALUE} if it certainly is
   */
  public QueueDefinition ensure(String group, UUID topicId, long lookBackMs) {
    GroupConfigs.idProblem(group).ifPresent(problem -> {
      throw ErrorCode.INVALID_REQUEST.exception(problem);
    });
    cluster.requireOnGroup(AclOperation.READ, group);
    if (cluster.image().queues().get(group, topicId) == null) {
      cluster.requireLatest();
    }
    cluster.requireOnTopic(AclOperation.READ, cluster.topic(topicId).name());
    return admin.retryingConflicts(() -> {
      MetadataImage image = cluster.image();
      QueueNames.requireNoSubscription(image, group);
      QueueDefinition queue = image.queues().get(group, topicId);
      return queue == null ? create(image, group, cluster.topic(topicId), lookBackMs) : queue;
    });
  }

  private QueueDefinition create(MetadataImage image, String group, TopicImage topic, long lookBackMs) {
    QueueNames.requireUserTopic(image, topic);
    ShareGroupConfigs configs = ShareGroupConfigs.of(image.configs(ConfigResource.group(group)));
    QueueSettings settings = configs.newQueue(topic.name());
    QueueStart start = start(configs, lookBackMs);
    if (!start.equals(QueueStart.EARLIEST) && !topic.partitions().stream().allMatch(PartitionState::hasLeader)) {
      // Waiting for the leader would delay the heartbeat, and with it the member's other topics.
      throw ErrorCode.LEADER_NOT_AVAILABLE
          .exception("A partition of " + topic.name() + " has no leader, so its start position is unknown.");
    }
    QueueOwner grantor =
        settings.deadLetterTopic() != null && isGranted(image, group, topic) ? configs.deadLetterOwner() : null;
    QueueDefinition queue = admin.create(group, topic, start, settings, null).forShareGroup().holdingRetention(false)
        .ownedBy(grantor == null ? shared.owners().ownerFor(cluster.caller(), image) : grantor);
    return admin.store(AlterQueueRequest.Action.JOIN, new AuthorizedQueues.Found(queue, topic.name()));
  }

  /**
   * Returns whether a new queue may use the permissions of the client that has set the group's dead-letter topic. A
   * consumer that can also produce to the queue's topic could write any record to the dead-letter topic with them.
   */
  private boolean isGranted(MetadataImage image, String group, TopicImage topic) {
    return !cluster.allows(AclOperation.WRITE, topic.name()) && image.queues().named(group).size() < MAX_GRANTED_QUEUES;
  }

  private QueueStart start(ShareGroupConfigs configs, long lookBackMs) {
    if (lookBackMs == Long.MAX_VALUE
        || configs.value(ShareGroupConfigs.OFFSET_RESET).equals(ShareGroupConfigs.EARLIEST)) {
      return QueueStart.EARLIEST;
    }
    OptionalLong ageMs = configs.startAgeMs();
    if (ageMs.isEmpty() && lookBackMs == 0) {
      return QueueStart.LATEST;
    }
    long subscribedMs = Math.max(0, shared.wallClock().getAsLong() - lookBackMs);
    return new QueueStart.AtTime(Math.max(0, subscribedMs - ageMs.orElse(0)));
  }

  /**
   * Deletes a group's queue for a topic, and returns whether there was one. Requires DELETE on the group. A queue that
   * was not created for the group is kept, because its next consumer would create it without its settings.
   */
  public boolean delete(String group, UUID topicId) {
    MetadataImage image = imageForDeletion(group);
    QueueDefinition queue = image.queues().get(group, topicId);
    if (queue == null || queue.kind() != QueueKind.QUEUE) {
      return false;
    }
    requireOfShareGroup(queue);
    admin.store(AlterQueueRequest.Action.DELETE, AuthorizedQueues.found(queue, image));
    return true;
  }

  /**
   * Deletes the queues of a group one by one, and returns their number. Requires DELETE on the group. If a queue was
   * not created for the group, nothing is deleted, because a program that deletes groups need not know about queues.
   */
  public int deleteAll(String group) {
    MetadataImage image = imageForDeletion(group);
    List<QueueDefinition> queues = image.queues().named(group);
    queues.forEach(ShareQueues::requireOfShareGroup);
    queues.forEach(queue -> admin.store(AlterQueueRequest.Action.DELETE, AuthorizedQueues.found(queue, image)));
    return queues.size();
  }

  private static void requireOfShareGroup(QueueDefinition queue) {
    if (!queue.ofShareGroup()) {
      throw ErrorCode.GROUP_ID_NOT_FOUND
          .exception("The name " + queue.name() + " was created over HTTP. Delete it there.");
    }
  }

  private MetadataImage imageForDeletion(String group) {
    cluster.requireOnGroup(AclOperation.DELETE, group);
    cluster.requireLatest();
    return cluster.image();
  }
}
