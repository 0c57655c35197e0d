package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.ConnectionFence;
import io.ottla.broker.coordinator.core.RecordReader.MalformedStateException;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.group.core.GroupEntry.OfMember;
import io.ottla.broker.group.core.GroupMemory.Kind;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory state of all groups of a coordinator, materialized from the records of its partition. New records and
 * replayed records are applied by the same code.
 */
final class GroupStore {
  private final StateLog log;
  private final GroupMemory.Account memory;
  private final ConnectionFence connections;
  private final GroupLimits limits;
  private final SortedMap<String, Group> groups = new TreeMap<>();
  /** For each group, the tombstones of the keys whose latest value cannot be read. */
  private final SortedMap<String, Set<GroupEntry>> unreadable = new TreeMap<>();
  private long endOffset;
  private long metadataIndex;

  /**
   * A failure of the log. Any other {@link OttlaException} in this package is a decision based on the groups' state, so
   * its response must wait until that state is committed.
   */
  static final class AppendFailure extends OttlaException {
    private static final long serialVersionUID = 1L;

    private AppendFailure(OttlaException cause) {
      super(cause.code(), cause.getMessage());
    }
  }

  GroupStore(long logEndOffset, StateLog log, GroupSettings settings, GroupMemory.Account memory) {
    this.endOffset = logEndOffset;
    this.log = log;
    this.memory = memory;
    this.limits = new GroupLimits(settings, memory);
    this.connections = new ConnectionFence(bytes -> memory.add(Kind.CONSUMERS, null, bytes));
  }

  /** Returns the connections on which transactional producers stage their offsets. */
  ConnectionFence connections() {
    return connections;
  }

  /** Returns the end offset of the records that the state reflects. */
  long endOffset() {
    return endOffset;
  }

  /** Returns the highest metadata log index that any record depends on; older images may lack the records' topics. */
  long metadataIndex() {
    return metadataIndex;
  }

  SortedMap<String, Group> groups() {
    return groups;
  }

  /** Returns the groups that have a record which cannot be read, each with the tombstones that remove those records. */
  SortedMap<String, Set<GroupEntry>> unreadable() {
    return unreadable;
  }

  /** @throws OttlaException if a record of the group cannot be read, because its consumers could then skip records */
  @Nullable
  Group group(String id) {
    if (unreadable.containsKey(id)) {
      throw new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE, "The coordinator cannot read the stored state of group '"
          + id + "'. If a newer version wrote it, upgrade the brokers; otherwise delete the group.");
    }
    return groups.get(id);
  }

  /**
   * Applies a record. A value that cannot be read blocks its own group until a later record replaces it.
   *
   * @throws MalformedStateException if the key cannot be read, so that the group is unknown
   */
  void apply(StateRecord record) {
    GroupEntry entry;
    try {
      entry = GroupRecordFormat.read(record);
    } catch (RuntimeException e) {
      GroupEntry tombstone = tombstone(record);
      unreadable.computeIfAbsent(tombstone.group(), _ -> new HashSet<>()).add(tombstone);
      apply(tombstone);
      return;
    }
    Set<GroupEntry> blocked = unreadable.get(entry.group());
    if (blocked != null && blocked.remove(tombstone(record)) && blocked.isEmpty()) {
      unreadable.remove(entry.group());
    }
    apply(entry);
  }

  private static GroupEntry tombstone(StateRecord record) {
    return GroupRecordFormat.read(new StateRecord(record.key(), null));
  }

  private void apply(GroupEntry entry) {
    metadataIndex = Math.max(metadataIndex, entry.metadataIndex());
    Group group = groups.computeIfAbsent(entry.group(), Group::new);
    long offsetBytes = group.offsetBytes();
    if (entry instanceof OfMember(String _, String member, @Nullable MemberState next)) {
      charge(group, member, next, 1);
      charge(group, member, group.memberState(member), -1);
      Member before = group.members().get(member);
      if (before != null && (next == null || !next.fenced())) {
        memory.add(Kind.CONSUMERS, before.state().user(), -HeapCost.ofSuspended(before));
      }
    }
    group.apply(entry);
    memory.add(Kind.OFFSETS, group.user(), group.offsetBytes() - offsetBytes);
    if (group.hasNothing()) {
      groups.remove(group.id());
    }
  }

  /** Saves a fenced member's partitions and positions, which count as used memory until it returns or is removed. */
  void suspend(Member member, MemberSessions.Expired expired) {
    member.suspend(expired);
    memory.add(Kind.CONSUMERS, member.state().user(), HeapCost.ofSuspended(member));
  }

  private void charge(Group group, String member, @Nullable MemberState state, int sign) {
    if (state != null) {
      memory.add(Kind.CONSUMERS, state.user(), sign * HeapCost.ofMember(group.id(), member, state));
    }
  }

  /**
   * Appends and applies a change to one group that a client has requested.
   *
   * @param user the authenticated user that is charged for the group's offsets if they grow
   * @throws OttlaException if the change exceeds a limit; nothing has been appended
   * @throws AppendFailure if {@link StateLog#append} fails
   */
  void write(List<? extends GroupEntry> entries, @Nullable String user) {
    if (entries.isEmpty()) {
      return;
    }
    String id = entries.getFirst().group();
    List<StateRecord> records = encode(entries);
    GroupLimits.Reservation reservation = limits.admit(groups.getOrDefault(id, new Group(id)), entries, records, user);
    try {
      append(records);
      Group group = groups.get(id);
      if (group != null && reservation.addsOffsets()) {
        memory.add(Kind.OFFSETS, user, group.offsetBytes());
        memory.add(Kind.OFFSETS, group.user(), -group.offsetBytes());
        group.chargeTo(user);
      }
    } finally {
      reservation.release();
    }
  }

  /**
   * Appends and applies changes that no client has requested, without limit checks. Fails like {@link StateLog#append}.
   */
  void writeOwn(List<? extends GroupEntry> entries) {
    if (!entries.isEmpty()) {
      append(encode(entries));
    }
  }

  private static List<StateRecord> encode(List<? extends GroupEntry> entries) {
    return entries.stream().map(GroupRecordFormat::write).toList();
  }

  private void append(List<StateRecord> records) {
    long end;
    try {
      end = log.append(records);
    } catch (OttlaException e) {
      throw new AppendFailure(e);
    }
    records.forEach(this::apply);
    endOffset = end;
  }
}
