package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.RecordReader.MalformedStateException;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.StateMachine;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.group.core.GroupDescription.MemberDescription;
import io.ottla.broker.group.core.GroupDescription.State;
import io.ottla.broker.group.core.GroupDescription.Summary;
import io.ottla.broker.group.core.GroupEntry.Emptied;
import io.ottla.broker.group.core.GroupEntry.OfMember;
import io.ottla.broker.group.core.GroupEntry.OfOffset;
import io.ottla.broker.group.core.GroupStore.AppendFailure;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that coordinates the groups of one partition of the offsets topic. It runs on the partition's
 * leader for one leader epoch. Not thread-safe.
 *
 * <p>The coordinator has three states:
 * <ul>
 * <li>Loading: it replays the log up to the log end offset at the time of the election. It then waits until the high
 * watermark has reached that offset and the broker knows the topics in those records. All requests are rejected.
 * <li>Serving: it validates each request against its state, appends and applies the resulting records, and returns an
 * {@link CoordinatorResult} with the offset that the response must wait for.
 * <li>Closed: after {@link #close}, or after an append with an unknown outcome. All requests are rejected.
 * </ul>
 *
 * <p>Each partition has at most one owner in a group. A partition moves to another member only after its owner has
 * released it. The owner does so with its next poll, which confirms that it has processed the previous records, or when
 * it unsubscribes, leaves the group, or its session expires. Kafka clients release partitions as {@link ClassicGroups}
 * and {@link ConsumerHeartbeats} describe.
 */
public final class GroupCoordinator implements StateMachine {
  private final CoordinatorContext context;
  private final Ownership ownership;
  private final MemberSessions sessions;
  private final GroupOffsets offsets;
  private final GroupMembers members;
  private final MemberPolls polls;
  private final NewPartitions newPartitions;
  private final OffsetExpiration expiration;
  private final KafkaMembers kafkaMembers;
  private final ClassicRebalance rebalance;
  private final ClassicGroups classic;
  private final ConsumerHeartbeats heartbeats;
  private final KafkaOffsets kafkaOffsets;
  private final TransactionalOffsets transactions;
  private final ShareGroups shareGroups;
  private long nextExpiryMs = Long.MAX_VALUE;

  /**
   * Creates a coordinator in the loading state.
   *
   * @param logEndOffset the partition's log end offset, after which earlier coordinators can no longer append
   * @param memory the account that is charged with the state of the groups
   */
  public GroupCoordinator(long logEndOffset, StateLog log, GroupSettings settings, GroupMemory.Account memory) {
    this(new CoordinatorContext(logEndOffset, log, settings, memory));
  }

  GroupCoordinator(CoordinatorContext context) {
    this.context = context;
    this.ownership = new Ownership(context);
    this.sessions = new MemberSessions(context, ownership);
    this.newPartitions = new NewPartitions(context);
    this.transactions = new TransactionalOffsets(context);
    this.offsets = new GroupOffsets(context, ownership, sessions, newPartitions, transactions);
    this.kafkaMembers = new KafkaMembers(context);
    ClassicAdapter adapter = new ClassicAdapter(context, kafkaMembers);
    this.rebalance = new ClassicRebalance(context, kafkaMembers);
    this.classic = new ClassicGroups(context, kafkaMembers, rebalance, adapter);
    this.heartbeats = new ConsumerHeartbeats(context, kafkaMembers, adapter);
    this.kafkaOffsets = new KafkaOffsets(context, kafkaMembers, rebalance, newPartitions, transactions);
    this.members = new GroupMembers(context, ownership, offsets, newPartitions, adapter);
    this.polls = new MemberPolls(context, ownership, offsets, newPartitions, sessions);
    this.shareGroups = new ShareGroups(context);
    this.expiration = new OffsetExpiration();
  }

  /** Throws INVALID_GROUP_ID unless a group or a consumer can have this name. */
  public static void requireName(String name) {
    CoordinatorContext.requireName(name);
  }

  public GroupMembers members() {
    return members;
  }

  public MemberPolls polls() {
    return polls;
  }

  public GroupOffsets offsets() {
    return offsets;
  }

  public ClassicGroups classic() {
    return classic;
  }

  public ConsumerHeartbeats heartbeats() {
    return heartbeats;
  }

  public KafkaOffsets kafkaOffsets() {
    return kafkaOffsets;
  }

  public TransactionalOffsets transactions() {
    return transactions;
  }

  public ShareGroups shareGroups() {
    return shareGroups;
  }

  // ---- lifecycle

  /**
   * Applies the next record during loading. All records below the log end offset at the election must be replayed,
   * including those above the high watermark.
   *
   * @throws MalformedStateException if the record's key cannot be parsed; the coordinator then cannot open
   */
  public void replay(StateRecord record) {
    context.store().apply(record);
  }

  /** Returns the groups with a stored record that cannot be parsed. They reject all requests except deletion. */
  public Set<String> unreadableGroups() {
    return Set.copyOf(context.store().unreadable().keySet());
  }

  /** Marks the replay of the log as complete. */
  public void open() {
    context.open();
  }

  /**
   * Updates the coordinator's view of the topics. Must be called for every metadata image.
   *
   * @param topics must equal the previous value unless a topic was created, deleted or given more partitions
   */
  public void updateTopics(Topics topics, long metadataIndex) {
    context.updateTopics(topics, metadataIndex);
    if (isServing()) {
      shareGroups.markLoaded();
      newPartitions.noticeChanges();
    }
  }

  /**
   * Updates the coordinator's view of the brokers. Must be called when brokers may have joined or left.
   *
   * @param inService tests whether the broker with a given epoch is in service; polls on other brokers count as ended
   */
  public void updateBrokers(LongPredicate inService) {
    context.updateBrokers(inService);
  }

  /** Returns whether the coordinator has finished loading and is not closed. */
  public boolean isServing() {
    return context.isServing();
  }

  @Override
  public void close() {
    context.close();
  }

  /** Returns whether the coordinator is closed. If the broker is still the leader, it must load a new coordinator. */
  @Override
  public boolean isClosed() {
    return context.isClosed();
  }

  /** Returns true, so that a bug fails only its own request. A write that fails halfway closes the coordinator. */
  @Override
  public boolean survivesFailures() {
    return true;
  }

  /**
   * Returns and clears the set of groups in which partitions have become free or must be released. For these groups,
   * the caller must call {@link MemberPolls#resumePoll} for each waiting poll, and repeat each request that waits for a
   * complete {@link Assignment} or has returned {@link Progress.Waiting}.
   */
  public Set<String> takeChangedGroups() {
    Set<String> taken = Set.copyOf(context.changedGroups());
    context.changedGroups().clear();
    return taken;
  }

  /**
   * Returns and clears the set of groups in which a pending offset has been removed while a request was waiting for
   * one. The caller must resume the same requests as for {@link #takeChangedGroups}, and may repeat those that failed
   * with CONCURRENT_TRANSACTIONS or UNSTABLE_OFFSET_COMMIT.
   */
  public Set<String> takeSettledGroups() {
    Set<String> taken = Set.copyOf(context.settledGroups());
    context.settledGroups().clear();
    return taken;
  }

  /**
   * Fences or removes members that have timed out, and removes expired offsets. Must be called about once a second,
   * and at {@link #nextExpiryMs}. Throws the same exceptions as {@link StateLog#append}.
   *
   * @return the unexpected exceptions by group id; a failure in one group does not affect the others
   */
  public Map<String, RuntimeException> tick(Now now) {
    context.store().connections().start(now);
    Map<String, RuntimeException> failures = new TreeMap<>();
    nextExpiryMs = Long.MAX_VALUE;
    if (!isServing()) {
      return failures;
    }
    shareGroups.expire(now);
    for (Group group : readableGroups().filter(group -> newPartitions.isDue(group) || !group.members().isEmpty())
        .toList()) {
      try {
        expireMembers(group, now);
        for (Member member : group.members().values()) {
          nextExpiryMs = Math.min(nextExpiryMs, now.monotonicMs() + sessions.remainingMs(group, member, now) + 1);
        }
        if (newPartitions.isDue(group)) {
          newPartitions.tryRecord(group, now);
        }
      } catch (AppendFailure e) {
        throw e; // a log failure affects all groups
      } catch (RuntimeException e) {
        failures.put(group.id(), e);
        if (isClosed()) {
          return failures;
        }
      }
    }
    context.writeOwn(
        expiration.due(() -> readableGroups().iterator(), context.topics(), context.settings().offsetsRetentionMs(),
            now));
    return failures;
  }

  /**
   * Returns the monotonic time at which the first member times out unless it sends a request, as of the last tick, or
   * {@link Long#MAX_VALUE}.
   */
  public long nextExpiryMs() {
    return nextExpiryMs;
  }

  private Stream<Group> readableGroups() {
    GroupStore store = context.store();
    return store.groups().values().stream().filter(group -> !store.unreadable().containsKey(group.id()));
  }

  private void expireMembers(Group group, Now now) {
    if (group.isClassic()) {
      rebalance.expire(group, now);
      return;
    }
    kafkaMembers.expire(group, now);
    List<Runnable> ends = new ArrayList<>();
    group.members().forEach((id, member) -> {
      if (member.state().kafka() != null) {
        return;
      }
      long silentMs = member.silentMs(now.monotonicMs());
      if (silentMs > sessions.removalTimeoutMs(member)) {
        ends.add(() -> ownership.expire(group, id, null, now));
      } else if (silentMs > sessions.timeoutMs(member) && member.state().isActive()) {
        ends.add(() -> sessions.fence(group, id, now));
      }
    });
    ends.forEach(Runnable::run);
  }

  // ---- groups

  /**
   * Returns all groups of this coordinator, sorted by name. {@link RegexLimits} bounds the work for only one group, so
   * a group whose regular expressions are not evaluated yet is listed as reconciling until its next heartbeat.
   */
  public CoordinatorResult<List<GroupDescription.Summary>> groups(Now now) {
    return context.execute(() -> Stream
        .concat(readableGroups().map(group -> summary(group, group.awaitsRegexes(context.topics()))),
            context.store().unreadable().keySet().stream().map(id -> new Summary(id, State.EMPTY, true)))
        .sorted(Comparator.comparing(Summary::group)).toList());
  }

  private Summary summary(Group group, boolean isPending) {
    State state;
    try {
      state = isPending ? State.RECONCILING : state(group);
    } catch (RuntimeException e) {
      state = State.RECONCILING; // requests for this group report the failure
    }
    return new Summary(group.id(), state,
        group.members().values().stream().noneMatch(member -> member.state().subscription().isShared()),
        protocol(group));
  }

  private static GroupDescription.@Nullable Protocol protocol(Group group) {
    KafkaGroupState kafka = group.kafka();
    if (kafka == null) {
      return null;
    }
    List<MemberState> states = group.members().values().stream().map(Member::state).toList();
    return kafka.classic()
        ? new GroupDescription.Protocol(kafka.phase(), kafka.protocolType(),
            states.isEmpty() ? "" : kafka.protocolName(), false)
        : new GroupDescription.Protocol(null, kafka.protocolType(), TargetAssignment.assignor(states.stream()),
            states.stream().anyMatch(MemberState::isClassic));
  }

  public CoordinatorResult<KafkaGroupDescription> describeForKafka(String groupId) {
    return context.execute(() -> {
      Group group = context.group(groupId);
      return KafkaGroupDescription.of(group, summary(group, false), context.topics());
    });
  }

  public CoordinatorResult<GroupDescription> describe(String groupId, Now now) {
    return context.execute(() -> describe(context.group(groupId), now));
  }

  private GroupDescription describe(Group group, Now now) {
    List<MemberDescription> described = new ArrayList<>();
    Set<TopicIdPartition> listed = new HashSet<>();
    group.members().forEach((id, member) -> described.add(members.describe(id, member,
        group.isClassic() ? group.assignedByLeader(member, context.topics(), listed) : member.state().owned(), now)));
    return new GroupDescription(group.id(), state(group), described, protocol(group));
  }

  private State state(Group group) {
    if (!group.isActive()) {
      return State.EMPTY;
    }
    if (group.isClassic()) {
      return group.requireKafka().phase() == GroupDescription.Phase.STABLE ? State.STABLE : State.RECONCILING;
    }
    boolean stable = group.members().entrySet().stream().filter(member -> member.getValue().state().isActive())
        .allMatch(member -> ownership.isAtTarget(group, member.getKey(), member.getValue().state()));
    return stable ? State.STABLE : State.RECONCILING;
  }

  /** Deletes a group and its offsets. Fails if an unfenced member has a subscription or a manual assignment. */
  public CoordinatorResult<Boolean> deleteGroup(String groupId) {
    return context.execute(() -> delete(groupId));
  }

  /**
   * Like {@link #deleteGroup}, but first removes the members that have timed out since the last {@link #tick}. Kafka
   * has a timer for each session, so its clients can delete a group as soon as the last session has ended.
   */
  public CoordinatorResult<Boolean> expireMembersAndDeleteGroup(String groupId, Now now) {
    return context.execute(() -> {
      Group group = context.store().groups().get(groupId);
      if (group != null && !group.members().isEmpty() && !context.store().unreadable().containsKey(groupId)) {
        expireMembers(group, now);
      }
      return delete(groupId);
    });
  }

  private boolean delete(String groupId) {
    List<GroupEntry> entries = new ArrayList<>(context.store().unreadable().getOrDefault(groupId, Set.of()));
    boolean readable = entries.isEmpty();
    Group group = readable
        ? context.group(groupId)
        : context.store().groups().getOrDefault(groupId, new Group(groupId));
    group.members().forEach((id, member) -> {
      if (readable && !member.state().fenced() && !(member.state().subscription() instanceof Subscription.None)) {
        throw new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE,
            "Cannot delete group '" + groupId + "': it has active consumers. Stop them first.");
      }
      entries.add(new OfMember(groupId, id, null));
    });
    group.offsets().keySet().forEach(partition -> entries.add(new OfOffset(groupId, partition, null)));
    entries.addAll(group.pending().removals(_ -> true));
    if (group.kafka() != null) {
      entries.add(new GroupEntry.OfKafkaGroup(groupId, null));
    }
    entries.add(new Emptied(groupId, null));
    context.write(entries);
    return true;
  }
}
