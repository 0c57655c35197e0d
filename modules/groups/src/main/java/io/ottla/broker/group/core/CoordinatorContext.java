package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.CoordinatorResult.Accepted;
import io.ottla.broker.coordinator.core.CoordinatorResult.Rejected;
import io.ottla.broker.coordinator.core.CoordinatorResult.Result;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.group.core.GroupStore.AppendFailure;
import io.ottla.broker.group.core.Topics.Topic;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.settings.GroupConfigs;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state that the components of a {@link GroupCoordinator} share: the lifecycle, the single write path for all
 * changes, and the safety rules that mutation tests override.
 */
class CoordinatorContext {
  private static final int MAX_NAME = GroupConfigs.MAX_ID_LENGTH;

  private final StateLog log;
  private GroupSettings settings;
  private final GroupStore store;
  private final GroupMemory.Account memory;
  private final Map<String, ShareGroup> shareGroups = new TreeMap<>();
  private final long loadTo;
  private final Set<String> changedGroups = new TreeSet<>();
  private final Set<String> settledGroups = new TreeSet<>();
  private @Nullable Topics topics;
  private long metadataIndex = -1;
  private LongPredicate inService = _ -> true;
  private boolean replayed;
  private boolean closed;

  CoordinatorContext(long logEndOffset, StateLog log, GroupSettings settings) {
    this(logEndOffset, log, settings, GroupMemory.unlimited().open());
  }

  CoordinatorContext(long logEndOffset, StateLog log, GroupSettings settings, GroupMemory.Account memory) {
    this.log = log;
    this.settings = settings;
    this.store = new GroupStore(logEndOffset, log, settings, memory);
    this.memory = memory;
    this.loadTo = logEndOffset;
  }

  GroupStore store() {
    return store;
  }

  GroupSettings settings() {
    return settings;
  }

  GroupMemory.Account memory() {
    return memory;
  }

  Map<String, ShareGroup> shareGroups() {
    return shareGroups;
  }

  /** Returns the groups whose members may have partitions to acquire or release. */
  Set<String> changedGroups() {
    return changedGroups;
  }

  /** Returns the groups that have lost a pending offset while a request was waiting for one. */
  Set<String> settledGroups() {
    return settledGroups;
  }

  // ---- safety rules that mutation tests override

  /** Returns whether all records that earlier coordinators may have acknowledged are replayed and committed. */
  boolean isLoaded() {
    return replayed && log.highWatermark() >= loadTo;
  }

  /** Returns whether the member may own the partition now, which requires that no other member owns it. */
  boolean isFree(Group group, String memberId, TopicIdPartition partition) {
    String owner = group.owner(partition);
    return owner == null ? !awaitsRejoins(group, memberId) : owner.equals(memberId);
  }

  /** Returns whether a member may commit an offset for the partition: it must own the partition and not be fenced. */
  boolean mayCommit(MemberState state, TopicIdPartition partition) {
    return !state.fenced() && state.owned().contains(partition);
  }

  /** Returns whether an offset that an HTTP consumer commits under this name may come from a deleted topic. */
  boolean mayBeOfPredecessor(AssignedTopics history, String name, UUID topicId) {
    return history.hasPredecessor(name, topicId);
  }

  /**
   * Returns whether the position that a Kafka client commits may come from a deleted topic with the same name.
   *
   * @param member null if the commit names no member
   */
  boolean isStale(Group group, @Nullable MemberState member, Topic topic, int partition, Position position) {
    return StalePositions.hasEpoch(position) ? position.leaderEpoch() < topic.origin().firstLeaderEpoch()
        : member != null && StalePositions.mayConsumePredecessor(group, member, topic, partition);
  }

  /**
   * Returns the group's offset in a partition. The lookup is by topic id, so a re-created topic never inherits the
   * offsets of an earlier topic with the same name. A negative offset counts as none.
   */
  @Nullable
  CommittedOffset committed(Group group, TopicIdPartition partition) {
    CommittedOffset stored = group.offsets().get(partition);
    return stored != null && stored.isPosition() ? stored : null;
  }

  /** Returns whether a Kafka member's offset request is from its current generation or epoch. */
  boolean isCurrentEpoch(int given, int current) {
    return given >= 0 && given == current;
  }

