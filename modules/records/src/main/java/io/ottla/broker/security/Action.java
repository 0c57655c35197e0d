package io.ottla.broker.security;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import java.util.List;
import java.util.UUID;

/** An operation on a resource, which the ACLs must allow. */
public record Action(AclOperation operation, ResourceType type, String name) {
  /** Returns the action on a topic, or none if the topic does not exist. */
  public static List<Action> onTopic(AclOperation operation, UUID topicId, MetadataImage image) {
    return image.topic(topicId).map(topic -> List.of(new Action(operation, ResourceType.TOPIC, topic.name())))
        .orElse(List.of());
  }
}
