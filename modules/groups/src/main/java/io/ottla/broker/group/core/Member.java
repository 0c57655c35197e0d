package io.ottla.broker.group.core;

import io.ottla.broker.group.core.MemberPolls.Delivery;
import io.ottla.common.id.TopicIdPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's state for one group member: the persistent {@link MemberState}, plus a session and read positions
 * that exist only in memory. After a coordinator failover, the member gets a new session and resumes from the group's
 * committed offsets, so records may be redelivered but are never skipped.
 */
final class Member {
  private static final long NOT_YET = Long.MIN_VALUE;

  private final Map<TopicIdPartition, Position> positions = new HashMap<>();
  private Map<TopicIdPartition, Delivery> delivered = new HashMap<>();
  /** The positions before the last poll, in the partitions where that poll has moved them. */
  private Map<TopicIdPartition, Position> beforeLastPoll = new HashMap<>();
  /** The id of the last poll whose response the client had received when the latest poll began. */
  private long received;
  /** The partitions that the latest poll did not get because of a pending offset. */
  private Set<TopicIdPartition> withheld = Set.of();
  private MemberSessions.@Nullable Expired suspended;
  private MemberState state;
  private CommitFence commitFence = CommitFence.NONE;
  private long lastActiveMs = NOT_YET;
  private long rebalanceStartedMs = NOT_YET;
  private long poll;
  private long server;
  private boolean pollIsOpen;
  private long pollEndsMs;

  Member(MemberState state) {
    this.state = state;
  }

  MemberState state() {
    return state;
  }

  void update(MemberState next) {
    state = next;
    if (!next.fenced()) {
      suspended = null;
    }
    positions.keySet().retainAll(next.owned());
    delivered.keySet().retainAll(next.owned());
    beforeLastPoll.keySet().retainAll(next.owned());
  }

  /** Passes a Kafka member's commit through its {@link CommitFence}. */
  void admitCommit(long connection, boolean rewinds) {
    commitFence = commitFence.admit(connection, rewinds);
  }

  // ---- session

  void renewSession(long atMs) {
    lastActiveMs = Math.max(lastActiveMs, atMs);
  }

  /** Returns the time since the member's last request; for a member loaded from the log, since the first call. */
  long silentMs(long nowMs) {
    if (lastActiveMs == NOT_YET) {
      lastActiveMs = nowMs;
    }
    return Math.max(0, nowMs - lastActiveMs);
  }

  /** Records that a Kafka member must rejoin or release partitions. Has no effect while the timer runs. */
  void startRebalanceTimer(long nowMs) {
    if (rebalanceStartedMs == NOT_YET) {
      rebalanceStartedMs = nowMs;
    }
  }

  void stopRebalanceTimer() {
    rebalanceStartedMs = NOT_YET;
  }

  boolean isRebalanceOverdue(long nowMs, long timeoutMs) {
    return rebalanceStartedMs != NOT_YET && nowMs - rebalanceStartedMs > timeoutMs;
  }

  /** Returns a snapshot of the partitions and positions that the member loses when it is fenced. */
  MemberSessions.Expired snapshot(long offsets) {
    return new MemberSessions.Expired(state.owned(), offsets, Map.copyOf(positions), Map.copyOf(beforeLastPoll));
  }

  void suspend(MemberSessions.Expired expired) {
    suspended = expired;
  }

  /** Returns the partitions and positions saved when this coordinator fenced the member, or null if there are none. */
  MemberSessions.@Nullable Expired suspended() {
    return suspended;
  }

  void restore(MemberSessions.Expired expired) {
    positions.putAll(expired.positions());
    beforeLastPoll.putAll(expired.beforeLastPoll());
  }

  // ---- positions

  /** Returns the member's position in the partition, or null if it has not moved since this coordinator started. */
  @Nullable
  Position position(TopicIdPartition partition) {
    return positions.get(partition);
  }

  /** Sets the position, and discards any poll result for the partition that is not yet confirmed as sent. */
  void moveTo(TopicIdPartition partition, Position position) {
    positions.put(partition, position);
    delivered.remove(partition);
    beforeLastPoll.remove(partition);
  }

  /** Moves the member forward to an offset that a transaction has committed, unless it has read that far. */
  void advanceTo(TopicIdPartition partition, Position committed) {
    Position own = positions.get(partition);
    if (own != null && own.offset() < committed.offset()) {
      moveTo(partition, committed);
    }
    beforeLastPoll.computeIfPresent(partition,
        (_, before) -> before.offset() < committed.offset() ? committed : before);
  }

  /** Discards all positions and unconfirmed poll results. */
  void forgetPositions() {
    positions.clear();
    delivered.clear();
    beforeLastPoll.clear();
  }

  /** Discards the positions and unconfirmed poll results in these partitions, also those of an expired session. */
  void forgetPositions(Set<TopicIdPartition> partitions) {
    positions.keySet().removeAll(partitions);
    delivered.keySet().removeAll(partitions);
    beforeLastPoll.keySet().removeAll(partitions);
    suspended = suspended == null ? null : suspended.withoutPositions(partitions);
  }

  /** Moves a position for the last poll. The move is undone if the client did not receive that poll's response. */
  void moveByPoll(TopicIdPartition partition, Position from, Position to) {
    Position first = beforeLastPoll.getOrDefault(partition, from);
    moveTo(partition, to);
    beforeLastPoll.put(partition, first);
  }

  /**
   * Rewinds the positions to the last response that the client has received. Must be called before a poll begins.
   *
   * @param lastReceived the id of the last poll whose response the client received, or null to assume that it received
   *     every response
   */
  void acknowledge(@Nullable Long lastReceived) {
    long named = lastReceived == null ? poll : lastReceived;
    if (named != poll) {
      if (named == received) {
        positions.putAll(beforeLastPoll);
      } else {
        positions.clear(); // an unknown poll: only the committed offsets and the seeks are certain
      }
    }
    received = named;
    beforeLastPoll = new HashMap<>();
  }

  // ---- polls

  /** Returns whether a poll is in progress. A poll that is past its deadline counts as abandoned. */
  boolean isPolling(long nowMs) {
    return pollIsOpen && nowMs <= pollEndsMs;
  }

  /** Returns the epoch of the broker that serves the latest poll. */
  long server() {
    return server;
  }

  boolean isOpenPoll(long id) {
    return pollIsOpen && poll == id;
  }

  /** Starts a poll. Unconfirmed records of an earlier poll will be delivered again. */
  void beginPoll(long id, long servedBy, long endsMs) {
    poll = id;
    server = servedBy;
    pollIsOpen = true;
    pollEndsMs = endsMs;
    clearWithheld();
    delivered = new HashMap<>();
    renewSession(endsMs);
  }

  Set<TopicIdPartition> withheld() {
    return withheld;
  }

  void withhold(TopicIdPartition partition) {
    withheld = withheld.isEmpty() ? new HashSet<>() : withheld;
    withheld.add(partition);
  }

  void clearWithheld() {
    withheld = Set.of();
  }

  void endPoll(Map<TopicIdPartition, Delivery> result, long nowMs) {
    pollIsOpen = false;
    lastActiveMs = nowMs;
    delivered = new HashMap<>(result);
  }

  /** Returns and clears the offset ranges that the given poll delivered; empty if it is not the latest poll. */
  Map<TopicIdPartition, Delivery> takeDelivered(long id) {
    if (poll != id) {
      return Map.of();
    }
    Map<TopicIdPartition, Delivery> taken = delivered;
    delivered = new HashMap<>();
    return taken;
  }
}
