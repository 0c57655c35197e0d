package io.ottla.broker.transaction.sim;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.replica.FollowerReplica;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A partition with three replicas, and a model of the controller that elects their leaders and changes their ISR. At
 * most one replica is out of the ISR. Deposed leaders continue to serve requests until they get the metadata.
 */
final class SimPartition {
  private static final List<Integer> BROKERS = List.of(1, 2, 3);

  final String name;
  final TopicIdPartition id;
  final LogConfig config;
  /** Called when a replica has applied new metadata. */
  Consumer<SimReplica> onMetadata = _ -> {};

  private final World world;
  private final MetadataLog metadata = MetadataLog.withBrokers(BROKERS.size());
  private final UUID topic = metadata.create("topic", 1, 1, 2, 3);
  private final List<SimReplica> replicas = new ArrayList<>();
  private final Consumer<SimReplica> onCommit;
  private PartitionState state = metadata.image().partition(topic, 0).orElseThrow();
  private boolean replicating;
  private @Nullable SimReplica disconnected;

  /** @param onCommit called with a leader whose high watermark may have advanced */
  SimPartition(World world, String name, TopicIdPartition id, LogConfig config, Consumer<SimReplica> onCommit) {
    this.world = world;
    this.name = name;
    this.id = id;
    this.config = config;
    this.onCommit = onCommit;
    BROKERS.forEach(broker -> replicas.add(start(broker, new MemoryDisk())));
    replicas.forEach(replica -> replica.apply(state));
  }

  private SimReplica start(int broker, MemoryDisk disk) {
    return new SimReplica(world, id, broker, disk, config, this::wake);
  }

  private void apply(SimReplica replica) {
    if (!replica.knows(state)) {
      replica.apply(state);
      onMetadata.accept(replica);
    }
  }

  List<SimReplica> replicas() {
    return replicas;
  }

  SimReplica leader() {
    return replicas.get(state.leader() - 1);
  }

  PartitionState state() {
    return state;
  }

  /** Returns the replica at which a request arrives: usually the leader, and often a deposed one if there is one. */
  SimReplica route() {
    SimReplica any = world.anyOf(replicas);
    return any.local.leads() || world.fault(3) ? any : leader();
  }

  // ---- replication

  /** Lets the replicas flush and fetch until they agree. Sometimes the leader fails right after the append. */
  void wake() {
    replicas.stream().filter(replica -> replica.local.leads()).forEach(onCommit);
    if (!replicating) {
      replicating = true;
      world.after(1, this::replicate);
      if (world.fault(2)) {
        world.after(world.random.nextInt(6), this::failOver);
      }
    }
  }

  private void replicate() {
    for (SimReplica replica : replicas) {
      if (world.nowMs() >= replica.deafUntilMs) {
        apply(replica);
      }
      if (replica != disconnected && world.nowMs() >= replica.stalledUntilMs && !world.fault(8)) {
        step(replica);
      }
    }
    rejoin();
    replicating = !isSettled();
    if (replicating) {
      world.after(world.about(2), this::replicate);
    }
  }

  private void step(SimReplica replica) {
    FollowerReplica follower = replica.local.core().follower();
    SimReplica source = follower == null ? replica : replicas.get(follower.leader() - 1);
    if (!replica.isFlushed()) {
      replica.flush();
    }
    replica.fetchFrom(source, world.chance(20) ? 1 : 1 << 20);
    if (source.local.leads()) {
      onCommit.accept(source);
    }
  }

  boolean isSettled() {
    PartitionLog log = leader().log;
    return state.isr().size() == BROKERS.size() && replicas.stream()
        .allMatch(replica -> replica.knows(state) && replica.log.logEndOffset() == log.logEndOffset()
            && replica.local.highWatermark() == log.logEndOffset()
            && replica.log.logStartOffset() >= log.logStartOffset());
  }

  /** Adds the missing replica to the ISR once it has the leader's whole log. */
  private void rejoin() {
    PartitionLog log = leader().log;
    if (state.isr().size() < BROKERS.size() && replicas.stream().allMatch(replica -> replica.knows(state)
        && replica != disconnected && replica.isFlushed() && replica.local.highWatermark() == log.logEndOffset())) {
      change(BROKERS, null);
      replicas.forEach(replica -> {
        apply(replica);
        replica.setFenced(false);
      });
    }
  }

