package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.CoordinatorResult.Accepted;
import io.ottla.broker.coordinator.core.CoordinatorResult.Rejected;
import io.ottla.broker.coordinator.core.CoordinatorResult.Result;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.core.ClassicMessages.Sender;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The poll loop of a simulated Kafka consumer; a subclass adds the group protocol. The consumer loses responses, sends
 * commits that arrive late, pauses, crashes and leaves.
 */
abstract class SimKafkaConsumer {
  static final int REBALANCE_MS = (int) (3 * GroupSim.SESSION_MS);
  static final KafkaGroupSettings SETTINGS = new KafkaGroupSettings(50, 1, 10_000, 100);
  static final MemberSettings NO_USER = new MemberSettings(false, new TreeMap<>());

  final GroupSim sim;
  final Random random;
  final String name;
  final MemberClient client;
  final SortedSet<TopicIdPartition> owned = new TreeSet<>();
  String memberId = "";
  int epoch;
  private final boolean sendsLeaderEpoch;
  private final SortedMap<TopicIdPartition, Long> positions = new TreeMap<>();
  /** The time until which the coordinator cannot remove this member. */
  private long leaseMs;
  /** The lease that the last request grants if its response confirms the membership. */
  private long offeredLeaseMs;

  SimKafkaConsumer(GroupSim sim, @Nullable String instanceId) {
    this.sim = sim;
    this.random = sim.random();
    this.name = sim.nextName("k");
    this.sendsLeaderEpoch = random.nextBoolean();
    this.client = new MemberClient(name, "", instanceId, null);
  }

  abstract void join();

  abstract void heartbeat();

  abstract CoordinatorResult<?> leave(GroupCoordinator coordinator);

  /** Returns the process that replaces this static member after a restart. */
  abstract SimKafkaConsumer restarted();

  Sender sender() {
    return new Sender(GroupSim.GROUP, memberId, client.instanceId(), epoch);
  }

  /** Sends a request. The result is null if the request or its response is lost. */
  <A> void send(Function<GroupCoordinator, CoordinatorResult<Progress<A>>> call, Consumer<@Nullable Result<A>> then) {
    SimLeader at = sim.route();
    // A deposed coordinator responds only while its broker's lease lasts, which the simulation does not model.
    offeredLeaseMs = sim.isCurrent(at) ? sim.nowMs() + GroupSim.SESSION_MS : 0;
    if (isUnlucky(30)) {
      sim.after(20, () -> then.accept(null));
    } else {
      sim.call(at, new GroupCall.Local<>(GroupSim.GROUP, (coordinator, _) -> call.apply(coordinator)), response -> {
        boolean lost = isUnlucky(15);
        sim.after(1 + random.nextInt(20), () -> then.accept(lost ? null : response));
      });
    }
  }

  private boolean isUnlucky(int oneIn) {
    return !sim.healed() && random.nextInt(oneIn) == 0;
  }

  static boolean is(@Nullable Result<?> result, ErrorCode error) {
    return result instanceof Rejected<?> rejected && rejected.error() == error;
  }

  /** Claims the owned partitions after a response that confirms the membership. */
  void confirmOwnership() {
    leaseMs = Math.max(leaseMs, offeredLeaseMs);
    if (leaseMs >= sim.nowMs()) {
      owned.forEach(partition -> sim.checks().onOwns(name, partition, leaseMs));
    }
  }

  void release(Collection<TopicIdPartition> partitions) {
    for (TopicIdPartition partition : List.copyOf(partitions)) {
      sim.checks().onRelease(name, partition);
      owned.remove(partition);
      positions.remove(partition);
    }
  }

  /** Processes records, and then sends the next heartbeat unless a fault strikes. */
  void poll() {
    if (!positions.keySet().containsAll(owned)) {
      fetchOffsets();
      return;
    }
    for (TopicIdPartition partition : owned) {
      long from = Objects.requireNonNull(positions.get(partition));
      long next = Math.min(sim.end(partition), from + random.nextInt(40));
      if (next > from) {
        sim.checks().process(partition, from, next);
        positions.put(partition, next);
        Sender sender = sender();
        if (isUnlucky(15)) {
          sim.after(random.nextInt(2_000), () -> commit(sender, partition, next));
        } else {
          commit(sender, partition, next);
        }
      }
    }
    if (isUnlucky(60)) {
      sim.log(name + " pauses");
      sim.after(random.nextInt((int) (4 * GroupSim.SESSION_MS)), this::heartbeat);
    } else if (isUnlucky(40)) {
      stop();
    } else {
      sim.after(10 + random.nextInt(60), this::heartbeat);
    }
  }

  private void stop() {
    boolean leaves = random.nextBoolean();
    sim.log(name + (leaves ? " leaves" : " crashes"));
    release(owned);
    if (leaves) {
      sim.call(sim.route(), GroupCall.Local.immediate(GroupSim.GROUP, (coordinator, _) -> leave(coordinator)), _ -> {});
    }
    if (client.instanceId() == null) {
      sim.startConsumer(random.nextInt(300));
    } else {
      sim.after(random.nextInt(800), restarted()::join);
    }
  }

  boolean isDeleted(TopicIdPartition partition) {
    return sim.topicName(partition).isEmpty();
  }

  private TopicPartition named(TopicIdPartition partition) {
    return new TopicPartition(sim.originalName(partition), partition.partition());
  }

  private void fetchOffsets() {
    SimLeader at = sim.route();
    sim.call(at,
        GroupCall.Local.immediate(GroupSim.GROUP,
            (groups, now) -> groups.kafkaOffsets().fetch(GroupSim.GROUP, null, now)),
        result -> {
          if (result instanceof Accepted<SortedMap<TopicPartition, CommittedOffset>>(var offsets)) {
            owned.stream().filter(partition -> !positions.containsKey(partition)).toList().forEach(partition -> {
              CommittedOffset committed = offsets.get(named(partition));
              long offset = committed == null ? 0 : committed.position().offset();
              if (!isDeleted(partition)) {
                sim.checks().onFetchedOffset(name, partition, offset);
              }
              positions.put(partition, offset);
            });
          }
          sim.after(1 + random.nextInt(10), result instanceof Accepted<?> ? this::poll : this::heartbeat);
        });
  }

  private void commit(Sender sender, TopicIdPartition partition, long offset) {
    int leaderEpoch = sendsLeaderEpoch ? sim.original(partition).origin().firstLeaderEpoch() : -1;
    List<OffsetCommit> commits = List.of(new OffsetCommit(named(partition), new Position(offset, leaderEpoch), ""));
    boolean isOfDeletedTopic = isDeleted(partition); // an earlier commit may still apply to the deleted topic
    sim.call(sim.route(), GroupCall.Local.immediate(GroupSim.GROUP, (groups, now) -> {
      CoordinatorResult<Map<TopicPartition, ErrorCode>> done =
          groups.kafkaOffsets().commit(sender, 1, commits, null, now);
      if (isOfDeletedTopic && isApplied(done.result())) {
        sim.guarded(() -> {
          throw sim.violation("I48: " + name + " commits an offset of the deleted " + partition + " for its successor");
        });
      }
      return done;
    }), result -> sim.checks().onKafkaCommit(name, partition, offset, result == null ? null : isApplied(result)));
  }

  private static boolean isApplied(Result<Map<TopicPartition, ErrorCode>> result) {
    return result instanceof Accepted<Map<TopicPartition, ErrorCode>>(var errors) && errors.isEmpty();
  }
}
