package io.ottla.broker.group;

import io.ottla.broker.group.GroupDescription.MemberDescription;
import io.ottla.broker.group.GroupDescription.State;
import io.ottla.broker.group.GroupDescription.Summary;
import io.ottla.broker.group.GroupEntry.Emptied;
import io.ottla.broker.group.GroupEntry.OfMember;
import io.ottla.broker.group.GroupEntry.OfOffset;
import io.ottla.broker.group.GroupStore.AppendFailure;
import io.ottla.broker.group.RecordReader.MalformedGroupRecordException;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.Murmur2;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Coordinates the groups that hash to one partition of the offsets topic, at its leader, for one leader epoch. Not
 * thread-safe.
 *
 * <pre>
 *  loading  replays the log up to the log end found at the election, and waits until the high watermark has reached
 *           that offset and the broker knows the topics in those records; refuses every call
 *  serving  decides a call on its state, appends and applies the records, and returns in the {@link Answer} what the
 *           response has to wait for
 *  closed   by {@link #close}, or by an append that may or may not have happened; refuses every call
 * </pre>
 *
 * <p>Members of a group share partitions so that each has one owner. A partition goes to another member only when its
 * owner has given it up: by its next poll, which says that it has worked through what it got, by ending its
 * subscription or itself, or by a session of silence.
 */
public final class GroupCoordinator {
  private final CoordinatorContext context;
  private final Ownership ownership;
  private final MemberSessions sessions;
  private final GroupOffsets offsets;
  private final GroupMembers members;
  private final MemberPolls polls;
  private final NewPartitions newPartitions;
  private final OffsetExpiration expiration;

  /**
   * Begins to load.
   *
   * @param logEndOffset the partition's log end: its predecessors append nothing more
   * @param memory is charged with the state of the groups
   */
  public GroupCoordinator(long logEndOffset, GroupLog log, GroupSettings settings, GroupMemory.Account memory) {
    this(new CoordinatorContext(logEndOffset, log, settings, memory));
  }

  GroupCoordinator(CoordinatorContext context) {
    this.context = context;
    this.ownership = new Ownership(context);
    this.sessions = new MemberSessions(context, ownership);
    this.newPartitions = new NewPartitions(context);
    this.offsets = new GroupOffsets(context, ownership, sessions, newPartitions);
    this.members = new GroupMembers(context, ownership, offsets, newPartitions);
    this.polls = new MemberPolls(context, ownership, offsets, newPartitions, sessions);
    this.expiration = new OffsetExpiration(context.settings().offsetsRetentionMs());
  }

  /** The partition of the offsets topic that has a group's records, and whose leader coordinates it. */
  public static int partitionOf(String group, int partitions) {
    return Murmur2.partition(group.getBytes(StandardCharsets.UTF_8), partitions);
  }

  /** Members come, subscribe and go. */
  public GroupMembers members() {
    return members;
  }

  /** Members read. */
  public MemberPolls polls() {
    return polls;
  }

  /** Commits, and what is committed. */
  public GroupOffsets offsets() {
    return offsets;
  }

  // ---- life

  /**
   * Takes the next record below the log end at the election, also above the high watermark.
   *
   * @throws MalformedGroupRecordException if its key cannot be read; then the coordinator cannot open
   */
  public void replay(GroupRecord record) {
    context.store().apply(record);
  }

  /** Returns the groups that reject all calls but their deletion, because a stored record cannot be read. */
  public Set<String> unreadableGroups() {
    return Set.copyOf(context.store().unreadable().keySet());
  }

  /** All those records have been replayed. */
  public void open() {
    context.open();
  }

  /**
   * To be called with every metadata image.
   *
   * @param topics equal to those before, unless a topic has come, gone or grown
   */
  public void updateTopics(Topics topics, long metadataIndex) {
    context.updateTopics(topics, metadataIndex);
    if (isServing()) {
      newPartitions.noticeChanges();
    }
  }

  /**
   * To be called when brokers may have come or gone.
   *
   * @param inService whether the broker of an epoch is there; polls of others are over
   */
  public void updateBrokers(LongPredicate inService) {
    context.updateBrokers(inService);
  }

  /** Whether calls are answered. */
  public boolean isServing() {
    return context.isServing();
  }

  /** The leadership is over. */
  public void close() {
    context.close();
  }

  /** Whether it is of no more use. If the leadership goes on, another has to load. */
  public boolean isClosed() {
    return context.isClosed();
  }

  /**
   * Groups in which partitions have come free or are to be given up since the last call. Their waiting polls are to
   * call {@link MemberPolls#resumePoll}, and those who wait for a complete {@link Assignment} ask for it again.
   */
  public Set<String> takeChangedGroups() {
    Set<String> taken = Set.copyOf(context.changedGroups());
    context.changedGroups().clear();
    return taken;
  }

  /**
   * Fences and removes silent members, and removes expired offsets. To be called about once a second. Throws as
   * {@link GroupLog#append}.
   *
   * @return the unexpected failure of each group that had one; the other groups are not affected
   */
  public Map<String, RuntimeException> tick(Now now) {
    Map<String, RuntimeException> failures = new TreeMap<>();
    if (!isServing()) {
      return failures;
    }
    for (Group group : readableGroups().filter(group -> newPartitions.isDue(group) || !group.members().isEmpty())
        .toList()) {
      try {
        expireMembers(group, now);
        if (newPartitions.isDue(group)) {
          newPartitions.tryRecord(group, now);
        }
      } catch (AppendFailure e) {
        throw e; // the log fails for all groups alike
      } catch (RuntimeException e) {
        failures.put(group.id(), e);
        if (isClosed()) {
          return failures;
        }
      }
    }
    context.writeOwn(expiration.due(() -> readableGroups().iterator(), context.topics(), now));
    return failures;
  }

  private Stream<Group> readableGroups() {
    GroupStore store = context.store();
    return store.groups().values().stream().filter(group -> !store.unreadable().containsKey(group.id()));
  }

  private void expireMembers(Group group, Now now) {
    List<Runnable> ends = new ArrayList<>();
    group.members().forEach((id, member) -> {
      long silentMs = member.silentMs(now.monotonicMs());
      if (silentMs > context.settings().memberTimeoutMs()) {
        ends.add(() -> ownership.expire(group, id, null, now));
      } else if (silentMs > sessions.timeoutMs(member) && member.state().isActive()) {
        ends.add(() -> sessions.fence(group, id, now));
      }
    });
    ends.forEach(Runnable::run);
  }

  // ---- groups

  /** All groups here, by name. */
  public Answer<List<GroupDescription.Summary>> groups(Now now) {
    return context.answer(() -> Stream
        .concat(readableGroups().map(this::summary),
            context.store().unreadable().keySet().stream().map(id -> new Summary(id, State.EMPTY, true)))
        .sorted(Comparator.comparing(Summary::group)).toList());
  }

  private Summary summary(Group group) {
    State state;
    try {
      state = state(group);
    } catch (RuntimeException e) {
      state = State.RECONCILING; // the group's own calls report the failure
    }
    return new Summary(group.id(), state,
        group.members().values().stream().noneMatch(member -> member.state().subscription().isShared()));
  }

  /** A group with its members. */
  public Answer<GroupDescription> describe(String groupId, Now now) {
    return context.answer(() -> describe(context.group(groupId), now));
  }

  private GroupDescription describe(Group group, Now now) {
    List<MemberDescription> described = new ArrayList<>();
    group.members().forEach((id, member) -> described.add(members.describe(id, member, now)));
    return new GroupDescription(group.id(), state(group), described);
  }

  private State state(Group group) {
    if (!group.isActive()) {
      return State.EMPTY;
    }
    boolean stable = group.members().entrySet().stream().filter(member -> member.getValue().state().isActive())
        .allMatch(member -> ownership.hasAll(group, member.getKey(), member.getValue().state()));
    return stable ? State.STABLE : State.RECONCILING;
  }

  /** Deletes a group with its offsets, if no member reads. */
  public Answer<Boolean> deleteGroup(String groupId) {
    return context.answer(() -> {
      List<GroupEntry> entries = new ArrayList<>(context.store().unreadable().getOrDefault(groupId, Set.of()));
      boolean readable = entries.isEmpty();
      Group group = readable
          ? context.group(groupId)
          : context.store().groups().getOrDefault(groupId, new Group(groupId));
      group.members().forEach((id, member) -> {
        if (readable && !member.state().fenced() && !(member.state().subscription() instanceof Subscription.None)) {
          throw new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE, "The group has members that read.");
        }
        entries.add(new OfMember(groupId, id, null));
      });
      group.offsets().keySet().forEach(partition -> entries.add(new OfOffset(groupId, partition, null)));
      entries.add(new Emptied(groupId, null));
      context.write(entries);
      return true;
    });
  }
}
