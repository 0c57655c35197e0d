package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.core.GroupEntry.Emptied;
import io.ottla.broker.group.core.GroupEntry.OfKafkaGroup;
import io.ottla.broker.group.core.GroupEntry.OfMember;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The lookups and writes that both of Kafka's group protocols share. A consumer that was created over HTTP is never
 * found here, so a Kafka client cannot act in its name.
 */
final class KafkaMembers {
  private static final int MAX_TEXT = 255;

  private final CoordinatorContext context;

  KafkaMembers(CoordinatorContext context) {
    this.context = context;
  }

  /** Returns the group, or an empty group that is not stored. */
  Group groupOrEmpty(String groupId) {
    Group known = context.store().group(groupId);
    return known == null ? new Group(groupId) : known;
  }

  /** Returns the member with this id. If an instance id is given, the member must still hold it. */
  static Member require(Group group, String memberId, @Nullable String instanceId) {
    Member member = group.members().get(memberId);
    KafkaMember kafka = member == null ? null : member.state().kafka();
    if (member != null && kafka != null && (instanceId == null || instanceId.equals(kafka.client().instanceId()))) {
      return member;
    }
    if (holderOf(group, instanceId) != null) {
      throw ErrorCode.FENCED_INSTANCE_ID
          .exception("Another member of the group has taken over the group.instance.id '" + instanceId + "'.");
    }
    throw unknownMember();
  }

  static Member requireClassic(Group group, String memberId, @Nullable String instanceId) {
    Member member = require(group, memberId, instanceId);
    if (!member.state().isClassic()) {
      throw unknownMember();
    }
    return member;
  }

  static OttlaException unknownMember() {
    return ErrorCode.UNKNOWN_MEMBER_ID.exception("The client is not a member of the group. It must join again.");
  }

  /** Returns the id of the static member with this instance id, or null if there is none. */
  static @Nullable String holderOf(Group group, @Nullable String instanceId) {
    return instanceId == null
        ? null
        : group.members().entrySet().stream().filter(one -> instanceId.equals(one.getValue().state().instanceId()))
            .map(Map.Entry::getKey).findFirst().orElse(null);
  }

  static void requireShort(String what, @Nullable String text) {
    if (text != null && text.length() > MAX_TEXT) {
      throw ErrorCode.INVALID_REQUEST
          .exception("The " + what + " has " + text.length() + " characters, and the limit is " + MAX_TEXT + ".");
    }
  }

  /** Checks that the group can take one more member of the user that the settings name. */
  void requireCapacity(Group group, MemberSettings settings) {
    int max = context.settings().maxMembers();
    int half = (max + 1) / 2;
    String user = settings.user();
    if (group.members().size() >= max || (user != null
        && group.members().values().stream().filter(one -> user.equals(one.state().user())).count() >= half)) {
      throw ErrorCode.GROUP_MAX_SIZE_REACHED.exception("A group can have " + max + " members, and " + half
          + " of them can belong to one user. Stop members that are not needed, or use several groups.");
    }
  }

  /** Returns those partitions of a member's target assignment that no other member owns. */
  SortedSet<TopicIdPartition> available(Group group, String memberId, SortedSet<TopicIdPartition> target) {
    SortedSet<TopicIdPartition> free = new TreeSet<>(target);
    free.removeIf(partition -> !context.isFree(group, memberId, partition));
    return free;
  }

  /**
   * Stores a member of a consumer group, and returns the stored member. The member gets a new epoch if it is new or its
   * owned partitions change, which fences its earlier commits in all partitions but those that it keeps.
   *
   * @param group the group as it is after {@code first}
   * @param first entries that precede the member in the same write, so that the limits accept or reject all of them
   * @param renewsEpoch whether the member gets a new epoch in any case, and all its earlier commits are fenced
   */
  Member store(Group group, List<GroupEntry> first, String memberId, MemberState next, boolean renewsEpoch) {
    MemberState before = group.memberState(memberId);
    boolean moves = before == null || !before.owned().equals(next.owned());
    List<GroupEntry> entries = new ArrayList<>(first);
    if (moves || renewsEpoch) {
      int epoch = KafkaGroupState.after(group.kafkaEpoch());
      MemberState renewed = next.owning(next.owned(), epoch, context.metadataIndex())
          .with(next.requireKafka().withPreviousEpoch(before == null ? 0 : (int) before.epoch())
              .withAssignmentEpochs(assignmentEpochs(renewsEpoch ? null : before, next)));
      entries.add(new OfKafkaGroup(group.id(), KafkaGroupState.consumer(epoch)));
      entries.add(new OfMember(group.id(), memberId, renewed));
    } else if (!next.equals(before)) {
      entries.add(new OfMember(group.id(), memberId, next));
    }
    context.write(entries, next.user());
    if (moves || !first.isEmpty() || !Group.sameActiveSubscription(before, next)
        || (before != null && before.mustRejoin())) {
      context.changedGroups().add(group.id());
    }
    return Ownership.member(context.group(group.id()), memberId);
  }

  /** Returns the assignment epochs of the partitions that a member keeps in its next epoch. */
  private SortedMap<TopicIdPartition, Integer> assignmentEpochs(@Nullable MemberState before, MemberState next) {
    SortedMap<TopicIdPartition, Integer> epochs = new TreeMap<>();
    if (before != null && !next.isClassic()) {
      next.owned().stream().filter(partition -> before.owned().contains(partition))
          .forEach(partition -> epochs.put(partition, before.assignmentEpoch(partition)));
    }
    return epochs;
  }

  /**
   * Returns the entries that pass the partitions of a static member of a consumer group to the new member with the same
   * instance id, or none if {@code oldId} is null.
   */
  static List<GroupEntry> replacement(Group group, @Nullable String oldId, String newId, MemberState joining) {
    if (oldId == null) {
      return List.of();
    }
    MemberState old = Ownership.member(group, oldId).state();
    return List.of(new OfMember(group.id(), oldId, null),
        new OfMember(group.id(), newId, joining.owning(old.owned(), 0, old.metadataIndex())));
  }

  /** Removes members and frees their partitions. */
  void remove(Group group, Collection<String> memberIds, Now now) {
    if (memberIds.isEmpty()) {
      return;
    }
    List<GroupEntry> entries = new ArrayList<>();
    if (memberIds.size() == group.members().size()) {
      entries.add(new Emptied(group.id(), now.epochMs()));
    }
    memberIds.forEach(id -> entries.add(new OfMember(group.id(), id, null)));
    context.writeOwn(entries);
    context.changedGroups().add(group.id());
  }

  /** Removes the Kafka members of a consumer group whose session timeout or rebalance timeout has passed. */
  void expire(Group group, Now now) {
    List<String> expired = new ArrayList<>();
    group.members().forEach((id, member) -> {
      KafkaMember kafka = member.state().kafka();
      if (kafka != null) {
        if (!kafka.revoking().isEmpty()) {
          member.startRebalanceTimer(now.monotonicMs());
        }
        if (member.silentMs(now.monotonicMs()) > kafka.sessionTimeoutMs(context.consumerSessionTimeoutMs(group.id()))
            || member.isRebalanceOverdue(now.monotonicMs(), kafka.rebalanceTimeoutMs())) {
          expired.add(id);
        }
      }
    });
    remove(group, expired, now);
  }
}
