package io.ottla.broker.queue;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.TopicName;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueKind;
import io.ottla.common.metadata.settings.GroupConfigs;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.access.Audit;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The rules for the names and topics of queues. The name of a share group's queue can be any group id. */
final class QueueNames {
  private static final int MAX_SHOWN = 5;

  private QueueNames() {
  }

  /** Validates the name in a request that saves a queue's settings. */
  static void requireValid(AuthorizedAdmin cluster, String name, boolean shareGroup) {
    if (shareGroup) {
      GroupConfigs.idProblem(name).ifPresent(problem -> {
        throw ErrorCode.INCOMPLETE_REQUEST.exception(problem);
      });
      cluster.requireOnGroup(AclOperation.READ, name);
      cluster.requireLatest();
      return;
    }
    TopicName.problem(name).ifPresent(problem -> {
      boolean exists = cluster.allowsOnGroup(AclOperation.READ, name) && cluster.catchUp()
          && cluster.image().queues().containsKey(name);
      if (!exists) {
        throw ErrorCode.INCOMPLETE_REQUEST.exception(problem.replace("Topic name", "The name"));
      }
    });
  }

  /** Returns the definition whose settings a request replaces, or null if the request creates one. */
  static @Nullable QueueDefinition replaced(MetadataImage image, String name, TopicImage topic, boolean shareGroup) {
    QueueDefinition current = image.queues().get(name, topic.id());
    List<QueueDefinition> named = image.queues().named(name);
    if (current == null && !named.isEmpty() && !(shareGroup && named.getFirst().kind() == QueueKind.QUEUE)) {
      throw ErrorCode.QUEUE_NAME_IN_USE
          .exception("The name " + name + " belongs to a " + named.getFirst().kind().label() + " of another topic.");
    }
    return current;
  }

  static void requireNoSubscription(MetadataImage image, String name) {
    QueueDefinition only = image.queues().get(name);
    if (only != null && only.kind() == QueueKind.SUBSCRIPTION) {
      throw ErrorCode.QUEUE_NAME_IN_USE.exception("The name " + name + " belongs to a subscription.");
    }
  }

  static void requireUserTopic(MetadataImage image, TopicImage topic) {
    if (image.isInternal(topic)) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("Topic " + topic.name() + " is internal and cannot have queues.");
    }
  }

  /** Lists queues in a message, which names only those that the client may describe. */
  static String shown(AuthorizedAdmin cluster, List<QueueDefinition> all) {
    List<QueueDefinition> shown = all.stream()
        .filter(queue -> cluster.allowsOnGroup(AclOperation.DESCRIBE, queue.name())).limit(MAX_SHOWN).toList();
    int others = all.size() - shown.size();
    if (shown.isEmpty()) {
      return others <= 1 ? "a queue or subscription" : others + " queues or subscriptions";
    }
    return shown.stream().map(queue -> queue.kind().label() + " " + queue.name()).collect(Collectors.joining(", "))
        + (others == 0 ? "" : " and " + others + " more");
  }

  /** Returns a queue's name as the value of a field in a log line, quoted unless it is also a valid topic name. */
  static String logged(QueueDefinition queue) {
    return TopicName.problem(queue.name()).isEmpty() ? queue.name() : "\"" + Audit.whole(queue.name()) + "\"";
  }
}
