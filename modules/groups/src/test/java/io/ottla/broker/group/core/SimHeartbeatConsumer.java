package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.CoordinatorResult.Accepted;
import io.ottla.broker.group.core.ConsumerHeartbeats.Heartbeat;
import io.ottla.broker.group.core.ConsumerHeartbeats.Reply;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A simulated KIP-848 consumer. It sends only the fields that have changed, and all of them after an error. */
final class SimHeartbeatConsumer extends SimKafkaConsumer {
  private final boolean usesRegex = random.nextBoolean();
  private final @Nullable String assignor = random.nextInt(4) == 0 ? RangeAssignor.NAME : null;
  private SortedSet<TopicIdPartition> assignment = new TreeSet<>();
  private boolean sendsAll;
  private boolean sendsOwned;

  SimHeartbeatConsumer(GroupSim sim, @Nullable String instanceId) {
    super(sim, instanceId);
    memberId = name;
  }

  @Override
  void join() {
    release(owned);
    assignment = new TreeSet<>();
    epoch = ConsumerHeartbeats.JOIN;
    sendsAll = true;
    heartbeat();
  }

  @Override
  void heartbeat() {
    // The application takes some time to release partitions, during which the heartbeats continue.
    if (!assignment.containsAll(owned) && random.nextInt(3) == 0) {
      release(owned.stream().filter(partition -> !assignment.contains(partition)).toList());
      sendsOwned = true;
    }
    Heartbeat beat = new Heartbeat(GroupSim.GROUP, memberId, epoch, client, sendsAll ? REBALANCE_MS : -1,
        sendsAll && !usesRegex ? new TreeSet<>(List.of("a", "b")) : null, sendsAll && usesRegex ? "[ab]" : null,
        sendsAll ? assignor : null, sendsAll || sendsOwned ? new TreeSet<>(owned) : null);
    this.<Reply>send(
        coordinator -> coordinator.heartbeats().heartbeat(beat, NO_USER, SETTINGS, sim.now()).map(Progress.Done::new),
        result -> {
          sendsAll = !(result instanceof Accepted<Reply>);
          if (result instanceof Accepted<Reply>(Reply reply)) {
            onReply(reply);
          } else if (is(result, ErrorCode.UNKNOWN_MEMBER_ID) || is(result, ErrorCode.FENCED_MEMBER_EPOCH)) {
            join();
          } else {
            sim.after(20, this::heartbeat);
          }
        });
  }

  private void onReply(Reply reply) {
    epoch = reply.epoch();
    SortedSet<TopicIdPartition> next = reply.assignment();
    sendsOwned = next != null;
    if (next != null) {
      sim.log(name + " gets " + next.size() + " partitions in epoch " + epoch);
      assignment = next;
      owned.addAll(next);
    }
    confirmOwnership();
    poll();
  }

  @Override
  CoordinatorResult<?> leave(GroupCoordinator coordinator) {
    int leaving = client.instanceId() == null ? ConsumerHeartbeats.LEAVE : ConsumerHeartbeats.LEAVE_STATIC;
    return coordinator.heartbeats().heartbeat(
        new Heartbeat(GroupSim.GROUP, memberId, leaving, client, -1, null, null, null, null), NO_USER, SETTINGS,
        sim.now());
  }

  @Override
  SimKafkaConsumer restarted() {
    return new SimHeartbeatConsumer(sim, client.instanceId());
  }
}
