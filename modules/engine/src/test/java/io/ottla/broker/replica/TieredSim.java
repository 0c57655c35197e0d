package io.ottla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.Batches;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.cleaner.RetentionPlan;
import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.guard.GuardExport;
import io.ottla.broker.log.guard.GuardMatch;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.producer.ProducerCursor;
import io.ottla.broker.replica.port.BrokerStates;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.WriteGuard;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;

/**
 * One tiered partition on three brokers, with the production log and replication cores. The leader uploads and raises
 * the start, while replicas delete local records, learn the metadata late, and lose power or their disk. Half of the
 * seeds have unclean elections, which may lose only records that are not uploaded.
 */
final class TieredSim implements BrokerStates {
  private static final TopicIdPartition ID = new TopicIdPartition(new UUID(1, 2), 0);
  private static final int STEPS = 900;
  private static final LogConfig UNCONFIGURED = new LogConfig(500, 200, new AppendLimits(450, 1_000_000_000_000L));
  private static final LogConfig CONFIG = UNCONFIGURED.tiered(0, -1);

  private record EpochOffset(int epoch, long offset) {}

  private final Random random;
  private final PartitionReplica.Roles roles;
  private final boolean unclean;
  private int uncleanEpoch = Integer.MIN_VALUE;
  private final List<Node> nodes = new ArrayList<>();
  private final List<Node> isr = new ArrayList<>();
  /** The number of the write at each position that any leader has written. */
  private final Map<EpochOffset, Integer> writes = new HashMap<>();
  /** The committed writes by offset. */
  private final List<Integer> committed = new ArrayList<>();
  private RemoteLog remote = RemoteLog.none(1);
  private Node leader;
  private int leaderEpoch;
  private int partitionEpoch;
  private long requests;
  /** The producer state at the remote end. */
  private List<ByteBuffer> uploadedState = List.of();
  /** The offset from which every in-sync replica must recognize retries. It rises if the bucket loses the state. */
  private long retriesFrom;
  private int resets;

  TieredSim(long seed, PartitionReplica.Roles roles) {
    this.random = new Random(seed * 0x9E3779B97F4A7C15L + 9);
    this.roles = roles;
    this.unclean = random.nextBoolean();
    for (int id = 1; id <= 3; id++) {
      nodes.add(new Node(id));
    }
    isr.addAll(nodes);
    leader = nodes.getFirst();
    nodes.forEach(Node::learn);
  }

  /** Runs the faults and then lets the partition settle. Returns how often a follower has skipped uploaded records. */
  int run() {
    for (int step = 0; step < STEPS; step++) {
      Node node = pick(nodes);
      int dice = random.nextInt(100);
      if (dice < 22) {
        (random.nextBoolean() ? leader : node).write();
      } else if (dice < 66) {
        node.fetch(step);
      } else if (dice < 76) {
        node.learn();
      } else if (dice < 83) {
        upload();
      } else if (dice < 84) {
        remote = remote.startingAt(random.nextLong(leader.core.highWatermark() + 1));
      } else if (dice < 92) {
        node.deleteLocally();
      } else {
        fault(node, step);
      }
      check();
    }
    settle();
    return resets;
  }

  private Node pick(List<Node> from) {
    return from.get(random.nextInt(from.size()));
  }

  private void upload() {
    long end = leader.core.highWatermark() - random.nextInt(3);
    if (end > remote.endOffset()) {
      remote = new RemoteLog(1, "manifest", remote.startOffset(), end, leader.log.epochOf(end - 1), 0);
      uploadedState = new ArrayList<>();
      for (ProducerCursor cursor = ProducerCursor.first(end); !cursor.isAtSessions();) {
        cursor = leader.log.producers().export(cursor, 2_000, uploadedState::add);
      }
      GuardExport guards = new GuardExport(leader.log.guards(), end, uploadedState::add);
      guards.copy();
      guards.finish();
    }
  }

  private void fault(Node node, int step) {
    switch (random.nextInt(6)) {
      case 0, 1 -> elect(pick(isr));
      case 2 -> {
        if (node != leader) {
          isr.remove(node);
          node.absentUntil = step + random.nextInt(150);
        }
      }
      case 3 -> {
        if (node != leader && random.nextBoolean()) {
          isr.remove(node);
          node.disk = new MemoryDisk();
          node.restart();
        }
      }
      case 4 -> {
        if (unclean && !isr.contains(node)) {
          electUncleanly(node);
        }
      }
      default -> {
        leaderEpoch += node == leader ? 1 : 0;
        node.restart();
      }
    }
    partitionEpoch++;
    leader.learn();
  }

