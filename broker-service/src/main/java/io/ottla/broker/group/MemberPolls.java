package io.ottla.broker.group;

import io.ottla.broker.group.Assignment.Part;
import io.ottla.broker.group.GroupEntry.OfOffset;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Members read. Part of a {@link GroupCoordinator}; its rules of use hold here.
 *
 * <pre>
 *  poll ──► read from the leaders ──► deliver ──► answer the client ──► confirm
 *            ▲      │ resumePoll, when the group has changed
 *            └──────┘
 * </pre>
 */
public final class MemberPolls {
  private final CoordinatorContext context;
  private final Ownership ownership;
  private final GroupOffsets offsets;
  private final NewPartitions newPartitions;
  private final MemberSessions sessions;

  MemberPolls(CoordinatorContext context, Ownership ownership, GroupOffsets offsets, NewPartitions newPartitions,
      MemberSessions sessions) {
    this.context = context;
    this.ownership = ownership;
    this.offsets = offsets;
    this.newPartitions = newPartitions;
    this.sessions = sessions;
  }

  /**
   * Begins a poll, by which the member says that it has worked through what it got before. With auto commit that is
   * committed, and what is to go to other members is given up. The same poll may begin twice; another one only when the
   * first is over, or its broker is gone.
   *
   * @param id chosen at random
   * @param server the epoch of the broker that serves it
   * @param waitMs how long it may take until {@link #deliver}; the session goes on meanwhile
   * @param received the id of the last poll whose response the client has, 0 for none, or null if the client does not
   *     name it. The records of a later response are delivered again, not committed
   */
  public Answer<Poll> poll(String groupId, String memberId, long id, long server, long waitMs, @Nullable Long received,
      Now now) {
    return context.answer(() -> {
      Group group = context.groupOf(groupId, memberId);
      Member member = Ownership.member(group, memberId);
      if (member.state().subscription() instanceof Subscription.None) {
        throw new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE,
            "Consumer is not subscribed to any topics or assigned any partitions.");
      }
      if (member.isOpenPoll(id)) {
        return new Poll(id, ownership.assignment(group, memberId));
      }
      if (member.isPolling(now.monotonicMs()) && context.isInService(member.server())) {
        throw new OttlaException(ErrorCode.CONCURRENT_POLL, "Another poll of this consumer is under way.");
      }
      newPartitions.tryRecord(group, now);
      sessions.resume(group, memberId, now);
      member.acknowledge(received);
      List<OfOffset> commits = offsets.autoCommit(group, memberId, now);
      MemberState state = GroupOffsets.withoutSeeks(member.state().unfenced(), commits);
      ownership.change(group, memberId, ownership.reconciled(group, memberId, state, true), commits, now);
      member.beginPoll(id, server, now.monotonicMs() + waitMs);
      return new Poll(id, ownership.assignment(group, memberId));
    });
  }

  /** A poll that has not delivered yet gives up and takes what there is to give up and to take. */
  public Answer<Poll> resumePoll(String groupId, String memberId, long poll, Now now) {
    return context.answer(() -> {
      Group group = context.groupOf(groupId, memberId);
      Member member = requireOpenPoll(group, memberId, poll);
      newPartitions.tryRecord(group, now);
      ownership.change(group, memberId, ownership.reconciled(group, memberId, member.state(), true), List.of(), now);
      return new Poll(poll, ownership.assignment(group, memberId));
    });
  }

  /**
   * Ends a poll with what was read for it, perhaps nothing.
   *
   * @return the partitions whose records the client may have. The others are the member's no longer, or it was told to
   *     read elsewhere
   */
  public Answer<SortedSet<TopicIdPartition>> deliver(String groupId, String memberId, long poll,
      Map<TopicIdPartition, Delivery> read, Now now) {
    return context.answer(() -> {
      Group group = context.groupOf(groupId, memberId);
      Member member = requireOpenPoll(group, memberId, poll);
      SortedMap<TopicIdPartition, Delivery> allowed = new TreeMap<>(read);
      allowed.entrySet().removeIf(entry -> !isAt(group, member, entry.getKey(), entry.getValue().from()));
      member.endPoll(allowed, now.monotonicMs());
      return new TreeSet<>(allowed.keySet());
    });
  }

  /**
   * The client has the answer of a poll, as far as can be told. Without this the next poll delivers the same records
   * again: an answer can be lost with a connection or a broker. A member's calls should therefore wait until the answer
   * before them has been written or has failed.
   */
  public void confirm(String groupId, String memberId, long poll) {
    Group group = context.store().group(groupId);
    Member member = group == null ? null : group.members().get(memberId);
    if (group != null && member != null) {
      member.takeDelivered(poll).forEach((partition, delivery) -> {
        if (isAt(group, member, partition, delivery.from())) {
          member.moveByPoll(partition, delivery.from(), delivery.next());
        }
      });
    }
  }

  /** The member is to read on from these positions. A partition that is not its own fails the whole call. */
  public Answer<Assignment> seek(String groupId, String memberId, Map<TopicPartition, Position> positions, Now now) {
    return context.answer(() -> {
      Group group = context.groupOf(groupId, memberId);
      MemberState state = Ownership.member(group, memberId).state().unfenced();
      MemberState joined = ownership.reconciled(group, memberId, state, false);
      SortedMap<TopicIdPartition, Position> seeks = new TreeMap<>();
      positions.forEach((partition, position) -> {
        TopicIdPartition id = context.resolve(partition);
        if (!joined.owned().contains(id)) {
          throw new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE,
              "No current assignment for partition " + partition + ".");
        }
        seeks.put(id, CoordinatorContext.requireOffset(position));
      });
      store(group, memberId, joined, seeks, List.of(), now);
      seeks.forEach(Ownership.member(group, memberId)::moveTo);
      return ownership.assignment(group, memberId);
    });
  }

  /**
   * The member's reset policy has found where to begin in partitions without a position, or with one that their log has
   * no longer. Where the group has no offset, it is the beginning for all members. A partition that has got another
   * position meanwhile keeps that.
   *
   * @param starts new positions for parts as an assignment gave them
   */
  public Answer<Assignment> startAt(String groupId, String memberId, Map<Part, Position> starts, Now now) {
    return context.answer(() -> {
      Group group = context.groupOf(groupId, memberId);
      Member member = Ownership.member(group, memberId);
      if (starts.keySet().stream().anyMatch(part -> part.position() == null)) {
        newPartitions.record(group, now);
      }
      List<OfOffset> begins = new ArrayList<>();
      SortedMap<TopicIdPartition, Position> seeks = new TreeMap<>();
      Map<TopicIdPartition, Position> lost = new TreeMap<>();
      starts.forEach((part, position) -> {
        CoordinatorContext.requireOffset(position);
        if (member.state().owned().contains(part.id())
            && Objects.equals(part.position(), ownership.position(group, member, part.id()))) {
          if (part.position() == null) {
            begins.add(new OfOffset(groupId, part.id(),
                new CommittedOffset(position, "", now.epochMs(), true, context.metadataIndex())));
          } else {
            seeks.put(part.id(), position);
            lost.put(part.id(), part.position());
          }
        }
      });
      store(group, memberId, member.state(), seeks, begins, now);
      lost.forEach(
          (partition, from) -> member.moveByPoll(partition, from, Objects.requireNonNull(seeks.get(partition))));
      return ownership.assignment(group, memberId);
    });
  }

  private void store(Group group, String memberId, MemberState state,
      SortedMap<TopicIdPartition, Position> seeks, List<OfOffset> starts, Now now) {
    SortedMap<TopicIdPartition, Position> all = new TreeMap<>(state.seeks());
    all.putAll(seeks);
    ownership.change(group, memberId, state.seeking(all), starts, now);
    Ownership.member(group, memberId).heard(now.monotonicMs());
  }

  private boolean isAt(Group group, Member member, TopicIdPartition partition, Position position) {
    return member.state().owned().contains(partition)
        && position.equals(ownership.position(group, member, partition));
  }

  private static Member requireOpenPoll(Group group, String memberId, long poll) {
    Member member = Ownership.member(group, memberId);
    if (!member.isOpenPoll(poll)) {
      throw new OttlaException(ErrorCode.CONCURRENT_POLL, "This poll is over.");
    }
    return member;
  }

  /** Records of one partition that a poll hands out: from one position up to another. */
  public record Delivery(Position from, Position next) {}
}
