package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.core.GroupEntry.OfMember;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.settings.GroupConfigs;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's consumer group protocol (KIP-848) on a {@link GroupCoordinator}, whose threading and lifecycle rules apply.
 * Each heartbeat moves a member one step toward its target assignment. The member first releases partitions, which it
 * confirms by no longer reporting them, and then acquires those that other members have released.
 */
public final class ConsumerHeartbeats {
  public static final int JOIN = 0;
  public static final int LEAVE = -1;
  /** The epoch with which a static member leaves but keeps its partitions until its session expires. */
  public static final int LEAVE_STATIC = -2;
  /** The longest heartbeat interval of a member that is waiting for partitions. */
  private static final int RECONCILING_INTERVAL_MS = 1_000;

  private final CoordinatorContext context;
  private final KafkaMembers members;
  private final ClassicAdapter adapter;

  /**
   * A heartbeat. A field that is null, or a timeout of -1, is unchanged since the member's last heartbeat.
   *
   * @param owned the partitions that the member is consuming
   */
  public record Heartbeat(String group, String memberId, int epoch, MemberClient client, int rebalanceTimeoutMs,
      @Nullable SortedSet<String> topics, @Nullable String regex, @Nullable String assignor,
      @Nullable Set<TopicIdPartition> owned) {}

  /** @param assignment the partitions that the member may consume, or null if it already knows them */
  public record Reply(int epoch, int intervalMs, @Nullable SortedSet<TopicIdPartition> assignment) {}

  ConsumerHeartbeats(CoordinatorContext context, KafkaMembers members, ClassicAdapter adapter) {
    this.context = context;
    this.members = members;
    this.adapter = adapter;
  }

  /** @param owner the settings that identify the authenticated user */
  public CoordinatorResult<Reply> heartbeat(Heartbeat beat, MemberSettings owner, KafkaGroupSettings settings,
      Now now) {
    return context.execute(() -> {
      validate(beat);
      Group group = members.groupOrEmpty(beat.group());
      if (beat.epoch() == JOIN) {
        return reply(beat, join(group, beat, owner), true, settings, now);
      }
      Member member = KafkaMembers.require(group, beat.memberId(), beat.client().instanceId());
      MemberState before = member.state();
      if (before.isClassic()) {
        throw KafkaMembers.unknownMember();
      }
      if (beat.epoch() < JOIN) {
        leave(group, beat, member, now);
        return new Reply(beat.epoch(), 0, null);
      }
      boolean isRetry = isRetry(beat, before);
      MemberState next = updated(before, beat);
      RegexLimits.check(group, beat.memberId(), next, context.topics());
      // A member that has missed a response first gets that response again, so that it sees every assignment.
      members.store(group, List.of(), beat.memberId(), isRetry ? next : reconciled(group, beat, next), false);
      if (!member.state().requireKafka().revoking().equals(before.requireKafka().revoking())) {
        member.stopRebalanceTimer();
      }
      boolean isFull = beat.owned() != null && beat.rebalanceTimeoutMs() >= 0;
      return reply(beat, member, isRetry || isFull || !member.state().assigned().equals(before.assigned()), settings,
          now);
    });
  }

  private static void validate(Heartbeat beat) {
    if (beat.group().isEmpty() || beat.memberId().isEmpty() || beat.epoch() < LEAVE_STATIC
        || (beat.epoch() == LEAVE_STATIC && beat.client().instanceId() == null)) {
      throw ErrorCode.INVALID_REQUEST.exception("A heartbeat needs a group id, a member id and an epoch of at least "
          + "-1, or -2 with an instance id.");
    }
    Set<TopicIdPartition> owned = beat.owned();
    if (beat.epoch() == JOIN && (beat.rebalanceTimeoutMs() < 0 || (beat.topics() == null && beat.regex() == null)
        || (owned != null && !owned.isEmpty()))) {
      throw ErrorCode.INVALID_REQUEST
          .exception("A member that joins must send its rebalance timeout and subscription, and own no partitions.");
    }
    CoordinatorContext.requireName(beat.group());
    KafkaMembers.requireShort("member id", beat.memberId());
    KafkaMembers.requireShort("group.instance.id", beat.client().instanceId());
    KafkaMembers.requireShort("client.rack", beat.client().rack());
    String assignor = beat.assignor();
    if (assignor != null && !assignor.equals(UniformAssignor.NAME) && !assignor.equals(RangeAssignor.NAME)) {
      throw ErrorCode.UNSUPPORTED_ASSIGNOR.exception("group.remote.assignor must be uniform or range.");
    }
    String regex = beat.regex();
    if (regex != null) {
      TopicRegex.compile(regex);
    }
  }

