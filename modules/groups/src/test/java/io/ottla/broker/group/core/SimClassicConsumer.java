package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.CoordinatorResult.Accepted;
import io.ottla.broker.coordinator.core.CoordinatorResult.Result;
import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.group.core.ClassicMessages.Join;
import io.ottla.broker.group.core.ClassicMessages.Joined;
import io.ottla.broker.group.core.ClassicMessages.Leaver;
import io.ottla.broker.group.core.ClassicMessages.Peer;
import io.ottla.broker.group.core.ClassicMessages.Protocol;
import io.ottla.broker.group.core.ClassicMessages.Sync;
import io.ottla.broker.group.core.ClassicMessages.Synced;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A simulated consumer with the classic protocol. As the leader, it assigns the partitions round-robin. */
final class SimClassicConsumer extends SimKafkaConsumer {
  private final boolean cooperative;
  private final boolean confirmsId = random.nextInt(4) > 0;
  private boolean leads;
  /** The topic that can be re-created, as of the last join. */
  private Topics.@Nullable Topic joinedFor;
  /** The topics for which this member last computed an assignment. */
  private @Nullable FakeTopics assignedFor;

  SimClassicConsumer(GroupSim sim, @Nullable String instanceId, boolean cooperative) {
    super(sim, instanceId);
    this.cooperative = cooperative;
  }

  @Override
  void join() {
    release(owned.stream().filter(partition -> !cooperative || isDeleted(partition)).toList());
    joinedFor = sim.topics().topic("b").orElseThrow();
    Protocol protocol = new Protocol(cooperative ? "cooperative-sticky" : "roundrobin",
        KafkaFixture.subscription(sim.topics(), owned, "a", "b"));
    Join join = new Join(GroupSim.GROUP, memberId, sim.nextName(name + "-"), client, (int) GroupSim.SESSION_MS,
        REBALANCE_MS, ConsumerEmbedding.PROTOCOL_TYPE, List.of(protocol), confirmsId, true);
    this.<Joined>send(coordinator -> coordinator.classic().join(join, NO_USER, SETTINGS, sim.now()), result -> {
      if (result instanceof Accepted<Joined>(Joined joined)) {
        memberId = joined.memberId();
        if (joined.generation() == Joined.ID_REQUIRED) {
          join();
        } else {
          sync(joined);
        }
      } else {
        rejoin(result);
      }
    });
  }

  private void rejoin(@Nullable Result<?> failure) {
    boolean unknown = is(failure, ErrorCode.UNKNOWN_MEMBER_ID) || is(failure, ErrorCode.FENCED_INSTANCE_ID);
    if (unknown || is(failure, ErrorCode.ILLEGAL_GENERATION)) {
      release(owned);
    }
    memberId = unknown ? "" : memberId;
    sim.after(random.nextInt(30), this::join);
  }

  private void sync(Joined joined) {
    epoch = joined.generation();
    leads = joined.leader().equals(memberId);
    Sync sync = new Sync(sender(), joined.protocolType(), joined.protocolName(),
        leads && !joined.skipAssignment() ? assign(joined.members()) : Map.of());
    this.<Synced>send(coordinator -> coordinator.classic().sync(sync, sim.now()), result -> {
      if (!(result instanceof Accepted<Synced>(Synced synced))) {
        rejoin(result);
        return;
      }
      if (!sim.topics().topic("b").orElseThrow().equals(joinedFor)) {
        join(); // the assignment has only names, so it could be for either topic
        return;
      }
      SortedSet<TopicIdPartition> assignment = ConsumerEmbedding.readAssignment(synced.assignment(), sim.topics());
      sim.log(name + " gets " + assignment.size() + " partitions in generation " + epoch);
      List<TopicIdPartition> revoked = owned.stream().filter(partition -> !assignment.contains(partition)).toList();
      owned.addAll(assignment);
      confirmOwnership();
      if (revoked.isEmpty()) {
        poll();
      } else {
        sim.after(random.nextInt(200), () -> {
          release(revoked);
          join();
        });
      }
    });
  }

  /** A partition that another member still owns is assigned only in the next generation. */
  private Map<String, Opaque> assign(List<Peer> peers) {
    FakeTopics topics = sim.topics();
    assignedFor = topics;
    Map<TopicIdPartition, String> owners = new HashMap<>();
    peers.forEach(peer -> ConsumerEmbedding.readSubscription(peer.metadata(), topics).orElseThrow().owned()
        .forEach(partition -> owners.put(partition, peer.memberId())));
    Map<String, List<TopicPartition>> shares = new TreeMap<>();
    int turn = 0;
    for (Topics.Topic topic : topics.byName().values()) {
      for (int number = 0; number < topic.partitions(); number++) {
        String taker = peers.get(turn++ % peers.size()).memberId();
        if (owners.getOrDefault(new TopicIdPartition(topic.id(), number), taker).equals(taker)) {
          shares.computeIfAbsent(taker, _ -> new ArrayList<>()).add(new TopicPartition(topic.name(), number));
        }
      }
    }
    Map<String, Opaque> assignments = new TreeMap<>();
    shares.forEach((member, share) -> assignments.put(member, ConsumerEmbedding.writeAssignment(share)));
    return assignments;
  }

  @Override
  void heartbeat() {
    if (leads && !sim.topics().equals(assignedFor)) {
      join();
      return;
    }
    this.<Boolean>send(coordinator -> coordinator.classic().heartbeat(sender(), sim.now()).map(Progress.Done::new),
        result -> {
          if (result instanceof Accepted<Boolean>) {
            confirmOwnership();
            poll();
          } else if (result == null || is(result, ErrorCode.NOT_COORDINATOR)
              || is(result, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)) {
            sim.after(20, this::heartbeat);
          } else {
            rejoin(result);
          }
        });
  }

  @Override
  CoordinatorResult<?> leave(GroupCoordinator coordinator) {
    return coordinator.classic().leave(GroupSim.GROUP, List.of(new Leaver(memberId, client.instanceId())), sim.now());
  }

  @Override
  SimKafkaConsumer restarted() {
    return new SimClassicConsumer(sim, client.instanceId(), cooperative);
  }
}
