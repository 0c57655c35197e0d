package io.ottla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.Batches;
import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogConfigs;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.TransactionalLogs;
import io.ottla.broker.log.cleaner.Cleaning;
import io.ottla.broker.log.cleaner.Cleaning.CleaningLimits;
import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.replica.port.BrokerStates;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.Compression;
import io.ottla.common.record.TransactionMarker;
import io.ottla.common.time.TimeInterval;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;

/**
 * One compacted partition on four brokers, with the production log, cleaner and replication cores. Replicas compact
 * independently, lose power or their disk, are absent, and are unassigned and assigned again with their old log. A
 * replica that has caught up must show the keys and the open transactions of the uncompacted history.
 */
final class CompactionSim implements BrokerStates {
  private static final TopicIdPartition ID = new TopicIdPartition(new UUID(1, 2), 0);
  private static final long RETENTION_MS = 50;
  private static final long ABSENCE_MS = 500;
  private static final long MAX_OUTAGE_MS = 3_000;
  private static final int PRODUCERS = 3;
  private static final int STEPS = 700;
  private static final LogConfig CONFIG = LogConfigs.with(
      new LogConfig(2_000, 300, new AppendLimits(5_000, 1_000_000_000_000L)), new Compaction(0, RETENTION_MS, 0, 1));

  private enum Kind {
    RECORD,
    COMMIT,
    ABORT
  }

  /** One offset of the uncompacted log. The producer is 0 outside a transaction. */
  private record Write(Kind kind, int producer, String record) {}

  private record EpochOffset(int epoch, long offset) {}

  private final Random random;
  private final PartitionReplica.Roles roles;
  private final List<Node> nodes = new ArrayList<>();
  private final List<Node> assigned = new ArrayList<>();
  private final List<Node> isr = new ArrayList<>();
  private final Map<EpochOffset, Write> writes = new HashMap<>();
  private final List<Write> history = new ArrayList<>();
  private Node leader;
  private int leaderEpoch;
  private int partitionEpoch;
  private long nowMs = Batches.NOW;
  private long requests;
  private int resets;

  CompactionSim(long seed, PartitionReplica.Roles roles) {
    this.random = new Random(seed * 0x9E3779B97F4A7C15L + 5);
    this.roles = roles;
    for (int id = 1; id <= 4; id++) {
      nodes.add(new Node(id));
    }
    assigned.addAll(nodes.subList(0, 3));
    isr.addAll(assigned);
    leader = nodes.getFirst();
    publish();
  }

  /** Runs the faults and then lets the partition settle. Returns how often a follower had to copy the log again. */
  int run() {
    for (int step = 0; step < STEPS; step++) {
      nowMs += random.nextInt(20);
      Node node = pick(nodes);
      int dice = random.nextInt(100);
      if (dice < 22) {
        write();
      } else if (dice < 70) {
        pick(assigned).fetch();
      } else if (dice < 94) {
        node.compact(random.nextInt(4) == 0 ? 200 : 1 << 20);
      } else {
        fault(node);
      }
    }
    settle();
    return resets;
  }

  private Node pick(List<Node> from) {
    return from.get(random.nextInt(from.size()));
  }

  private void fault(Node node) {
    switch (random.nextInt(7)) {
      case 0, 1 -> elect(pick(isr));
      case 2 -> {
        if (node != leader) {
          isr.remove(node);
          node.absentUntilMs = nowMs + random.nextLong(MAX_OUTAGE_MS);
        }
      }
      case 3 -> {
        if (node != leader && assigned.remove(node)) {
          isr.remove(node);
        } else if (node != leader) {
          assigned.add(node);
          node.start();
        }
      }
      case 4 -> {
        if (node != leader) {
          isr.remove(node);
          node.disk = new MemoryDisk();
          node.start();
        }
      }
      default -> {
        node.disk.losePower(random);
        node.start();
        leaderEpoch += node == leader ? 1 : 0;
      }
    }
    publish();
  }

