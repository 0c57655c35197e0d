package io.ottla.broker.group;

import io.ottla.broker.group.MemberPolls.Delivery;
import io.ottla.common.id.TopicIdPartition;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A member at its coordinator. Beside what is stored it has a session and the positions it has read to. These end with
 * the coordinator: the next one gives it a new session, and it reads on from where its group has committed, which
 * repeats records and loses none.
 */
final class Member {
  private static final long NOT_YET = Long.MIN_VALUE;

  private final Map<TopicIdPartition, Position> positions = new HashMap<>();
  private Map<TopicIdPartition, Delivery> delivered = new HashMap<>();
  /** The positions before the last poll, in the partitions where that poll has moved them. */
  private Map<TopicIdPartition, Position> beforeLastPoll = new HashMap<>();
  /** The last poll whose response the client had received when the last poll began. */
  private long received;
  private MemberSessions.@Nullable Expired suspended;
  private MemberState state;
  private long heardAtMs = NOT_YET;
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

  // ---- session

  void heard(long atMs) {
    heardAtMs = Math.max(heardAtMs, atMs);
  }

  /** How long nothing has been heard; a member that was loaded counts as heard when it is first asked for. */
  long silentMs(long nowMs) {
    if (heardAtMs == NOT_YET) {
      heardAtMs = nowMs;
    }
    return Math.max(0, nowMs - heardAtMs);
  }

  /** Captures what fencing takes away. */
  MemberSessions.Expired snapshot(long offsets) {
    return new MemberSessions.Expired(state.owned(), offsets, Map.copyOf(positions), Map.copyOf(beforeLastPoll));
  }

  void suspend(MemberSessions.Expired expired) {
    suspended = expired;
  }

  /** What the member had when it was fenced; null if it is not fenced or another coordinator fenced it. */
  MemberSessions.@Nullable Expired suspended() {
    return suspended;
  }

  void restore(MemberSessions.Expired expired) {
    positions.putAll(expired.positions());
    beforeLastPoll.putAll(expired.beforeLastPoll());
  }

  // ---- positions

  /** Where it has read to, when it has read anything since this coordinator began. */
  @Nullable
  Position position(TopicIdPartition partition) {
    return positions.get(partition);
  }

  /** A confirmation that is still to come says nothing about this place, even if the poll began there. */
  void moveTo(TopicIdPartition partition, Position position) {
    positions.put(partition, position);
    delivered.remove(partition);
    beforeLastPoll.remove(partition);
  }

  /**
   * Moves a position on behalf of the last poll. The move is undone if the client did not receive that poll's response.
   */
  void moveByPoll(TopicIdPartition partition, Position from, Position to) {
    Position first = beforeLastPoll.getOrDefault(partition, from);
    moveTo(partition, to);
    beforeLastPoll.put(partition, first);
  }

  /**
   * Sets the positions to what the client has received. To be called before a poll begins.
   *
   * @param lastReceived the last poll whose response the client has, or null if the client is assumed to have every
   *     response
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

  /** Whether a poll is under way. One that was not ended in its time is given up. */
  boolean isPolling(long nowMs) {
    return pollIsOpen && nowMs <= pollEndsMs;
  }

  /** The broker that serves the last poll. */
  long server() {
    return server;
  }

  boolean isOpenPoll(long id) {
    return pollIsOpen && poll == id;
  }

  /** Begins a poll. What an earlier one delivered without a confirmation is to be delivered again. */
  void beginPoll(long id, long servedBy, long endsMs) {
    poll = id;
    server = servedBy;
    pollIsOpen = true;
    pollEndsMs = endsMs;
    delivered = new HashMap<>();
    heard(endsMs);
  }

  void endPoll(Map<TopicIdPartition, Delivery> result, long nowMs) {
    pollIsOpen = false;
    heardAtMs = nowMs;
    delivered = new HashMap<>(result);
  }

  /** What a poll delivered, once. */
  Map<TopicIdPartition, Delivery> takeDelivered(long id) {
    if (poll != id) {
      return Map.of();
    }
    Map<TopicIdPartition, Delivery> taken = delivered;
    delivered = new HashMap<>();
    return taken;
  }
}
