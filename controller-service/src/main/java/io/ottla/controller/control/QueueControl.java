package io.ottla.controller.control;

import static io.ottla.common.metadata.queue.QueueDefinition.MAX_OWNER_CHARACTERS;
import static io.ottla.common.metadata.queue.QueueDefinition.MAX_QUEUES;
import static io.ottla.common.metadata.queue.QueueDefinition.MAX_START_OFFSETS;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.mirror.AwaitedQueues;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueKind;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.metadata.settings.ShareGroupConfigs;
import io.ottla.common.wire.admin.AlterQueueRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Generates the records that create, change and delete queues and subscriptions. Brokers validate their settings. */
final class QueueControl {
  static final int MAX_SUBSCRIPTIONS = 1_000;
  /** The limit for the custom headers of all subscriptions together, which every node holds in memory. */
  static final int MAX_HEADER_CHARACTERS = 1_000_000;

  private QueueControl() {
  }

  static Decision<AlterTopicConfigsResponse> alter(MetadataImage image, AlterQueueRequest request,
      TopicControl topics) {
    QueueDefinition next = request.definition();
    QueueDefinition current = image.queues().get(next.name(), next.topicId());
    List<QueueDefinition> named = image.queues().named(next.name());
    boolean sameQueue = current != null && current.queueId().equals(next.queueId());
    if (request.action() == AlterQueueRequest.Action.DELETE) {
      return accept(image, !sameQueue ? List.of()
          : List.of(new MetadataRecord.RemoveQueue(next.name(), named.size() == 1 ? null : next.topicId())));
    }
    if (next.equals(current)) {
      return accept(image, List.of()); // a retry
    }
    if (current == null ? next.revision() != 1 || !canShareName(named, next)
        : !sameQueue || next.revision() != current.revision() + 1 || next.ofShareGroup() != current.ofShareGroup()) {
      throw ErrorCode.INVALID_UPDATE_VERSION
          .exception(
              "The " + next.kind().label() + " " + next.name() + " was changed concurrently. Retry the request.");
    }
    if (!next.topicId().equals(TopicControl.require(image, request.topic()).id())) {
      throw ErrorCode.UNKNOWN_TOPIC.exception("Topic " + request.topic() + " was deleted.");
    }
    if (request.action() == AlterQueueRequest.Action.PUT) {
      requireValidOwner(image, next.owner());
    } else if (request.action() == AlterQueueRequest.Action.JOIN) {
      requireValidJoin(image, request);
    } else if (current == null || !hasSameOwnerAndSettings(current, next)) {
      throw ErrorCode.INVALID_REQUEST.exception("Only PUT can set the owner or the settings of " + next.name() + ".");
    }
    requireWithinLimits(image, next);
    List<MetadataRecord> records = new ArrayList<>(topics.createInternal(image, InternalTopic.QUEUES).records());
    records.add(new MetadataRecord.QueueRecord(next));
    records.addAll(AwaitedQueues.recordsOfQueue(image, next));
    return accept(image, records);
  }

  private static boolean canShareName(List<QueueDefinition> named, QueueDefinition next) {
    return named.isEmpty()
        || (next.ofShareGroup() && next.kind() == QueueKind.QUEUE && named.getFirst().kind() == QueueKind.QUEUE);
  }

  /** A share consumer can only create a queue, and only with the current settings of its group. */
  private static void requireValidJoin(MetadataImage image, AlterQueueRequest request) {
    QueueDefinition next = request.definition();
    if (next.revision() != 1 || !next.ofShareGroup() || next.kind() != QueueKind.QUEUE) {
      throw ErrorCode.INVALID_REQUEST.exception("A share consumer cannot change the queue " + next.name() + ".");
    }
    ShareGroupConfigs configs = ShareGroupConfigs.of(image.configs(ConfigResource.group(next.name())));
    QueueOwner grantor = next.settings().deadLetterTopic() == null ? null : configs.deadLetterOwner();
    if (!next.settings().equals(configs.newQueue(request.topic()))) {
      throw ErrorCode.INVALID_UPDATE_VERSION
          .exception("The settings of group " + next.name() + " were changed concurrently. Retry the request.");
    }
    if (grantor == null || !grantor.equals(next.owner())) {
      requireValidOwner(image, next.owner());
    }
  }

