package io.ottla.broker.group;

import io.ottla.broker.group.Answer.Accepted;
import io.ottla.broker.group.Answer.Refused;
import io.ottla.broker.group.Answer.Result;
import io.ottla.broker.group.GroupStore.AppendFailure;
import io.ottla.broker.group.Topics.Topic;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.id.TopicIdPartition;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the parts of a {@link GroupCoordinator} share: its life, the way in for every change, and the rules that planted
 * bugs break.
 */
class CoordinatorContext {
  private static final int MAX_NAME = 255;

  private final GroupLog log;
  private final GroupSettings settings;
  private final GroupStore store;
  private final long loadTo;
  private final Set<String> changedGroups = new TreeSet<>();
  private @Nullable Topics topics;
  private long metadataIndex = -1;
  private LongPredicate inService = _ -> true;
  private boolean replayed;
  private boolean closed;

  CoordinatorContext(long logEndOffset, GroupLog log, GroupSettings settings) {
    this(logEndOffset, log, settings, GroupMemory.unlimited().open());
  }

  CoordinatorContext(long logEndOffset, GroupLog log, GroupSettings settings, GroupMemory.Account memory) {
    this.log = log;
    this.settings = settings;
    this.store = new GroupStore(logEndOffset, log, settings, memory);
    this.loadTo = logEndOffset;
  }

  GroupStore store() {
    return store;
  }

  GroupSettings settings() {
    return settings;
  }

  /** Groups whose members may have something to take or to give up. */
  Set<String> changedGroups() {
    return changedGroups;
  }

  // ---- rules that planted bugs break

  /** Whether it has all that its predecessors may have acknowledged, and nothing of that can be lost any more. */
  boolean isLoaded() {
    return replayed && log.highWatermark() >= loadTo;
  }

  /** Whether a member may have a partition now: its owner must have given it up. */
  boolean isFree(Group group, String memberId, TopicIdPartition partition) {
    String owner = group.owner(partition);
    return owner == null || owner.equals(memberId);
  }

  /** Whether what a member says about a partition counts. */
  boolean mayCommit(MemberState state, TopicIdPartition partition) {
    return !state.fenced() && state.owned().contains(partition);
  }

  /**
   * The group's place in a partition. The topic's id finds it, so that a topic never gets the offsets of an earlier one
   * of its name.
   */
  @Nullable
  CommittedOffset committed(Group group, TopicIdPartition partition) {
    return group.offsets().get(partition);
  }

  // ---- life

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
    if (before != null && !before.equals(current)) {
      store.groups().values().stream().filter(group -> group.dependsOn(before, current))
          .forEach(group -> changedGroups.add(group.id()));
    }
  }

  void updateBrokers(LongPredicate serving) {
    inService = serving;
  }

  /** Whether a broker can still end the polls that it serves. */
  boolean isInService(long brokerEpoch) {
    return inService.test(brokerEpoch);
  }

  Topics topics() {
    Topics known = topics;
    if (known == null) {
      throw new OttlaException(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "The coordinator does not know the topics yet.");
    }
    return known;
  }

  long metadataIndex() {
    return metadataIndex;
  }

  // ---- calls

  /** Carries out a call, unless this is not the time. */
  <A> Answer<A> answer(Supplier<A> call) {
    if (closed) {
      return new Answer<>(new Refused<>(ErrorCode.NOT_COORDINATOR, "This broker does not coordinate the group."), 0,
          false);
    }
    if (!isServing()) {
      return new Answer<>(new Refused<>(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "The group's coordinator is "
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
      result = new Refused<>(e.code(), e.getMessage());
    }
    return new Answer<>(result, store.endOffset(), store.endOffset() > before);
  }

  /** Writes a change of one group that a client has requested, within the limits. */
  void write(List<? extends GroupEntry> entries) {
    write(entries, null);
  }

  /** @param user the authenticated user that the group's offsets count for if they grow */
  void write(List<? extends GroupEntry> entries, @Nullable String user) {
    guard(() -> store.write(entries, user));
  }

  /** Writes the coordinator's own changes, to which no limit applies. */
  void writeOwn(List<? extends GroupEntry> entries) {
    guard(() -> store.writeOwn(entries));
  }

  /** Closes the coordinator after a failed write, unless it is certain that nothing was appended. */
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

  /** Higher than any epoch of any member before: every change of an epoch appends at least one record. */
  long nextEpoch() {
    return store.endOffset() + 1;
  }

  // ---- what calls name

  Group group(String groupId) {
    Group group = store.group(groupId);
    if (group == null) {
      throw new OttlaException(ErrorCode.GROUP_ID_NOT_FOUND, "Consumer group not found.");
    }
    return group;
  }

  Group groupOf(String groupId, String memberId) {
    Group group = store.group(groupId);
    if (group == null || !group.members().containsKey(memberId)) {
      throw new OttlaException(ErrorCode.UNKNOWN_MEMBER_ID, "Consumer instance not found.");
    }
    return group;
  }

  static void requireName(String name) {
    String stored = new String(name.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    if (name.isEmpty() || name.length() > MAX_NAME || !stored.equals(name)) {
      throw new OttlaException(ErrorCode.INVALID_GROUP_ID,
          "Names of groups and consumers have 1 to " + MAX_NAME + " characters.");
    }
  }

  static Position requireOffset(Position position) {
    if (position.offset() < 0) {
      throw new OttlaException(ErrorCode.INCOMPLETE_REQUEST, "An offset is not negative.");
    }
    return position;
  }

  /** The partition that a name stands for now. */
  TopicIdPartition resolve(TopicPartition partition) {
    Topic topic = topics().topic(partition.topic()).orElseThrow(
        () -> new OttlaException(ErrorCode.UNKNOWN_TOPIC, "Topic '" + partition.topic() + "' not found."));
    if (partition.partition() < 0 || partition.partition() >= topic.partitions()) {
      throw new OttlaException(ErrorCode.UNKNOWN_PARTITION, "Partition " + partition + " not found.");
    }
    return new TopicIdPartition(topic.id(), partition.partition());
  }
}