  private void elect(Node next) {
    leader = next;
    leaderEpoch++;
  }

  private void electUncleanly(Node next) {
    isr.clear();
    isr.add(next);
    uncleanEpoch = leaderEpoch + 1;
    elect(next);
    if (remote.isEmpty() || next.log.logEndOffset() == 0) {
      retriesFrom = remote.endOffset(); // the view does not distinguish an empty log from that of a restore
    }
    nodes.forEach(Node::learn); // otherwise, the old leader could still commit
    committed.subList((int) remote.endOffset(), committed.size()).clear();
  }

  private PartitionView view() {
    return new PartitionView(new PartitionState(List.of(1, 2, 3), isr.stream().map(node -> node.id).toList(), List.of(),
        -1, List.of(), List.of(), leader.id, LeaderRecoveryState.RECOVERED, leaderEpoch, partitionEpoch,
        nodes.stream().map(node -> new UUID(0, node.id)).toList()), 1, remote, true, false, false, false,
        uncleanEpoch, PartitionView.Writer.CLIENTS);
  }

  private void check() {
    assertThat(leader.log.logEndOffset()).as("the leader's log end").isGreaterThanOrEqualTo(committed.size());
    for (long offset = committed.size(); offset < leader.core.highWatermark(); offset++) {
      committed.add(leader.writeAt(offset));
    }
    for (Node node : nodes) {
      assertThat(node.log.logStartOffset()).as("the local start of broker %d", node.id)
          .isLessThanOrEqualTo(remote.endOffset());
    }
    for (Node node : isr) {
      assertThat(node.log.logEndOffset()).as("the log end of in-sync broker %d", node.id)
          .isGreaterThanOrEqualTo(committed.size());
    }
    leader.verifyRecords();
  }

  /** Without faults, every replica must join the ISR and then delete all local records. */
  private void settle() {
    for (Node node : nodes) {
      node.learn();
      for (int fetches = 0; !isr.contains(node); fetches++) {
        assertThat(fetches).as("the fetches of broker %d", node.id).isLessThan(1_000);
        node.fetch(Integer.MAX_VALUE);
        check();
      }
    }
    for (int round = 0; round < 30; round++) {
      for (Node node : nodes) {
        node.learn();
        node.fetch(Integer.MAX_VALUE);
        check();
        upload();
        node.deleteLocally();
      }
    }
    for (Node node : nodes) {
      node.verifyRetries();
      assertThat(node.log.logEndOffset()).isEqualTo(committed.size());
      assertThat(node.log.sizeInBytes()).as("the local bytes of broker %d", node.id).isZero();
    }
  }

  private static WriteGuard.Key key(int write) {
    return new WriteGuard.Key(new UUID(5, write), Batches.NOW, 1, write, 0, 1, false);
  }

  /** Even writes have an idempotency key, and each odd write has its own idempotent producer. */
  private static ByteBuffer batch(int write) {
    if (write % 2 == 1) {
      return Batches.produced(Batches.NOW, write, 0, 0, "v");
    }
    BatchBuilder builder = new BatchBuilder(0);
    builder.guard(key(write));
    builder.add(Batches.NOW, null, new byte[1], List.of());
    return builder.build();
  }

  @Override
  public long brokerEpoch(int brokerId) {
    return 1;
  }

  @Override
  public boolean active(int brokerId) {
    return true;
  }

  private final class Node {
    private final int id;
    private MemoryDisk disk = new MemoryDisk();
    private PartitionLog log;
    private PartitionReplica core;
    private int absentUntil;

    Node(int id) {
      this.id = id;
      start(0);
    }

    private void start(long highWatermark) {
      LogStore store = new LogStore(disk, UNCONFIGURED);
      assertThat(store.start().isCorrupt()).isFalse();
      log = store.log(ID)
          .orElseGet(() -> store.create(new PartitionMetadata(ID, "orders", new UUID(id, random.nextLong()))));
      log.updateConfig(CONFIG);
      core = new PartitionReplica(id, log, highWatermark, new ReplicationSettings(true, Long.MAX_VALUE / 4),
          (kind, detail) -> assertThat(unclean).as("%s on broker %d: %s", kind, id, detail).isTrue(), roles);
    }

