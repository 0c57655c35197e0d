package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.group.core.ClassicMessages.Join;
import io.ottla.broker.group.core.ClassicMessages.Joined;
import io.ottla.broker.group.core.ClassicMessages.Peer;
import io.ottla.broker.group.core.ClassicMessages.Protocol;
import io.ottla.broker.group.core.ClassicMessages.Sender;
import io.ottla.broker.group.core.ClassicMessages.Sync;
import io.ottla.broker.group.core.ClassicMessages.Synced;
import io.ottla.broker.group.core.GroupDescription.Phase;
import io.ottla.broker.group.core.GroupEntry.OfKafkaGroup;
import io.ottla.broker.group.core.GroupEntry.OfMember;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a classic group: a barrier at which all members meet, after which their leader distributes an
 * assignment that the coordinator does not interpret.
 *
 * <pre>
 *  from                to          when
 *  ------------------  ----------  ---------------------------------------------------------------------------
 *  any                 PREPARING   a member is added or removed, or joins with other metadata
 *  STABLE              PREPARING   the leader joins
 *  any                 PREPARING   a member commits in a topic that was re-created during the generation
 *  PREPARING           COMPLETING  all members have joined, or the rebalance timeout has passed; new generation
 *  COMPLETING          STABLE      the leader sends the assignment
 * </pre>
 *
 * <p>Unlike Kafka, the coordinator stores every transition, with one record for each member. A failover can lose the
 * last records of a change, so the record for PREPARING is always written first and the record for STABLE last.
 */
final class ClassicRebalance {
  private final CoordinatorContext context;
  private final KafkaMembers members;

  /** @param replaced the id of the static member whose place the joining member takes, or null */
  record Joiner(String id, @Nullable String replaced, MemberState state, Join request) {}

  ClassicRebalance(CoordinatorContext context, KafkaMembers members) {
    this.context = context;
    this.members = members;
  }

  static OttlaException inProgress() {
    return ErrorCode.REBALANCE_IN_PROGRESS.exception("The group is rebalancing. Join it again.");
  }

  // ---- joining

  Progress<Joined> join(Group known, Joiner joiner, KafkaGroupSettings settings, Now now) {
    String replaced = joiner.replaced();
    MemberState before = known.memberState(replaced == null ? joiner.id() : replaced);
    MemberState next = before == null
        ? joiner.state()
        : StalePositions.rejoined(before, joiner.state())
            .with(joiner.state().requireKafka().withAssignment(before.requireClassic().assignment(), false));
    if (before != null && keepsGeneration(known, joiner, before)) {
      return new Progress.Done<>(rejoin(known, joiner, next, now));
    }
    boolean isFirst = known.members().isEmpty();
    boolean starts = isFirst || known.requireKafka().phase() != Phase.PREPARING;
    List<GroupEntry> entries = new ArrayList<>();
    if (starts) {
      entries.add(new OfKafkaGroup(known.id(), isFirst
          ? KafkaGroupState.firstRebalance(known.kafkaEpoch(), joiner.request().protocolType())
          : known.requireKafka().preparing()));
    }
    entries.addAll(memberEntries(known, joiner, next));
    context.write(entries, next.user());
    Group group = context.group(known.id());
    if (starts) {
      startRound(group, now);
    }
    RebalanceRound round = round(group, now);
    if (replaced != null) {
      round.arrived().remove(replaced);
      context.changedGroups().add(group.id());
    }
    round.arrived().add(joiner.id());
    round.allow(next.requireKafka().rebalanceTimeoutMs());
    if (isFirst || (before == null && round.isDelayed(now))) {
      round.delay(settings.initialDelayMs(), now);
    }
    return awaitGeneration(group.id(), joiner.id(), next.instanceId(), now);
  }

  private static List<GroupEntry> memberEntries(Group group, Joiner joiner, MemberState next) {
    List<GroupEntry> entries = new ArrayList<>();
    String replaced = joiner.replaced();
    if (replaced != null) {
      entries.add(new OfMember(group.id(), replaced, null));
    }
    if (!next.equals(group.memberState(joiner.id()))) {
      entries.add(new OfMember(group.id(), joiner.id(), next));
    }
    return entries;
  }

  /** Returns whether a member has only missed a response, or is a static member that has restarted unchanged. */
  private static boolean keepsGeneration(Group group, Joiner joiner, MemberState before) {
    KafkaGroupState state = group.requireKafka();
    String replaced = joiner.replaced();
    List<Protocol> protocols = joiner.request().protocols();
    if (replaced != null) {
      return state.phase() == Phase.STABLE && before.subscription().equals(joiner.state().subscription())
          && vote(group, replaced, protocols).equals(Optional.of(state.protocolName()));
    }
    return before.requireClassic().protocols().equals(protocols) && switch (state.phase()) {
      case PREPARING -> false;
      case COMPLETING -> true;
      case STABLE -> !state.leader().equals(joiner.id()); // the leader joins when the topics have changed
    };
  }

