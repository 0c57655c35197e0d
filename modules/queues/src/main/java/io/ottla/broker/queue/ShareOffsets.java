package io.ottla.broker.queue;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueKind;
import io.ottla.common.security.AclOperation;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** The offsets of share groups, which are the positions of their queues, for one request. Methods block. */
public final class ShareOffsets {
  private final QueueAdmin admin;
  private final AuthorizedQueues queues;
  private final AuthorizedAdmin cluster;
  private boolean caughtUp;

  ShareOffsets(QueueAdmin admin, AuthorizedQueues queues, AuthorizedAdmin cluster) {
    this.admin = admin;
    this.queues = queues;
    this.cluster = cluster;
  }

  /** Returns the metadata, with the changes that other brokers have made before this request. */
  private MetadataImage image() {
    if (!caughtUp) {
      caughtUp = true;
      cluster.catchUp();
    }
    return cluster.image();
  }

  /** Returns a topic if it exists and the caller may describe it. */
  public Optional<TopicImage> topic(String name) {
    return image().topic(name).filter(_ -> cluster.allows(AclOperation.DESCRIBE, name));
  }

  /** Returns the topics in which a group has offsets, and which the caller may describe. */
  public List<TopicImage> topics(String group) {
    queues.require(AclOperation.DESCRIBE, group);
    MetadataImage image = image();
    return image.queues().named(group).stream().filter(queue -> queue.kind() == QueueKind.QUEUE)
        .flatMap(queue -> image.topic(queue.topicId()).stream())
        .filter(topic -> cluster.allows(AclOperation.DESCRIBE, topic.name())).toList();
  }

  /** Returns the backlog of each partition, or an empty list if the group has no queue for the topic. */
  public List<QueueCall.Backlog> describe(String group, TopicImage topic) {
    queues.require(AclOperation.DESCRIBE, group);
    cluster.requireOnTopic(AclOperation.DESCRIBE, topic.name());
    QueueDefinition queue = image().queues().get(group, topic.id());
    return queue == null || queue.kind() != QueueKind.QUEUE ? List.of() : queues.backlogs(queue);
  }

  /** Repositions some partitions. If the queue is new, the others start as the group's settings specify. */
  public void alter(String group, TopicImage topic, SortedMap<Integer, Long> offsets) {
    admin.shareQueues().ensure(group, topic.id(), 0);
    admin.onTopic(topic.name()).seekPartitions(group, offsets);
  }

  /** Deletes the group's queue for a topic, and returns whether there was one. */
  public boolean delete(String group, TopicImage topic) {
    return admin.shareQueues().delete(group, topic.id());
  }
}
