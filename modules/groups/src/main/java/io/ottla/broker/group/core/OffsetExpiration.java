package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.core.GroupEntry.Emptied;
import io.ottla.broker.group.core.GroupEntry.OfOffset;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the offsets to expire: those of deleted topics, those of groups that were empty for the retention time, and
 * those that were {@linkplain AbandonedOffsets abandoned} for that time. A group with a pending offset does not count
 * as empty.
 */
final class OffsetExpiration {
  private static final long MAX_INTERVAL_MS = 60_000;
  private static final int MAX_ENTRIES = 1_000;
  /** How long an empty Kafka group without offsets stays visible. It equals the interval of Kafka's own cleanup. */
  private static final long EMPTY_KAFKA_GROUP_MS = 600_000;

  private long retentionMs;
  private @Nullable Topics lastTopics;
  private long nextMs = Long.MIN_VALUE;

  /**
   * Returns a bounded batch of tombstones for expired entries, and of offsets that have become abandoned. Scans all
   * offsets when the topics have changed, and otherwise once a minute, or ten times in a shorter retention time.
   */
  List<GroupEntry> due(Iterable<Group> groups, Topics topics, long retentionMs, Now now) {
    this.retentionMs = retentionMs;
    List<GroupEntry> due = new ArrayList<>();
    if (topics.isRecovering() || (topics.equals(lastTopics) && now.monotonicMs() < nextMs)) {
      return due;
    }
    for (Group group : groups) {
      boolean isEmpty = group.members().isEmpty() && group.pending().isEmpty();
      group.pending().removals(entry -> topics.topic(entry.partition().topicId()).isEmpty()).stream()
          .limit(Math.max(0, MAX_ENTRIES - due.size())).forEach(due::add);
      if (due.size() >= MAX_ENTRIES) {
        return due;
      }
      Predicate<UUID> consumed = group.members().isEmpty() ? null
          : AbandonedOffsets.consumedBy(group.members().values().stream().map(Member::state).toList(), topics);
      int left = group.offsets().size();
      for (Map.Entry<TopicIdPartition, CommittedOffset> offset : group.offsets().entrySet()) {
        if (topics.topic(offset.getKey().topicId()).isEmpty()
            || (isEmpty && isOld(group, offset.getValue().committedAtMs(), now))) {
          due.add(new OfOffset(group.id(), offset.getKey(), null));
          left--;
        } else if (consumed != null) {
          boolean inUse = consumed.test(offset.getKey().topicId()) || group.pending().has(offset.getKey());
          addAbandonment(group, offset.getKey(), offset.getValue(), inUse, now, due);
        }
        if (due.size() >= MAX_ENTRIES) {
          return due;
        }
      }
      if (left == 0 && isEmpty) {
        addRemoval(group, now, due);
      }
    }
    lastTopics = topics;
    nextMs = now.monotonicMs() + Math.min(MAX_INTERVAL_MS, retentionMs / 10);
    return due;
  }

  private void addAbandonment(Group group, TopicIdPartition partition, CommittedOffset offset, boolean inUse, Now now,
      List<GroupEntry> due) {
    if (inUse == offset.isAbandoned()) {
      due.add(new OfOffset(group.id(), partition, offset.abandonedAt(inUse ? CommittedOffset.IN_USE : now.epochMs())));
    } else if (!inUse && now.earliestMs() - Math.max(offset.abandonedAtMs(), offset.committedAtMs()) > retentionMs) {
      due.add(new OfOffset(group.id(), partition, null));
    }
  }

  private void addRemoval(Group group, Now now, List<GroupEntry> due) {
    Long emptiedAtMs = group.emptiedAtMs();
    if (group.kafka() != null) {
      if (emptiedAtMs != null && now.earliestMs() - emptiedAtMs <= Math.min(retentionMs, EMPTY_KAFKA_GROUP_MS)) {
        return;
      }
      due.add(new GroupEntry.OfKafkaGroup(group.id(), null));
    }
    if (emptiedAtMs != null) {
      due.add(new Emptied(group.id(), null));
    }
  }

  private boolean isOld(Group group, long committedAtMs, Now now) {
    Long emptiedAtMs = group.emptiedAtMs();
    return now.earliestMs() - Math.max(committedAtMs, emptiedAtMs == null ? 0 : emptiedAtMs) > retentionMs;
  }
}