  /** Adds a member, or restarts one that was fenced. In both cases, the client is not consuming any partition. */
  private Member join(Group group, Heartbeat beat, MemberSettings owner) {
    String id = beat.memberId();
    MemberState known = group.memberState(id);
    if (known != null && (known.kafka() == null || known.isClassic())) {
      throw ErrorCode.INVALID_REQUEST.exception("The group has another kind of consumer with the id '" + id + "'.");
    }
    String holder = KafkaMembers.holderOf(group, beat.client().instanceId());
    String replaced = id.equals(holder) ? null : holder;
    if (replaced != null) {
      MemberState old = Ownership.member(group, replaced).state();
      if (known != null || (!old.isClassic() && old.epoch() != LEAVE_STATIC)) {
        throw ErrorCode.UNRELEASED_INSTANCE_ID.exception("Another member still uses the group.instance.id '"
            + beat.client().instanceId() + "'. Stop that member, or wait until its session has expired.");
      }
    } else if (known == null) {
      members.requireCapacity(group, owner);
    }
    List<GroupEntry> first = new ArrayList<>(adapter.conversion(group, ErrorCode.GROUP_ID_NOT_FOUND));
    MemberState joining = updated(MemberState.created(0, owner).subscribed(new Subscription.Names(new TreeSet<>()))
        .with(new KafkaMember(beat.client(), 0, 0, "", "", Collections.emptySortedSet(), null)), beat);
    RegexLimits.check(group, replaced == null ? id : replaced, joining, context.topics());
    first.addAll(KafkaMembers.replacement(group.after(first), replaced, id, joining));
    Group next = group.after(first);
    SortedSet<TopicIdPartition> owned = members.available(next, id, next.target(id, joining, context.topics()));
    Member member = members.store(next, first, id, joining.owning(owned, 0, 0), true);
    member.stopRebalanceTimer();
    return member;
  }

  private void leave(Group group, Heartbeat beat, Member member, Now now) {
    if (beat.epoch() == LEAVE) {
      members.remove(group, List.of(beat.memberId()), now);
      return;
    }
    MemberState state = member.state();
    context.writeOwn(List.of(new OfMember(group.id(), beat.memberId(),
        state.owning(state.assigned(), LEAVE_STATIC, state.metadataIndex())
            .with(state.requireKafka().withRevoking(Collections.emptySortedSet()).withPreviousEpoch(JOIN)))));
    member.renewSession(now.monotonicMs());
    member.stopRebalanceTimer();
    context.changedGroups().add(group.id());
  }

  /** Returns whether the member has missed the response with its current epoch. Throws for any other wrong epoch. */
  private static boolean isRetry(Heartbeat beat, MemberState state) {
    if (beat.epoch() == state.epoch()) {
      return false;
    }
    Set<TopicIdPartition> owned = beat.owned();
    if (beat.epoch() == state.requireKafka().previousEpoch() && owned != null && state.owned().containsAll(owned)) {
      return true;
    }
    throw ErrorCode.FENCED_MEMBER_EPOCH.exception("The heartbeat has epoch " + beat.epoch() + ", but the member has "
        + state.epoch() + ". The member must release all partitions and join again.");
  }

  /** Returns the state with the subscription and the settings that the heartbeat contains. */
  private static MemberState updated(MemberState state, Heartbeat beat) {
    KafkaMember kafka = state.requireKafka();
    SortedSet<String> topics = beat.topics();
    return (topics == null ? state : state.subscribed(new Subscription.Names(topics))).with(new KafkaMember(
        kafka.client(), beat.rebalanceTimeoutMs() < 0 ? kafka.rebalanceTimeoutMs() : beat.rebalanceTimeoutMs(),
        kafka.previousEpoch(), Objects.requireNonNullElse(beat.regex(), kafka.regex()),
        Objects.requireNonNullElse(beat.assignor(), kafka.assignor()), kafka.revoking(), null,
        kafka.assignmentEpochs()));
  }

  private MemberState reconciled(Group group, Heartbeat beat, MemberState state) {
    KafkaMember kafka = state.requireKafka();
    if (!kafka.revoking().isEmpty() && !context.hasReleased(kafka.revoking(), beat.owned())) {
      return state;
    }
    SortedSet<TopicIdPartition> target = group.target(beat.memberId(), state, context.topics());
    SortedSet<TopicIdPartition> revoking = state.assigned();
    revoking.removeAll(target);
    SortedSet<TopicIdPartition> owned = revoking.isEmpty()
        ? members.available(group, beat.memberId(), target)
        : state.assigned();
    return state.owning(owned, state.epoch(), state.metadataIndex()).with(kafka.withRevoking(revoking));
  }

  private Reply reply(Heartbeat beat, Member member, boolean withAssignment, KafkaGroupSettings settings, Now now) {
    member.renewSession(now.monotonicMs());
    MemberState state = member.state();
    int intervalMs = GroupConfigs.heartbeatIntervalMs(context.topics().groupConfigs(beat.group()),
        settings.heartbeatIntervalMs(), context.consumerSessionTimeoutMs(beat.group()));
    if (!state.owned().equals(context.group(beat.group()).target(beat.memberId(), state, context.topics()))) {
      intervalMs = Math.min(intervalMs, RECONCILING_INTERVAL_MS);
    }
    boolean sends = withAssignment || !state.requireKafka().revoking().isEmpty();
    return new Reply((int) state.epoch(), intervalMs, sends ? state.assigned() : null);
  }
}