  private Joined rejoin(Group group, Joiner joiner, MemberState next, Now now) {
    KafkaGroupState state = group.requireKafka();
    String replaced = joiner.replaced();
    boolean replacesLeader = state.leader().equals(replaced);
    List<GroupEntry> entries = memberEntries(group, joiner, next);
    if (replaced != null) {
      entries.addFirst(new OfKafkaGroup(group.id(), state.preparing()));
      entries.add(new OfKafkaGroup(group.id(), state.stable(replacesLeader ? joiner.id() : state.leader())));
    }
    RebalanceRound round = round(group, now);
    context.write(entries, next.user());
    if (replaced != null) {
      round.arrived().remove(replaced);
      round.arrived().add(joiner.id());
    }
    Ownership.member(group, joiner.id()).renewSession(now.monotonicMs());
    // A stable group ignores a new assignment. A leader that cannot skip the computation is not told that it leads.
    boolean skips = replacesLeader && joiner.request().canSkipAssignment();
    return joined(group, joiner.id(), skips ? joiner.id() : state.leader(), skips);
  }

  private Progress<Joined> awaitGeneration(String groupId, String memberId, @Nullable String instanceId, Now now) {
    Group group = members.groupOrEmpty(groupId);
    KafkaMembers.requireClassic(group, memberId, instanceId);
    if (!group.isClassic()) {
      throw inProgress();
    }
    completeJoin(group, now);
    if (group.requireKafka().phase() != Phase.PREPARING) {
      return new Progress.Done<>(joined(group, memberId, group.requireKafka().leader(), false));
    }
    if (!round(group, now).arrived().contains(memberId)) {
      throw inProgress();
    }
    return new Progress.Waiting<>(
        later -> context.execute(() -> awaitGeneration(groupId, memberId, instanceId, later)));
  }

  private static Joined joined(Group group, String memberId, String leader, boolean skipAssignment) {
    KafkaGroupState state = group.requireKafka();
    List<Peer> peers = new ArrayList<>();
    if (leader.equals(memberId)) {
      group.members().forEach((id, member) -> peers.add(
          new Peer(id, member.state().instanceId(), member.state().requireClassic().metadata(state.protocolName()))));
    }
    return new Joined(memberId, state.epoch(), state.protocolType(), state.protocolName(), leader, skipAssignment,
        peers);
  }

  /** Starts the next generation if it is due. As in Kafka, an absent static member stays until its session expires. */
  private void completeJoin(Group group, Now now) {
    if (group.members().isEmpty() || group.requireKafka().phase() != Phase.PREPARING) {
      return;
    }
    RebalanceRound round = round(group, now);
    Set<String> joined = round.arrived();
    if (!round.isOverdue(now) && (round.isDelayed(now) || !context.haveAllJoined(group, joined))) {
      return;
    }
    members.remove(group, select(group, (id, member) -> !joined.contains(id) && member.state().instanceId() == null),
        now);
    if (joined.isEmpty()) {
      group.setRound(null); // any remaining members are static, and get another rebalance timeout
      return;
    }
    KafkaGroupState state = group.requireKafka();
    String leader = joined.contains(state.leader()) ? state.leader() : joined.iterator().next();
    List<GroupEntry> entries = new ArrayList<>();
    entries.add(new OfKafkaGroup(group.id(), state.completing(chosenProtocol(group), leader)));
    // The members follow the generation. If their records are lost, their commits are rejected until the next one.
    for (String id : joined) {
      MemberState before = Ownership.member(group, id).state();
      MemberState next = StalePositions.inNewGeneration(before, context.topics(), context.metadataIndex());
      if (!next.equals(before)) {
        entries.add(new OfMember(group.id(), id, next));
      }
    }
    context.writeOwn(entries);
    joined.forEach(id -> Ownership.member(group, id).renewSession(now.monotonicMs()));
    startRound(group, now);
  }

  /** Returns the assignor that the members of a non-empty classic group elect. */
  static String chosenProtocol(Group group) {
    Map.Entry<String, Member> first = group.members().firstEntry();
    return vote(group, first.getKey(), first.getValue().state().requireClassic().protocols()).orElseThrow();
  }

  /**
   * Returns the assignor that most classic members prefer among those that all support, assuming that member
   * {@code self} has the given protocols.
   */
  static Optional<String> vote(Group group, String self, List<Protocol> protocols) {
    List<List<String>> ballots = Stream
        .concat(Stream.of(protocols),
            group.members().entrySet().stream().filter(one -> !one.getKey().equals(self))
                .map(one -> one.getValue().state()).filter(MemberState::isClassic)
                .map(state -> state.requireClassic().protocols()))
        .map(ballot -> ballot.stream().map(Protocol::name).toList()).toList();
    Map<String, Integer> votes = new TreeMap<>();
    ballots.getFirst().forEach(name -> votes.put(name, 0));
    ballots.forEach(ballot -> votes.keySet().retainAll(ballot));
    ballots.forEach(ballot -> ballot.stream().filter(votes::containsKey).findFirst()
        .ifPresent(name -> votes.merge(name, 1, Integer::sum)));
    return votes.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
  }