  private void change(List<Integer> isr, @Nullable Integer leader) {
    metadata.change(topic, 0, isr, leader);
    state = metadata.image().partition(topic, 0).orElseThrow();
    world.trace(() -> name + " has leader " + state.leader() + ", epoch " + state.leaderEpoch() + ", ISR " + isr);
  }

  // ---- faults

  void elect(int broker) {
    elect(state.isr(), broker);
  }

  private void elect(List<Integer> isr, int broker) {
    change(isr, broker);
    leader().deafUntilMs = 0;
    apply(leader());
    wake();
  }

  /** Elects any member of the ISR, so the records that this member lacks are lost. */
  void failOver() {
    if (world.chance(40)) {
      leader().deafUntilMs = world.nowMs() + world.about(15);
    }
    elect(world.anyOf(state.isr()));
  }

  void stall() {
    world.anyOf(replicas).stalledUntilMs = world.nowMs() + world.about(25);
  }

  /** Cuts the leader off. It loses its lease and its place in the ISR, but still regards itself as the leader. */
  void isolateLeader() {
    if (state.isr().size() == BROKERS.size()) {
      SimReplica isolated = leader();
      isolated.setFenced(true);
      isolated.deafUntilMs = world.nowMs() + world.random.nextInt(Network.MAX_DELAY_MS);
      removeFromIsr(isolated);
    }
  }

  /** Moves the leadership, as a reassignment does. The old leader keeps its lease, but gets no metadata for a while. */
  void replaceLeader() {
    if (state.isr().size() == BROKERS.size()) {
      leader().deafUntilMs = world.nowMs() + world.about(Network.MAX_DELAY_MS);
      removeFromIsr(leader());
    }
  }

  void replaceDisk() {
    if (state.isr().size() == BROKERS.size()) {
      SimReplica old = world.anyOf(replicas);
      world.trace(() -> name + " loses the disk of broker " + old.broker);
      old.local.close();
      replicas.set(old.broker - 1, start(old.broker, new MemoryDisk()));
      removeFromIsr(old);
    }
  }

  /** Takes a follower out of the ISR, and keeps it from fetching until {@link #electUncleanly}. */
  void disconnectFollower() {
    disconnected = replicas.get(state.leader() % BROKERS.size());
    removeFromIsr(disconnected);
  }

  /** Elects the disconnected follower after the other replicas have lost their disks. */
  void electUncleanly() {
    SimReplica survivor = Objects.requireNonNull(disconnected);
    disconnected = null;
    for (SimReplica lost : List.copyOf(replicas)) {
      if (lost != survivor) {
        lost.local.close();
        replicas.set(lost.broker - 1, start(lost.broker, new MemoryDisk()));
      }
    }
    elect(List.of(survivor.broker), survivor.broker);
  }

  private void removeFromIsr(SimReplica removed) {
    List<Integer> others = BROKERS.stream().filter(broker -> broker != removed.broker).toList();
    elect(others, world.anyOf(others));
  }

  /** Restarts a broker after a power failure, a crash or a clean shutdown. */
  void restart() {
    SimReplica old = world.anyOf(replicas);
    int kind = world.random.nextInt(4);
    world.trace(() -> name + " restarts broker " + old.broker + " (kind " + kind + ")");
    old.local.close();
    if (kind == 0) {
      old.store.closeCleanly(1);
    } else if (kind > 1) {
      old.disk.losePower(world.random);
    }
    replicas.set(old.broker - 1, start(old.broker, old.disk).succeeding(old));
    elect(world.chance(50) && state.isr().contains(old.broker) ? old.broker : world.anyOf(state.isr()));
  }

  /** Deletes even the newest records and markers, as DeleteRecords can. */
  void purge() {
    deleteBefore(leader().local.highWatermark() - world.random.nextInt(8));
  }

  /** Raises the leader's log start offset. */
  void deleteBefore(long offset) {
    SimReplica leader = leader();
    leader.local.changeLog(highWatermark -> {
      long start = leader.log.deletion().raiseLogStart(Math.min(offset, highWatermark), highWatermark);
      world.trace(() -> name + " starts at " + start);
      leader.log.deletion().dropDeletedRecords();
      return true;
    });
    wake();
  }
}
