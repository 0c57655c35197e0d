package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.group.core.Assignment.Part;
import io.ottla.broker.group.core.GroupEntry.OfOffset;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The poll and seek operations of a {@link GroupCoordinator}. The coordinator's threading and lifecycle rules apply.
 *
 * <p>The broker that serves a poll calls {@link #poll} and reads from the partition leaders. If the group changes
 * meanwhile, it calls {@link #resumePoll} and reads again. It then calls {@link #deliver}, responds to the client, and
 * calls {@link #confirm}.
 *
 * <p>A poll's assignment omits a partition while an open transaction may still move the member's position in it.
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
   * Starts a poll, which acknowledges that the member has processed the records of its previous poll. If auto commit is
   * enabled, their offsets are committed. The member releases the partitions that are moving to other members. Starting
   * the same poll again is idempotent; a different poll is rejected until the first has ended or its broker is out of
   * service.
   *
   * @param id the poll's random id
   * @param server the epoch of the broker that serves the poll
   * @param waitMs the time allowed until {@link #deliver}; the session does not expire during this time
   * @param received the id of the last poll whose response the client received, 0 for none, or null if the client does
   *     not specify it. The records of a later response are delivered again, not committed
   */
  public CoordinatorResult<Poll> poll(String groupId, String memberId, long id, long server, long waitMs,
      @Nullable Long received,
      Now now) {
    return context.execute(() -> {
      Group group = context.groupOf(groupId, memberId);
      Member member = Ownership.member(group, memberId);
      if (member.state().subscription() instanceof Subscription.None) {
        throw new OttlaException(ErrorCode.ILLEGAL_GROUP_STATE,
            "Consumer is not subscribed to any topics or assigned any partitions.");
      }
      if (member.isOpenPoll(id)) {
        return new Poll(id, ownership.readable(group, memberId));
      }
      if (member.isPolling(now.monotonicMs()) && context.isInService(member.server())) {
        throw new OttlaException(ErrorCode.CONCURRENT_POLL, "Another poll of this consumer is in progress.");
      }
      newPartitions.tryRecord(group, now);
      sessions.resume(group, memberId, now);
      member.acknowledge(received);
      List<OfOffset> commits = offsets.autoCommit(group, memberId, now);
      MemberState state = GroupOffsets.withoutSeeks(member.state().unfenced(), commits);
      ownership.change(group, memberId, ownership.reconciled(group, memberId, state, true), commits, now);
      member.beginPoll(id, server, now.monotonicMs() + waitMs);
      return new Poll(id, ownership.readable(group, memberId));
    });
  }

  /** Reconciles the assignment during a poll that has not delivered yet: releases and acquires partitions as needed. */
  public CoordinatorResult<Poll> resumePoll(String groupId, String memberId, long poll, Now now) {
    return context.execute(() -> {
      Group group = context.groupOf(groupId, memberId);
      Member member = requireOpenPoll(group, memberId, poll);
      newPartitions.tryRecord(group, now);
      MemberState next = ownership.reconciled(group, memberId, member.state(), true);
      // A waiting poll notices only a new epoch.
      boolean released = member.withheld().stream().anyMatch(one -> !Ownership.isUnstable(group, member, one));
      ownership.change(group, memberId,
          released ? next.owning(next.owned(), context.nextEpoch(), context.metadataIndex()) : next, List.of(), now);
      if (released) {
        member.clearWithheld();
      }
      return new Poll(poll, ownership.readable(group, memberId));
    });
  }

  /**
   * Ends a poll and records the ranges that it has read, if any.
   *
   * @return the partitions whose records may be sent to the client. In the other partitions, the member is no longer
   *     the owner or its position has changed
   */
  public CoordinatorResult<SortedSet<TopicIdPartition>> deliver(String groupId, String memberId, long poll,
      Map<TopicIdPartition, Delivery> read, Now now) {
    return context.execute(() -> {
      Group group = context.groupOf(groupId, memberId);
      Member member = requireOpenPoll(group, memberId, poll);
      SortedMap<TopicIdPartition, Delivery> allowed = new TreeMap<>(read);
      allowed.entrySet().removeIf(entry -> !isAt(group, member, entry.getKey(), entry.getValue().from())
          || Ownership.isUnstable(group, member, entry.getKey()));
      member.endPoll(allowed, now.monotonicMs());
      return new TreeSet<>(allowed.keySet());
    });
  }

  /**
   * Confirms that the poll's response has reached the client, as far as the broker can tell. A response can be lost
   * when a connection or broker fails, so without this confirmation the next poll delivers the same records again. A
   * member's next request should therefore wait until the previous response has been written or has failed.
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

  /** Sets the member's positions. The whole request fails if the member does not own one of the partitions. */
  public CoordinatorResult<Assignment> seek(String groupId, String memberId, Map<TopicPartition, Position> positions,
      Now now) {
    return context.execute(() -> {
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
        group.pending().requireStable(id, context.topics()); // the commit would cancel the seek
      });
      store(group, memberId, joined, seeks, List.of(), now);
      seeks.forEach(Ownership.member(group, memberId)::moveTo);
      return ownership.assignment(group, memberId);
    });
  }

  /** Discards the member's positions and seeks, so that it continues at the group's offsets in all its partitions. */
  public CoordinatorResult<Boolean> rewind(String groupId, String memberId, Now now) {
    return context.execute(() -> {
      Group group = context.groupOf(groupId, memberId);
      Member member = Ownership.member(group, memberId);
      // Unfencing also discards the positions that a fenced member could otherwise resume.
      MemberState joined = ownership.reconciled(group, memberId, member.state().unfenced(), false);
      ownership.change(group, memberId, joined.seeking(new TreeMap<>()), List.of(), now);
      member.forgetPositions();
      member.renewSession(now.monotonicMs());
      return true;
    });
  }

  /**
   * Discards the progress of the member's polls in some partitions, so that it receives their uncommitted records
   * again. Unlike {@link #rewind}, this keeps an uncommitted seek, because the group's offset may be ahead of it, and a
   * fenced member does not rejoin. Partitions that the member does not own are ignored.
   */
  public CoordinatorResult<Boolean> redeliver(String groupId, String memberId, List<TopicPartition> partitions) {
    return context.execute(() -> {
      Member member = Ownership.member(context.groupOf(groupId, memberId), memberId);
      Set<TopicIdPartition> ids = new HashSet<>();
      partitions.forEach(one -> context.topics().topic(one.topic())
          .filter(topic -> one.partition() >= 0 && one.partition() < topic.partitions())
          .ifPresent(topic -> ids.add(new TopicIdPartition(topic.id(), one.partition()))));
      member.forgetPositions(ids);
      return true;
    });
  }

  /**
   * Sets the positions that the member's reset policy has chosen for partitions whose position is missing or out of
   * range. If the group has no offset in a partition, the position is stored as the start position for all members. A
   * partition whose position has changed in the meantime is left unchanged.
   *
   * @param starts the new positions, keyed by the parts of the assignment that the caller has seen
   */
  public CoordinatorResult<Assignment> startAt(String groupId, String memberId, Map<Part, Position> starts, Now now) {
    return context.execute(() -> {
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
        if (member.state().owned().contains(part.id()) && !Ownership.isUnstable(group, member, part.id())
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
      return ownership.readable(group, memberId);
    });
  }

  private void store(Group group, String memberId, MemberState state,
      SortedMap<TopicIdPartition, Position> seeks, List<OfOffset> starts, Now now) {
    SortedMap<TopicIdPartition, Position> all = new TreeMap<>(state.seeks());
    all.putAll(seeks);
    ownership.change(group, memberId, state.seeking(all), starts, now);
    Ownership.member(group, memberId).renewSession(now.monotonicMs());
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

  /** The range of one partition's records that a poll delivers, from {@code from} up to but excluding {@code next}. */
  public record Delivery(Position from, Position next) {}
}
