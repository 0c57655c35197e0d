package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.group.core.GroupEntry.OfMember;
import io.ottla.broker.group.core.GroupEntry.OfOffset;
import io.ottla.broker.group.core.GroupMemory.Kind;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Admission control for the changes that clients request. The coordinator's own writes, such as fencing a member, do
 * not pass through here.
 */
final class GroupLimits {
  /**
   * The maximum size of an HTTP consumer's stored record when the consumer subscribes. It leaves half of
   * {@link #MAX_RECORD_BYTES} for an assignment that grows later.
   */
  private static final int MAX_SUBSCRIBED_BYTES = 499_000;
  /** The maximum size of a member's stored record, including its assignment. It fits a batch of the offsets topic. */
  static final int MAX_RECORD_BYTES = 1_000_000;

  private final GroupSettings settings;
  private final GroupMemory.Account memory;

  GroupLimits(GroupSettings settings, GroupMemory.Account memory) {
    this.settings = settings;
    this.memory = memory;
  }

  /**
   * Memory that is reserved from the limit check until the change is applied, so that concurrent changes in other
   * partitions cannot claim the same memory.
   */
  final class Reservation {
    private final List<Runnable> releases = new ArrayList<>();
    private boolean addsOffsets;

    private void take(Kind kind, @Nullable String user, long bytes, long adopted, @Nullable String from) {
      if (bytes > 0) {
        memory.reserve(kind, user, bytes, adopted, from);
        releases.add(() -> memory.add(kind, user, -bytes));
      }
    }

    /** Whether the group's offsets take more memory after the change. */
    boolean addsOffsets() {
      return addsOffsets;
    }

    void release() {
      releases.forEach(Runnable::run);
    }
  }

  /**
   * Checks a change to one group against the limits, and reserves the memory that the change adds.
   *
   * @param records the encoded entries, in the same order
   * @param user the authenticated user that is charged for the group's offsets if they grow
   * @throws OttlaException if the change exceeds a limit
   */
  Reservation admit(Group group, List<? extends GroupEntry> entries, List<StateRecord> records, @Nullable String user) {
    Map<TopicIdPartition, Long> offsets = new HashMap<>(); // a request may name a partition twice; the last entry wins
    Map<String, OfMember> members = new HashMap<>(); // likewise for a member
    long kafkaGrowth = 0;
    long pendingGrowth = 0; // a request stages each partition once
    for (int i = 0; i < entries.size(); i++) {
      if (entries.get(i) instanceof OfOffset entry) {
        offsets.put(entry.partition(),
            HeapCost.ofOffset(entry.offset()) - HeapCost.ofOffset(group.offsets().get(entry.partition())));
      } else if (entries.get(i) instanceof OfMember entry) {
        MemberState next = entry.state();
        if (next != null) {
          checkMember(group, group.memberState(entry.member()), next, records.get(i).size());
        }
        members.put(entry.member(), entry);
      } else if (entries.get(i) instanceof GroupEntry.OfPending entry) {
        pendingGrowth += pendingGrowth(group, entry);
      } else if (entries.get(i) instanceof GroupEntry.OfKafkaGroup entry) {
        kafkaGrowth = HeapCost.ofKafkaGroup(entry.state()) - HeapCost.ofKafkaGroup(group.kafka());
      }
    }
    Map<Optional<String>, Long> memberGrowth = growthByUser(group, members.values());
    long offsetGrowth = kafkaGrowth + pendingGrowth + offsets.values().stream().mapToLong(Long::longValue).sum();
    if (offsetGrowth > 0 && group.offsetBytes() == 0) {
      offsetGrowth += HeapCost.ofGroup(group.id());
    }
    checkGroupSize(group, offsetGrowth, memberGrowth.values().stream().mapToLong(Long::longValue).sum());
    Reservation reservation = new Reservation();
    try {
      reservation.take(Kind.OFFSETS, user, offsetGrowth, group.offsetBytes(), group.user());
      memberGrowth.forEach((owner, bytes) -> reservation.take(Kind.CONSUMERS, owner.orElse(null), bytes, 0, null));
    } catch (OttlaException e) {
      reservation.release();
      throw e;
    }
    reservation.addsOffsets = offsetGrowth > 0;
    return reservation;
  }

  /**
   * Returns the growth that counts against the limits. Each stored offset entitles its group to one pending offset of
   * the same size, so a transaction can commit wherever a plain commit can. That memory is borrowed until the
   * transaction ends, and releasing it must not make room for other growth.
   */
  private static long pendingGrowth(Group group, GroupEntry.OfPending entry) {
    long growth = group.pending().growth(entry);
    CommittedOffset stored = group.offsets().get(entry.partition());
    if (stored == null) {
      return growth;
    }
    return Math.max(0, group.pending().has(entry.partition()) ? growth : growth - HeapCost.ofPending(stored));
  }

  /** Returns the bytes that each user's members gain. An assignment can change the members of several users. */
  private static Map<Optional<String>, Long> growthByUser(Group group, Collection<OfMember> entries) {
    Map<Optional<String>, Long> growth = new HashMap<>();
    for (OfMember entry : entries) {
      MemberState before = group.memberState(entry.member());
      MemberState next = entry.state();
      if (before != null) {
        long resumed = next == null || next.fenced() ? 0 : HeapCost.ofSuspended(group.members().get(entry.member()));
        growth.merge(Optional.ofNullable(before.user()),
            -HeapCost.ofMember(group.id(), entry.member(), before) - resumed, Long::sum);
      }
      if (next != null) {
        growth.merge(Optional.ofNullable(next.user()), HeapCost.ofMember(group.id(), entry.member(), next), Long::sum);
      }
    }
    return growth;
  }

  private void checkMember(Group group, @Nullable MemberState before, MemberState next, int recordBytes) {
    boolean subscribes = before == null || !before.subscription().equals(next.subscription());
    int max = subscribes && next.kafka() == null
        ? Math.min(MAX_SUBSCRIBED_BYTES + AssignedTopics.bytes(next), MAX_RECORD_BYTES) : MAX_RECORD_BYTES;
    if (recordBytes > max) {
      throw new OttlaException(ErrorCode.RECORD_TOO_LARGE, "The consumer's subscription and assignment "
          + "take " + recordBytes
          + " bytes, and the limit is " + max + ". Subscribe to fewer topics, or use more consumers.");
    }
    String user = next.user();
    int half = (settings.maxMembers() + 1) / 2;
    if (before == null && next.kafka() == null && user != null
        && group.members().values().stream().filter(member -> user.equals(member.state().user())).count() >= half) {
      throw new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE, user + " already has " + half + " consumers in group '"
          + group.id() + "', which is the limit for one user. Delete consumers that are not needed.");
    }
  }

  private void checkGroupSize(Group group, long offsetGrowth, long memberGrowth) {
    long offsets = offsetGrowth > 0 ? group.offsetBytes() + offsetGrowth : 0;
    long members = memberGrowth > 0 ? group.memberBytes() + memberGrowth : 0;
    if (Math.max(offsets, members) > settings.maxBytes()) {
      throw new OttlaException(ErrorCode.BUSY,
          "The " + (offsets > members ? "offsets" : "consumers") + " of group '" + group.id() + "' would take "
              + Math.max(offsets, members) + " bytes of memory, and the limit for one group is " + settings.maxBytes()
              + ". Delete those that are not needed, or use several groups.");
    }
  }
}
