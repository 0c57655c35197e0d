package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.core.ClassicMessages.Joined;
import io.ottla.broker.group.core.ClassicMessages.Protocol;
import io.ottla.broker.group.core.ClassicMessages.Sync;
import io.ottla.broker.group.core.ClassicMessages.Synced;
import io.ottla.broker.group.core.GroupEntry.OfKafkaGroup;
import io.ottla.broker.group.core.GroupEntry.OfMember;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An adapter that lets classic members take part in a consumer group, as in Kafka's online migration. Such a member is
 * never the leader. Its generation is its member epoch, and each JoinGroup request reports what it still owns.
 */
final class ClassicAdapter {
  private final CoordinatorContext context;
  private final KafkaMembers members;

  ClassicAdapter(CoordinatorContext context, KafkaMembers members) {
    this.context = context;
    this.members = members;
  }

  /**
   * Returns the entries that convert a classic group into a consumer group, or none for any other group. Each member
   * keeps its assignment, and no other partition gets an owner until all members have joined again and reported what
   * they are consuming. The last entry makes the conversion take effect. The caller writes the entries together with
   * the new member, so that a rejected request converts nothing.
   *
   * @param rejection the error if the members depend on their own assignor
   */
  List<GroupEntry> conversion(Group group, ErrorCode rejection) {
    if (!group.isClassic()) {
      return List.of();
    }
    KafkaGroupState state = group.requireKafka();
    List<GroupEntry> entries = new ArrayList<>();
    if (!group.members().isEmpty()) {
      String assignor = ClassicRebalance.chosenProtocol(group);
      if (!ConsumerEmbedding.isReplaceable(state.protocolType(), assignor)
          || group.members().values().stream().anyMatch(member -> subscribed(member.state()).isEmpty())) {
        throw rejection.exception("The members of group '" + group.id() + "' use the classic protocol with the type '"
            + state.protocolType() + "' and their own assignor '" + assignor
            + "', so only classic members can join. Use another group.");
      }
      Set<TopicIdPartition> taken = new HashSet<>();
      group.members().forEach((id, member) -> {
        MemberState before = member.state();
        SortedSet<TopicIdPartition> owned = group.assignedByLeader(member, context.topics(), taken);
        // The leader assigns by name, so these partitions may have been those of a deleted topic.
        owned.removeIf(one -> StalePositions.predates(before, context.topics().topic(one.topicId()).orElseThrow()));
        entries.add(new OfMember(group.id(), id,
            before.owning(owned, state.epoch(), context.metadataIndex())
                .with(before.requireKafka().withAssignment(before.requireClassic().assignment(), true))));
      });
    }
    entries.add(new OfKafkaGroup(group.id(), KafkaGroupState.consumer(state.epoch())));
    return entries;
  }

  private Optional<ConsumerEmbedding.Subscribed> subscribed(MemberState state) {
    return ConsumerEmbedding.readSubscription(state.requireClassic().protocols().getFirst().metadata(),
        context.topics());
  }

  /**
   * Gives the member its target partitions that are free. It keeps the other partitions that it reports until a later
   * request no longer does.
   *
   * @param replaced the id of the static member whose place the joining member takes, or null
   */
  Joined join(Group stored, String memberId, @Nullable String replaced, MemberState joining, Now now) {
    Optional<String> assignor = joining.requireClassic().protocols().stream().map(Protocol::name)
        .filter(name -> ConsumerEmbedding.isReplaceable(ConsumerEmbedding.PROTOCOL_TYPE, name)).findFirst();
    Optional<ConsumerEmbedding.Subscribed> subscribed = subscribed(joining);
    if (assignor.isEmpty() || subscribed.isEmpty()) {
      throw ErrorCode.INCONSISTENT_GROUP_PROTOCOL.exception("The coordinator assigns the partitions of this group, so "
          + "a classic member must support range, roundrobin, sticky or cooperative-sticky. Use another group.");
    }
    List<GroupEntry> first = KafkaMembers.replacement(stored, replaced, memberId, joining);
    Group group = stored.after(first);
    MemberState before = Objects.requireNonNullElse(group.memberState(memberId), joining);
    SortedSet<TopicIdPartition> target = group.target(memberId, joining, context.topics());
    SortedSet<TopicIdPartition> owned = members.available(group, memberId, target);
    // Only a converted member can be consuming a partition that the coordinator has not recorded for it.
    owned.addAll(subscribed.get().owned().stream().filter(
        partition -> context.isFree(group, memberId, partition)
            || (before.mustRejoin() && group.owner(partition) == null))
        .toList());
    SortedSet<TopicIdPartition> revoking = new TreeSet<>(owned);
    revoking.removeAll(target);
    // The classic generation also covered partitions that the member was releasing, so its commits must be fenced.
    boolean renewsEpoch = before.epoch() <= 0 || before.mustRejoin();
    Member member = members.store(group, first, memberId, joining.owning(owned, before.epoch(), before.metadataIndex())
        .with(joining.requireKafka().withRevoking(revoking)), renewsEpoch);
    member.renewSession(now.monotonicMs());
    member.stopRebalanceTimer();
    member.startRebalanceTimer(now.monotonicMs());
    return new Joined(memberId, (int) member.state().epoch(), ConsumerEmbedding.PROTOCOL_TYPE, assignor.get(), "",
        false, List.of());
  }

  Synced sync(Group group, Sync sync) {
    Member member = Ownership.member(group, sync.sender().memberId());
    if (member.state().mustRejoin()) {
      throw ClassicRebalance.inProgress();
    }
    member.stopRebalanceTimer();
    return new Synced(sync.protocolType(), sync.protocolName(),
        ConsumerEmbedding.writeAssignment(context.named(member.state().assigned())));
  }

  /** Returns whether the member has partitions to release or acquire. If so, its rebalance timeout starts. */
  boolean mustRejoin(Group group, String memberId, Now now) {
    Member member = Ownership.member(group, memberId);
    MemberState state = member.state();
    boolean must = state.mustRejoin() || !state.requireKafka().revoking().isEmpty()
        || !state.owned().equals(members.available(group, memberId, group.target(memberId, state, context.topics())));
    if (must) {
      member.startRebalanceTimer(now.monotonicMs());
    } else {
      member.stopRebalanceTimer();
    }
    return must;
  }
}