  private void elect(Node next) {
    leader = next;
    leaderEpoch++;
    history.clear();
    for (long offset = 0; offset < next.log.logEndOffset(); offset++) {
      history.add(Objects.requireNonNull(writes.get(new EpochOffset(next.log.epochOf(offset), offset))));
    }
  }

  private void publish() {
    PartitionState state = new PartitionState(ids(assigned), ids(isr), List.of(), -1, List.of(), List.of(), leader.id,
        LeaderRecoveryState.RECOVERED, leaderEpoch, ++partitionEpoch,
        assigned.stream().map(node -> new UUID(0, node.id)).toList());
    nodes.forEach(node -> node.core.apply(new PartitionView(state, 1), nowMs));
  }

  private static List<Integer> ids(List<Node> nodes) {
    return nodes.stream().map(node -> node.id).toList();
  }

  /** The keys drift, so that later writes do not repair a key that a replica has brought back. */
  private void write() {
    int producer = random.nextBoolean() ? 0 : 1 + random.nextInt(PRODUCERS);
    if (producer > 0 && firstOpenOffset(producer) >= 0 && random.nextInt(3) > 0) {
      append(new Write(random.nextInt(3) == 0 ? Kind.ABORT : Kind.COMMIT, producer, ""));
    } else {
      append(new Write(Kind.RECORD, producer,
          "k" + (history.size() / 4 + random.nextInt(12)) + (random.nextBoolean() ? "" : "=" + writes.size())));
    }
  }

  private void append(Write write) {
    PartitionLog log = leader.log;
    long records = history.stream().filter(one -> one.producer() == write.producer() && one.kind() == Kind.RECORD)
        .count();
    leader.role().append(1, epoch -> {
      if (write.kind() != Kind.RECORD) {
        return log.appender().appendMarker(
            new TransactionMarker(write.producer(), (short) 0, 0, records, write.kind() == Kind.COMMIT), epoch, nowMs);
      }
      // The leader rejects the batch if it has rebuilt a wrong sequence from a compacted log.
      return log.appender()
          .appendAsLeader(write.producer() == 0 ? Batches.keyed(Compression.NONE, Batches.NOW, write.record())
              : TransactionalLogs.batch(write.producer(), 0, (int) records, write.record()), epoch, nowMs);
    });
    writes.put(new EpochOffset(leaderEpoch, history.size()), write);
    history.add(write);
    assertThat(log.logEndOffset()).isEqualTo(history.size());
    log.flush();
    leader.role().onFlushed();
  }

  private int firstOpenOffset(int producer) {
    int first = -1;
    for (int offset = 0; offset < history.size(); offset++) {
      Write write = history.get(offset);
      if (write.producer() == producer) {
        first = write.kind() != Kind.RECORD ? -1 : first < 0 ? offset : first;
      }
    }
    return first;
  }

  private void verify(Node node) {
    int stable = history.size();
    for (int producer = 1; producer <= PRODUCERS; producer++) {
      int open = firstOpenOffset(producer);
      stable = open < 0 ? stable : Math.min(stable, open);
    }
    List<String> committed = new ArrayList<>();
    Kind[] outcome = new Kind[PRODUCERS + 1];
    for (int offset = history.size() - 1; offset >= 0; offset--) {
      Write write = history.get(offset);
      if (write.kind() != Kind.RECORD) {
        outcome[write.producer()] = write.kind();
      } else if (offset < stable && outcome[write.producer()] != Kind.ABORT) {
        committed.add(write.record());
      }
    }
    assertThat(node.log.lastStableOffset(history.size())).as("the last stable offset of broker %d", node.id)
        .isEqualTo(stable);
    assertThat(table(node.committed())).as("the keys of broker %d", node.id).isEqualTo(table(committed.reversed()));
  }

  private static Map<String, String> table(Collection<String> records) {
    Map<String, String> table = new TreeMap<>();
    for (String record : records) {
      String[] parts = record.split("=", -1);
      table.compute(parts[0], (_, _) -> parts.length == 1 ? null : parts[1]);
    }
    return table;
  }

