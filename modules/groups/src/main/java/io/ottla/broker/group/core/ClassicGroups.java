package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.group.core.ClassicMessages.Join;
import io.ottla.broker.group.core.ClassicMessages.Joined;
import io.ottla.broker.group.core.ClassicMessages.Leaver;
import io.ottla.broker.group.core.ClassicMessages.Protocol;
import io.ottla.broker.group.core.ClassicMessages.Sender;
import io.ottla.broker.group.core.ClassicMessages.Sync;
import io.ottla.broker.group.core.ClassicMessages.Synced;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The operations of Kafka's classic group protocol on a {@link GroupCoordinator}, whose threading and lifecycle rules
 * apply. This class validates each request. {@link ClassicRebalance} executes it in a classic group, and
 * {@link ClassicAdapter} executes it in a consumer group.
 */
public final class ClassicGroups {
  private static final int MAX_PROTOCOLS = 32;

  private final CoordinatorContext context;
  private final KafkaMembers members;
  private final ClassicRebalance rebalance;
  private final ClassicAdapter adapter;
  private final IssuedMemberIds issued = new IssuedMemberIds();

  ClassicGroups(CoordinatorContext context, KafkaMembers members, ClassicRebalance rebalance, ClassicAdapter adapter) {
    this.context = context;
    this.members = members;
    this.rebalance = rebalance;
    this.adapter = adapter;
  }

  /**
   * Adds a member to a group, or lets a member take part in a rebalance. An empty group becomes a classic group.
   *
   * @param owner the settings that identify the authenticated user
   */
  public CoordinatorResult<Progress<Joined>> join(Join join, MemberSettings owner, KafkaGroupSettings settings,
      Now now) {
    return context.execute(() -> {
      validate(join, settings);
      Group group = members.groupOrEmpty(join.group());
      String instanceId = join.client().instanceId();
      boolean hasId = !join.memberId().isEmpty();
      String id = hasId ? join.memberId() : join.newMemberId();
      String replaced = hasId || group.members().containsKey(id) ? null : KafkaMembers.holderOf(group, instanceId);
      boolean isNew = !hasId || (instanceId == null && !group.members().containsKey(id) && issued.take(group.id(), id));
      if (!isNew) {
        KafkaMembers.requireClassic(group, id, instanceId);
      } else if (replaced == null) {
        members.requireCapacity(group, owner);
      }
      requireCommonProtocol(group, join, replaced == null ? id : replaced);
      if (!hasId && instanceId == null && join.confirmsId()) {
        issued.add(group.id(), id);
        return new Progress.Done<>(new Joined(id, Joined.ID_REQUIRED, join.protocolType(), "", "", false, List.of()));
      }
      MemberState joining = state(join, owner);
      return group.isClassic() || group.members().isEmpty()
          ? rebalance.join(group, new ClassicRebalance.Joiner(id, replaced, joining, join), settings, now)
          : new Progress.Done<>(adapter.join(group, id, replaced, joining, now));
    });
  }

  private static void validate(Join join, KafkaGroupSettings settings) {
    CoordinatorContext.requireName(join.group());
    if (join.sessionTimeoutMs() < settings.minSessionMs() || join.sessionTimeoutMs() > settings.maxSessionMs()) {
      throw ErrorCode.INVALID_SESSION_TIMEOUT.exception("session.timeout.ms is " + join.sessionTimeoutMs()
          + ", but must be from " + settings.minSessionMs() + " (group.min.session.timeout.ms) to "
          + settings.maxSessionMs() + " (group.max.session.timeout.ms).");
    }
    if (join.protocolType().isEmpty() || join.protocols().isEmpty() || join.protocols().size() > MAX_PROTOCOLS) {
      throw ErrorCode.INCONSISTENT_GROUP_PROTOCOL
          .exception("A member must specify a protocol type and 1 to " + MAX_PROTOCOLS + " assignors.");
    }
    KafkaMembers.requireShort("group.instance.id", join.client().instanceId());
    KafkaMembers.requireShort("protocol type", join.protocolType());
    join.protocols().forEach(protocol -> KafkaMembers.requireShort("assignor name", protocol.name()));
    // This check precedes the decoding of the subscription, which can take 20 times as much memory as its bytes.
    long bytes = join.protocols().stream().mapToLong(protocol -> protocol.metadata().size()).sum();
    if (bytes > GroupLimits.MAX_RECORD_BYTES) {
      throw ErrorCode.RECORD_TOO_LARGE.exception("The member's subscription takes " + bytes
          + " bytes for all its assignors, and the limit is " + GroupLimits.MAX_RECORD_BYTES
          + ". Subscribe to fewer topics, or configure fewer assignors.");
    }
  }