  // ---- distributing the assignment

  Progress<Synced> sync(Group group, Sync sync, Now now) {
    KafkaGroupState state = group.requireKafka();
    if (state.phase() == Phase.PREPARING) {
      throw inProgress();
    }
    if ((sync.protocolType() != null && !state.protocolType().equals(sync.protocolType()))
        || (sync.protocolName() != null && !state.protocolName().equals(sync.protocolName()))) {
      throw ErrorCode.INCONSISTENT_GROUP_PROTOCOL.exception("The group uses the protocol type '" + state.protocolType()
          + "' and the assignor '" + state.protocolName() + "', but the request names others.");
    }
    RebalanceRound round = round(group, now);
    if (state.phase() == Phase.COMPLETING && state.leader().equals(sync.sender().memberId())) {
      List<GroupEntry> entries = new ArrayList<>();
      group.members().forEach((id, member) -> {
        Opaque assignment = sync.assignments().getOrDefault(id, Opaque.EMPTY);
        if (!assignment.equals(member.state().requireClassic().assignment())) {
          entries.add(new OfMember(group.id(), id,
              member.state().with(member.state().requireKafka().withAssignment(assignment, false))));
        }
      });
      entries.add(new OfKafkaGroup(group.id(), state.stable(state.leader())));
      context.write(entries, group.user());
      round.arrived().forEach(id -> Ownership.member(group, id).renewSession(now.monotonicMs()));
      context.changedGroups().add(group.id());
    }
    round.arrived().add(sync.sender().memberId());
    return awaitAssignment(sync.sender(), now);
  }

  private Progress<Synced> awaitAssignment(Sender sender, Now now) {
    Group group = members.groupOrEmpty(sender.group());
    Member member = KafkaMembers.requireClassic(group, sender.memberId(), sender.instanceId());
    member.renewSession(now.monotonicMs());
    KafkaGroupState state = group.requireKafka();
    if (!state.classic() || state.epoch() != sender.generation() || state.phase() == Phase.PREPARING) {
      throw inProgress();
    }
    return state.phase() == Phase.STABLE
        ? new Progress.Done<>(
            new Synced(state.protocolType(), state.protocolName(), member.state().requireClassic().assignment()))
        : new Progress.Waiting<>(later -> context.execute(() -> awaitAssignment(sender, later)));
  }

  /** Starts a rebalance unless the group is already waiting for its members to join. */
  void start(Group group, Now now) {
    if (group.requireKafka().phase() != Phase.PREPARING) {
      context.writeOwn(List.of(new OfKafkaGroup(group.id(), group.requireKafka().preparing())));
      startRound(group, now);
    }
  }

  // ---- leaving

  /** Removes members, and rebalances the rest. */
  void remove(Group group, Collection<String> memberIds, Now now) {
    if (memberIds.isEmpty()) {
      return;
    }
    start(group, now);
    members.remove(group, memberIds, now);
    memberIds.forEach(round(group, now).arrived()::remove);
    completeJoin(group, now);
  }

  /** Removes the members whose session has expired or that have not requested their assignment in time. */
  void expire(Group group, Now now) {
    if (group.members().isEmpty()) {
      return;
    }
    Phase phase = group.requireKafka().phase();
    RebalanceRound round = round(group, now);
    remove(group, select(group, (id, member) -> {
      boolean arrived = round.arrived().contains(id);
      if (arrived && phase != Phase.STABLE) {
        member.renewSession(now.monotonicMs()); // the member's request is waiting, so it cannot send heartbeats
      }
      return member.silentMs(now.monotonicMs()) > member.state().requireClassic().sessionTimeoutMs()
          || (!arrived && phase != Phase.PREPARING && round.isOverdue(now));
    }), now);
    completeJoin(group, now);
  }

  private static List<String> select(Group group, BiPredicate<String, Member> wanted) {
    return group.members().entrySet().stream().filter(one -> wanted.test(one.getKey(), one.getValue()))
        .map(Map.Entry::getKey).toList();
  }

  private void startRound(Group group, Now now) {
    group.setRound(new RebalanceRound(group, now));
    context.changedGroups().add(group.id());
  }

  /** Returns the current round. The members of a stable group that was loaded from the log count as synchronized. */
  private static RebalanceRound round(Group group, Now now) {
    RebalanceRound round = group.round();
    if (round == null) {
      round = new RebalanceRound(group, now);
      if (group.requireKafka().phase() == Phase.STABLE) {
        round.arrived().addAll(group.members().keySet());
      }
      group.setRound(round);
    }
    return round;
  }
}