  /** Returns whether a Kafka member has owned the partition without interruption since an earlier epoch. */
  boolean hasOwnedSince(MemberState state, TopicIdPartition partition, int epoch) {
    return state.owned().contains(partition) && state.assignmentEpoch(partition) <= epoch;
  }

  /** Returns whether every member of a classic group has joined, and has thus stopped or reported its consumption. */
  boolean haveAllJoined(Group group, Set<String> joined) {
    return joined.size() == group.members().size();
  }

  /** Returns whether a heartbeat confirms that the member has released the partitions that are being revoked. */
  boolean hasReleased(Set<TopicIdPartition> revoking, @Nullable Set<TopicIdPartition> reported) {
    return reported != null && Collections.disjoint(revoking, reported);
  }

  /**
   * Returns whether another member has not joined since the group was converted. Until it has, that member may be
   * consuming any partition that has no recorded owner.
   */
  boolean awaitsRejoins(Group group, String memberId) {
    MemberState member = group.memberState(memberId);
    return group.pendingRejoins() > (member != null && member.mustRejoin() ? 1 : 0);
  }

  // ---- lifecycle

  boolean isServing() {
    return !closed && topics != null && isLoaded() && metadataIndex >= store.metadataIndex();
  }

  void open() {
    replayed = true;
  }

  boolean isClosed() {
    return closed;
  }

  void close() {
    closed = true;
  }

  void updateTopics(Topics current, long index) {
    if (index < metadataIndex) {
      return;
    }
    metadataIndex = index;
    Topics before = topics;
    topics = current;
    if (!current.equals(before)) {
      settings = settings.with(current.clusterConfigs());
    }
    if (before != null && !before.equals(current)) {
      store.groups().values().stream().filter(group -> group.dependsOn(before, current))
          .forEach(group -> changedGroups.add(group.id()));
    }
  }

  /** Returns the session timeout of a group's members that use the consumer protocol (KIP-848). */
  long consumerSessionTimeoutMs(String group) {
    return GroupConfigs.sessionTimeoutMs(topics().groupConfigs(group), settings().sessionTimeoutMs());
  }

  void updateBrokers(LongPredicate serving) {
    inService = serving;
  }

  /** Returns whether the broker with this epoch still serves clients, and can therefore complete its polls. */
  boolean isInService(long brokerEpoch) {
    return inService.test(brokerEpoch);
  }

  Topics topics() {
    Topics known = topics;
    if (known == null) {
      throw new OttlaException(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "The coordinator has not received the topic "
          + "metadata yet.");
    }
    return known;
  }

  long metadataIndex() {
    return metadataIndex;
  }

  // ---- requests

  /** Executes an operation and wraps its result, or rejects it if the coordinator is closed or still loading. */
  <A> CoordinatorResult<A> execute(Supplier<A> call) {
    if (closed) {
      return new CoordinatorResult<>(new Rejected<>(ErrorCode.NOT_COORDINATOR, "This broker does not coordinate the "
          + "group."), 0,
          false);
    }
    if (!isServing()) {
      return new CoordinatorResult<>(new Rejected<>(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "The group's coordinator "
          + "is "
          + "loading."), 0,
          false);
    }
    long before = store.endOffset();
    Result<A> result;
    try {
      result = new Accepted<>(call.get());
    } catch (AppendFailure e) {
      throw e;
    } catch (OttlaException e) {
      result = new Rejected<>(e.code(), e.getMessage());
    }
    return new CoordinatorResult<>(result, store.endOffset(), store.endOffset() > before);
  }

  /** Writes a change to one group that a client has requested, subject to {@link GroupLimits}. */
  void write(List<? extends GroupEntry> entries) {
    write(entries, null);
  }

  /**
   * @param user the authenticated user that is charged for the group's offsets if they grow
   */
  void write(List<? extends GroupEntry> entries, @Nullable String user) {
    String group = entries.isEmpty() ? null : entries.getFirst().group();
    if (group != null && !store.groups().containsKey(group) && !store.unreadable().containsKey(group)) {
      requireUnusedName(group);
    }
    Group known = group == null ? null : store.groups().get(group);
    if (known != null) {
      MemberFilters.requireSame(known, entries);
    }
    markSettled(entries);
    List<? extends GroupEntry> all =
        known != null && known.hasAbandonedOffsets() ? AbandonedOffsets.withReclaimed(known, entries, topics())
            : entries;
    guard(() -> store.write(all, user));
  }