  private static void requireValidOwner(MetadataImage image, @Nullable QueueOwner owner) {
    if (owner == null) {
      return;
    }
    if (!owner.equals(QueueOwner.of(owner.caller(), image.security()))) {
      throw ErrorCode.INVALID_UPDATE_VERSION
          .exception("User " + owner.userName() + " was created or deleted concurrently. Retry the request.");
    }
  }

  private static boolean hasSameOwnerAndSettings(QueueDefinition current, QueueDefinition next) {
    return Objects.equals(current.owner(), next.owner()) && current.settings().equals(next.settings())
        && current.holdsRetention() == next.holdsRetention() && requests(current).equals(requests(next));
  }

  /** Returns the settings that determine where a subscription's requests go, what they carry, and how often. */
  private static List<?> requests(QueueDefinition queue) {
    Webhook webhook = queue.webhook();
    return webhook == null ? List.of()
        : List.of(webhook.url(), webhook.customHeaders(), Objects.requireNonNullElse(webhook.rateLimitPerSecond(), 0));
  }

  private static int headerCharacters(QueueDefinition queue) {
    return queue.webhook() == null ? 0 : queue.webhook().headerCharacters();
  }

  private static void requireWithinLimits(MetadataImage image, QueueDefinition next) {
    List<QueueDefinition> others =
        image.queues().values().stream()
            .filter(queue -> !(queue.name().equals(next.name()) && queue.topicId().equals(next.topicId()))).toList();
    int limit = next.kind() == QueueKind.QUEUE ? MAX_QUEUES : MAX_SUBSCRIPTIONS;
    if (others.stream().filter(queue -> queue.kind() == next.kind()).count() >= limit) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception(
          "The cluster has " + limit + " " + next.kind().label() + "s, which is the limit. Delete one first.");
    }
    long offsets = others.stream().mapToLong(queue -> queue.startOffsets().size()).sum() + next.startOffsets().size();
    if (offsets > MAX_START_OFFSETS) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("All queues together would have start offsets for " + offsets
          + " partitions, and the limit is " + MAX_START_OFFSETS + ". Delete other queues first.");
    }
    long headers = others.stream().mapToLong(QueueControl::headerCharacters).sum() + headerCharacters(next);
    if (headers > MAX_HEADER_CHARACTERS) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("The headers of all subscriptions would have " + headers
          + " characters, and the limit is " + MAX_HEADER_CHARACTERS
          + ". Remove headers of other subscriptions first.");
    }
    long filters = others.stream().mapToLong(QueueDefinition::filterCharacters).sum() + next.filterCharacters();
    if (filters > QueueDefinition.MAX_FILTER_CHARACTERS) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("The filters of all queues and subscriptions would have " + filters
          + " characters, and the limit is " + QueueDefinition.MAX_FILTER_CHARACTERS + ". Delete other queues first.");
    }
    long characters = others.stream().mapToLong(QueueDefinition::ownerCharacters).sum() + next.ownerCharacters();
    if (characters > MAX_OWNER_CHARACTERS) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("The names and groups of the owners of all queues would have "
          + characters + " characters, and the limit is " + MAX_OWNER_CHARACTERS
          + ". Use a token with fewer groups, or delete other queues first.");
    }
  }

  private static Decision<AlterTopicConfigsResponse> accept(MetadataImage image, List<MetadataRecord> records) {
    return Decision.accept(records, new AlterTopicConfigsResponse(image.index() + (records.isEmpty() ? 0 : 1)),
        image.index());
  }
}