  /** @param self the id of the member whose protocols the request replaces */
  private static void requireCommonProtocol(Group group, Join join, String self) {
    if (group.members().isEmpty()) {
      return;
    }
    String type = group.isClassic() ? group.requireKafka().protocolType() : ConsumerEmbedding.PROTOCOL_TYPE;
    if (!type.equals(join.protocolType())) {
      throw ErrorCode.INCONSISTENT_GROUP_PROTOCOL.exception("The client has the protocol type '" + join.protocolType()
          + "', but the group's members have '" + type + "'. Use another group.");
    }
    if (ClassicRebalance.vote(group, self, join.protocols()).isEmpty()) {
      throw ErrorCode.INCONSISTENT_GROUP_PROTOCOL.exception("None of the client's assignors "
          + join.protocols().stream().map(Protocol::name).toList()
          + " is supported by all members of the group. Change partition.assignment.strategy.");
    }
  }

  private MemberState state(Join join, MemberSettings owner) {
    SortedSet<String> topics = ConsumerEmbedding
        .readSubscription(join.protocols().getFirst().metadata(), context.topics())
        .filter(_ -> join.protocolType().equals(ConsumerEmbedding.PROTOCOL_TYPE))
        .map(ConsumerEmbedding.Subscribed::topics).orElseGet(TreeSet::new);
    int rebalanceMs = join.rebalanceTimeoutMs() < 0 ? join.sessionTimeoutMs() : join.rebalanceTimeoutMs();
    return MemberState.created(0, owner).subscribed(new Subscription.Names(topics))
        .with(new KafkaMember(join.client(), rebalanceMs, 0, "", "", Collections.emptySortedSet(),
            new KafkaMember.Classic(join.sessionTimeoutMs(), join.protocols(), Opaque.EMPTY, false)));
  }

  /** Returns a member's assignment. In a classic group, the followers wait until the leader has sent it. */
  public CoordinatorResult<Progress<Synced>> sync(Sync sync, Now now) {
    return context.execute(() -> {
      Group group = current(sync.sender(), now);
      return group.isClassic() ? rebalance.sync(group, sync, now) : new Progress.Done<>(adapter.sync(group, sync));
    });
  }

  /** Renews a member's session. The result is REBALANCE_IN_PROGRESS if the member must join again. */
  public CoordinatorResult<Boolean> heartbeat(Sender sender, Now now) {
    return context.execute(() -> {
      Group group = current(sender, now);
      if (group.isClassic()
          ? group.requireKafka().phase() == GroupDescription.Phase.PREPARING
          : adapter.mustRejoin(group, sender.memberId(), now)) {
        throw ClassicRebalance.inProgress();
      }
      return true;
    });
  }

  /** Checks that the sender is a member in the current generation, renews its session and returns its group. */
  private Group current(Sender sender, Now now) {
    Group group = members.groupOrEmpty(sender.group());
    Member member = KafkaMembers.requireClassic(group, sender.memberId(), sender.instanceId());
    if (sender.generation() != group.epochOf(member)) {
      throw illegalGeneration(sender.generation(), group.epochOf(member));
    }
    member.renewSession(now.monotonicMs());
    return group;
  }

  static OttlaException illegalGeneration(int given, int current) {
    return ErrorCode.ILLEGAL_GENERATION.exception(
        "The request has generation " + given + ", but the current one is " + current + ". Join the group again.");
  }

  /** Removes Kafka members of either protocol, and returns the errors for those that cannot be removed. */
  public CoordinatorResult<Map<Leaver, ErrorCode>> leave(String groupId, List<Leaver> leavers, Now now) {
    return context.execute(() -> {
      Group group = members.groupOrEmpty(groupId);
      if (leavers.size() > 2 * context.settings().maxMembers()) {
        throw ErrorCode.INVALID_REQUEST.exception("The request names more members than a group can have.");
      }
      Map<Leaver, ErrorCode> errors = new HashMap<>();
      SortedSet<String> leaving = new TreeSet<>();
      for (Leaver leaver : leavers) {
        String holder = leaver.memberId().isEmpty() ? KafkaMembers.holderOf(group, leaver.instanceId()) : null;
        String id = holder == null ? leaver.memberId() : holder;
        try {
          KafkaMembers.require(group, id, leaver.instanceId());
          leaving.add(id);
        } catch (OttlaException e) {
          errors.put(leaver, e.code());
        }
      }
      if (group.isClassic()) {
        rebalance.remove(group, leaving, now);
      } else {
        members.remove(group, leaving, now);
      }
      return errors;
    });
  }
}