    void restart() {
      disk.losePower(random);
      start(random.nextBoolean() ? 0 : core.highWatermark());
      learn();
    }

    void learn() {
      core.apply(view(), 0);
      PartitionView awaited = core.awaitingProducers();
      if (awaited != null) {
        boolean lost = random.nextInt(4) == 0;
        ProducerCursor cursor = ProducerCursor.first(remote.endOffset());
        for (ByteBuffer page : lost ? uploadedState.subList(0, 1) : uploadedState) {
          cursor = core.stageRemoteProducers(awaited, cursor, page);
        }
        assertThat(core.leadFromRemoteEnd(awaited, !lost, 0)).isTrue();
        retriesFrom = lost ? remote.endOffset() : retriesFrom;
      }
    }

    void write() {
      LeaderReplica role = core.leader();
      if (role != null) {
        int write = writes.size() + 1;
        writes.put(new EpochOffset(role.leaderEpoch(), log.logEndOffset()), write);
        role.append(batch(write), 1, Batches.NOW);
        log.flush();
        role.onFlushed();
      }
    }

    int writeAt(long offset) {
      return Objects.requireNonNull(writes.get(new EpochOffset(log.epochOf(offset), offset)));
    }

    void deleteLocally() {
      long limit = core.deletableEnd(0);
      RetentionPlan.ofLocal(log, limit, Batches.NOW + 1).apply(log, limit);
    }

    /** Fetches once from the leader that this broker knows, and joins the ISR if the leader allows that. */
    void fetch(int step) {
      FollowerReplica follower = core.follower();
      Node from = follower == null ? null : nodes.get(follower.leader() - 1);
      LeaderReplica source = from == null ? null : from.core.leader();
      if (follower == null || from == null || source == null || source.leaderEpoch() != follower.leaderEpoch()
          || step < absentUntil) {
        return;
      }
      FollowerReplica.Position at = follower.position();
      FollowerStep result = follower.onFetchResponse(from.respond(source, id, at));
      log.flush();
      if (at.producers() != null && result == FollowerStep.TRUNCATED && log.logEndOffset() > at.fetchOffset()) {
        resets++;
      }
      if (from == leader && result == FollowerStep.UNCHANGED && !isr.contains(this)
          && source.mayJoin(id, TieredSim.this)) {
        isr.add(this);
        partitionEpoch++;
        leader.learn();
        verifyRecords();
        verifyRetries();
      }
    }

    private LeaderResponse respond(LeaderReplica role, int follower, FollowerReplica.Position at) {
      FetchDecision decision = at.producers() != null ? null
          : role.onFetch(new FollowerFetch(follower, 1, ++requests, at.incarnation(), at.leaderEpoch(),
              at.fetchOffset(), at.lastFetchedEpoch(), at.durableOffset(), at.logStartOffset()), TieredSim.this, 0);
      int maxBytes = 1 + random.nextInt(2_000);
      ByteBuffer bytes = at.producers() != null ? log.producers().page(at.producers(), core.highWatermark(), maxBytes)
          : decision instanceof FetchDecision.Serve(long from)
              ? log.reader().read(from, maxBytes, Long.MAX_VALUE).readFully()
              : ByteBuffer.allocate(0);
      return new LeaderResponse(at.leaderEpoch(), at.fetchOffset(), at.lastFetchedEpoch(), core.highWatermark(),
          log.logStartOffset(), decision instanceof FetchDecision.Diverged(EpochEnd end) ? end : null,
          decision instanceof FetchDecision.Rejected, bytes, 0, at.producers());
    }

    /** The bucket has the committed records below the remote end, so no local record may differ from them. */
    void verifyRecords() {
      for (long offset = Math.max(log.logStartOffset(), remote.startOffset());
          offset < Math.min(committed.size(), log.logEndOffset()); offset++) {
        if (writeAt(offset) != committed.get((int) offset)) {
          throw new AssertionError("broker " + id + " has another record than the committed one at " + offset);
        }
      }
    }

    void verifyRetries() {
      for (long offset = Math.max(retriesFrom, remote.startOffset());
          offset < Math.min(committed.size(), log.logEndOffset()); offset++) {
        int write = committed.get((int) offset);
        boolean known = write % 2 == 1 ? log.appender().duplicateOf(batch(write)) != null
            : log.guards().match(key(write), 1) instanceof GuardMatch.Duplicate;
        assertThat(known).as("broker %d recognizes a retry of write %d at %d", id, write, offset).isTrue();
      }
    }
  }
}