  private void requireUnusedName(String group) {
    ShareGroup share = shareGroups.get(group);
    boolean isQueue = topics().isQueue(group);
    if (isQueue || (share != null && share.isInUse())) {
      throw ErrorCode.QUEUE_NAME_IN_USE.exception("The name " + group + " belongs to "
          + (isQueue ? "a queue or a subscription" : "a share group") + ". Use another name for the consumer group.");
    }
  }

  /** Writes changes that no client has requested, such as fencing a member. {@link GroupLimits} does not apply. */
  void writeOwn(List<? extends GroupEntry> entries) {
    markSettled(entries);
    guard(() -> store.writeOwn(entries));
  }

  private void markSettled(List<? extends GroupEntry> entries) {
    for (GroupEntry entry : entries) {
      if (entry instanceof GroupEntry.OfPending staged && staged.pending() == null) {
        Group group = store.groups().get(entry.group());
        if (group != null && group.pending().takeAwaited()) {
          settledGroups.add(group.id());
        }
      }
    }
  }

  /** Runs a write. If it fails, closes the coordinator, unless nothing was appended and this broker still leads. */
  private void guard(Runnable write) {
    boolean certain = false;
    try {
      write.run();
      certain = true;
    } catch (OttlaException e) {
      certain = e.code().outcome() == Outcome.REFUSED && e.code() != ErrorCode.NOT_LEADER;
      throw e;
    } finally {
      closed |= !certain;
    }
  }

  /** Returns an epoch higher than all earlier member epochs. This holds because every epoch change appends a record. */
  long nextEpoch() {
    return store.endOffset() + 1;
  }

  // ---- lookup and validation of request arguments

  Group group(String groupId) {
    Group group = store.group(groupId);
    if (group == null) {
      throw new OttlaException(ErrorCode.GROUP_ID_NOT_FOUND, "Consumer group not found.");
    }
    return group;
  }

  /** Returns the group of an HTTP consumer. A Kafka client's member is not found, so no request can act in its name. */
  Group groupOf(String groupId, String memberId) {
    Group group = store.group(groupId);
    MemberState member = group == null ? null : group.memberState(memberId);
    if (group == null || member == null || member.kafka() != null) {
      throw new OttlaException(ErrorCode.UNKNOWN_MEMBER_ID, "Consumer instance not found.");
    }
    return group;
  }

  static void requireName(String name) {
    String stored = new String(name.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    if (name.isEmpty() || name.length() > MAX_NAME || !stored.equals(name)) {
      throw new OttlaException(ErrorCode.INVALID_GROUP_ID,
          "A group or consumer name must have 1 to " + MAX_NAME + " characters.");
    }
  }

  static Position requireOffset(Position position) {
    if (position.offset() < 0) {
      throw new OttlaException(ErrorCode.INCOMPLETE_REQUEST,
          "An offset must not be negative, but is " + position.offset() + ".");
    }
    return position;
  }

  /** Resolves the topic name to its current id. Throws if the topic or the partition does not exist. */
  TopicIdPartition resolve(TopicPartition partition) {
    Topic topic = topics().topic(partition.topic()).orElseThrow(
        () -> new OttlaException(ErrorCode.UNKNOWN_TOPIC, "Topic '" + partition.topic() + "' not found."));
    if (partition.partition() < 0 || partition.partition() >= topic.partitions()) {
      throw new OttlaException(ErrorCode.UNKNOWN_PARTITION, "Partition " + partition + " not found.");
    }
    return new TopicIdPartition(topic.id(), partition.partition());
  }

  /** Returns the partitions with their topic names, sorted, and without the partitions of deleted topics. */
  List<TopicPartition> named(Collection<TopicIdPartition> partitions) {
    return partitions.stream().flatMap(partition -> topics().topic(partition.topicId()).stream()
        .map(topic -> new TopicPartition(topic.name(), partition.partition()))).sorted().toList();
  }
}