  /** Without faults, every replica must shrink to the live keys and the last marker of each producer. */
  private void settle() {
    for (int producer = 1; producer <= PRODUCERS; producer++) {
      if (firstOpenOffset(producer) >= 0) {
        append(new Write(Kind.ABORT, producer, ""));
      }
    }
    append(new Write(Kind.RECORD, 0, "last=1"));
    for (int round = 0; round < 5; round++) {
      nowMs += MAX_OUTAGE_MS;
      for (Node node : assigned) {
        for (int fetches = 0; node != leader && !node.fetch(); fetches++) {
          assertThat(fetches).as("the fetches of broker %d", node.id).isLessThan(1_000);
        }
      }
      assigned.forEach(node -> node.compact(1 << 20));
    }
    for (Node node : assigned) {
      verify(node);
      assertThat(node.committed()).as("the records of broker %d", node.id).hasSameSizeAs(table(node.committed())
          .keySet());
      assertThat(TransactionalLogs.markers(node.log)).as("the markers of broker %d", node.id)
          .hasSizeLessThanOrEqualTo(PRODUCERS + node.committed().size());
    }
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
    private long absentUntilMs;

    Node(int id) {
      this.id = id;
      start();
    }

    private void start() {
      LogStore store = new LogStore(disk, CONFIG);
      assertThat(store.start().isCorrupt()).isFalse();
      log = store.log(ID)
          .orElseGet(() -> store.create(new PartitionMetadata(ID, "table", new UUID(id, random.nextLong()))));
      core = new PartitionReplica(id, log, 0, new ReplicationSettings(true, Long.MAX_VALUE / 4), (kind, detail) -> {
        throw new AssertionError(kind + " on broker " + id + ": " + detail);
      }, roles);
    }

    LeaderReplica role() {
      return Objects.requireNonNull(core.leader());
    }

    Collection<String> committed() {
      return TransactionalLogs.readCommitted(log, 0, log.logEndOffset(), 1_000).values();
    }

    /** Fetches once, and returns whether this follower had already caught up. */
    boolean fetch() {
      FollowerReplica follower = core.follower();
      if (follower == null || !assigned.contains(this) || nowMs < absentUntilMs) {
        return false;
      }
      FollowerReplica.Position at = follower.position();
      FetchDecision decision = leader.role().onFetch(new FollowerFetch(id, 1, ++requests, at.incarnation(),
          at.leaderEpoch(), at.fetchOffset(), at.lastFetchedEpoch(), at.durableOffset(), at.logStartOffset()),
          CompactionSim.this, nowMs);
      ByteBuffer batches = decision instanceof FetchDecision.Serve(long from)
          ? leader.log.reader().read(from, 1 + random.nextInt(900), Long.MAX_VALUE).readFully()
          : ByteBuffer.allocate(0);
      FollowerStep step = follower.onFetchResponse(new LeaderResponse(at.leaderEpoch(), at.fetchOffset(),
          at.lastFetchedEpoch(), leader.core.highWatermark(), 0,
          decision instanceof FetchDecision.Diverged(EpochEnd end) ? end : null, false, batches,
          leader.log.deletion().removalHorizon()));
      log.flush();
      if (step == FollowerStep.RESET) {
        assertThat(isr).as("an in-sync replica is never reset").doesNotContain(this);
        resets++;
      }
      if (step != FollowerStep.UNCHANGED) {
        return false;
      }
      verify(this);
      if (!isr.contains(this)) {
        isr.add(this);
        publish();
      }
      return true;
    }

    void compact(long memoryBytes) {
      if (nowMs < absentUntilMs) {
        return;
      }
      core.advanceRemovalHorizon(nowMs, ABSENCE_MS);
      Cleaning.rollIfOverdue(log, core.highWatermark(), nowMs);
      try (Cleaning cleaning = Cleaning.begin(log, core.highWatermark(), TimeInterval.exactly(nowMs),
          new CleaningLimits(memoryBytes, _ -> true)).orElseThrow()) {
        while (cleaning.hasNext()) {
          assertThat(cleaning.swap(cleaning.next().orElseThrow())).isTrue();
        }
        cleaning.finish();
      }
      if (this == leader) {
        verify(this);
      }
    }
  }
}
