package io.ottla.controller.control;

import static io.ottla.common.metadata.settings.ShareGroupConfigs.DEAD_LETTER_TOPIC;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueKind;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.settings.ShareGroupConfigs;
import io.ottla.common.wire.admin.AlterResourceConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Applies a change of a share group's settings to the group's queues, in the same entry. */
final class ShareGroupControl {
  private ShareGroupControl() {
  }

  /**
   * Returns the records that a validated change needs in addition to its own.
   *
   * @param wanted the group's settings after the change, whose hidden owner this method updates
   */
  static List<MetadataRecord> follow(MetadataImage image, AlterResourceConfigsRequest request,
      Map<String, String> wanted) {
    List<String> names = request.changes().stream().map(Change::name).filter(ShareGroupConfigs::defines).toList();
    List<QueueDefinition> queues = image.queues().named(request.name());
    if (queues.stream().anyMatch(queue -> queue.kind() == QueueKind.SUBSCRIPTION)) {
      if (names.stream().anyMatch(wanted::containsKey)) {
        throw ErrorCode.INVALID_CONFIG.exception("The name " + request.name()
            + " belongs to a subscription, which has no share group settings. Change it with PUT /subscriptions.");
      }
      queues = List.of();
    }
    List<MetadataRecord> records = new ArrayList<>();
    ShareGroupConfigs configs = ShareGroupConfigs.of(wanted);
    QueueOwner owner = null;
    if (names.contains(DEAD_LETTER_TOPIC.name())) {
      owner = validatedOwner(image, request, configs.value(DEAD_LETTER_TOPIC));
      String text = owner == null ? null : owner.text();
      if (!Objects.equals(text, wanted.get(ShareGroupConfigs.OWNER))) {
        wanted.compute(ShareGroupConfigs.OWNER, (_, _) -> text);
        records
            .add(new MetadataRecord.ConfigRecord(ConfigResource.group(request.name()), ShareGroupConfigs.OWNER, text));
      }
    }
    long growth = 0;
    for (QueueDefinition queue : queues) {
      QueueSettings settings =
          configs.applyTo(queue.settings(), image.topic(queue.topicId()).orElseThrow().name(), names);
      QueueOwner nextOwner = owner == null || settings.deadLetterTopic() == null ? queue.owner() : owner;
      if (!settings.equals(queue.settings()) || !Objects.equals(nextOwner, queue.owner())) {
        QueueDefinition next = queue.with(settings, null).ownedBy(nextOwner);
        growth += next.ownerCharacters() - queue.ownerCharacters();
        records.add(new MetadataRecord.QueueRecord(next));
      }
    }
    if (owner != null && !records.isEmpty()) {
      requireRoomForOwner(image, request.name(), owner, growth);
    }
    return records;
  }

  private static @Nullable QueueOwner validatedOwner(MetadataImage image, AlterResourceConfigsRequest request,
      String deadLetters) {
    if (deadLetters.isEmpty()) {
      return null;
    }
    if (image.topic(deadLetters).map(image::isInternal).orElse(true)) {
      throw ErrorCode.INVALID_CONFIG.exception(DEAD_LETTER_TOPIC.name() + " must be an existing topic that is not "
          + "internal, but it is " + deadLetters + ". Create the topic first.");
    }
    QueueOwner owner = request.owner();
    // The controller decides whether the owner is a user, because the broker's metadata may be older.
    return owner == null ? null : QueueOwner.of(owner.caller(), image.security());
  }

  /** The owners in the settings of all groups have the same limit as the owners of all queues. */
  private static void requireRoomForOwner(MetadataImage image, String group, QueueOwner owner, long growthOfQueues) {
    long ofGroups = owner.text().length() + image.groupsWithConfigs().stream().filter(id -> !id.equals(group))
        .mapToLong(id -> image.configs(ConfigResource.group(id)).getOrDefault(ShareGroupConfigs.OWNER, "").length())
        .sum();
    long ofQueues = image.queues().values().stream().mapToLong(QueueDefinition::ownerCharacters).sum() + growthOfQueues;
    if (Math.max(ofGroups, ofQueues) > QueueDefinition.MAX_OWNER_CHARACTERS) {
      throw ErrorCode.INVALID_CONFIG.exception("The names and groups of the owners of dead letters would exceed "
          + QueueDefinition.MAX_OWNER_CHARACTERS + " characters. Use a token with fewer groups.");
    }
  }
}
