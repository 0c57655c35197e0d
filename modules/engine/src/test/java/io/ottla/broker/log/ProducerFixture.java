package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.producer.ProducerBatch;
import io.ottla.broker.log.producer.ProducerBudget;
import io.ottla.common.id.TopicIdPartition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/** The logs of one broker with a producer budget and a manual clock. */
final class ProducerFixture {
  final MemoryDisk disk = new MemoryDisk();
  final List<PartitionLog> logs = new ArrayList<>();
  long nowMs = Batches.NOW;
  HeapAccount account;
  ProducerBudget budget;

  private final LogConfig config;
  private final Supplier<HeapAccount> accounts;
  private LogStore store;

  ProducerFixture(LogConfig config, int maxProducers) {
    this(config, () -> HeapAccount.fixed((long) maxProducers * ProducerBudget.ENTRY_BYTES));
  }

  ProducerFixture(LogConfig config, Supplier<HeapAccount> accounts) {
    this.config = config;
    this.accounts = accounts;
    start();
    create();
  }

  private void start() {
    account = accounts.get();
    budget = new ProducerBudget(account, ProducerBudget.DEFAULT_EXPIRY_MS, () -> nowMs);
    store = new LogStore(disk, config.within(LogBudget.UNLIMITED.withProducers(budget)));
    assertThat(store.start().isCorrupt()).isFalse();
    logs.replaceAll(old -> store.log(old.id()).orElseThrow());
  }

  PartitionLog create() {
    int partition = logs.size();
    logs.add(store.create(
        new PartitionMetadata(new TopicIdPartition(Batches.ID.topicId(), partition), "t", new UUID(3, partition))));
    logs.getLast().startEpoch(1);
    return logs.getLast();
  }

  PartitionLog log() {
    return logs.getFirst();
  }

  /** Closes the logs cleanly, runs an action, and opens them again. */
  void restart(Runnable whileStopped) {
    store.closeCleanly(1);
    assertThat(account.used()).isZero();
    whileStopped.run();
    start();
  }

  /** Opens the logs again without the snapshots of a clean shutdown. */
  void crash() {
    logs.stream().filter(log -> !log.hasFailed()).forEach(PartitionLog::flush);
    store.close();
    start();
  }

  /** Lets time pass, and then does what the broker's background task does. */
  void tick(long ms) {
    nowMs += ms;
    long expiryCutoff = budget.expiryCutoff();
    long evictionCutoff = budget.evictionCutoff(logs.stream().map(log -> log.producers().states()).toList());
    for (PartitionLog log : logs) {
      if (log.producers().needsCleanup(evictionCutoff, expiryCutoff)) {
        log.producers().expire(expiryCutoff);
        log.producers().evict(evictionCutoff);
      }
    }
  }

  ByteBuffer batch(long producer, int sequence) {
    return Batches.produced(nowMs, producer, 0, sequence, producer + "-" + sequence);
  }

  long send(long producer, int sequence) {
    return send(log(), batch(producer, sequence));
  }

  /** Does what a leader does with a client's oldest unacknowledged batch, and returns the batch's offset. */
  long send(PartitionLog log, ByteBuffer batch) {
    ProducerBatch original = log.appender().duplicateOf(batch);
    return original != null ? original.firstOffset()
        : log.appender().appendValidated(batch, log.latestEpoch(), nowMs, true, 0).baseOffset();
  }

  /** Appends all batches that this broker's log lacks, as a follower. */
  void follow(PartitionLog leader, long leaderHighWatermark) {
    log().onLeaderHighWatermark(leaderHighWatermark);
    while (log().logEndOffset() < leader.logEndOffset()) {
      log().appender().appendAsFollower(leader.reader().read(log().logEndOffset(), 1_000, Long.MAX_VALUE).readFully(),
          1);
    }
  }

  MemoryDisk.Directory directory() {
    return (MemoryDisk.Directory) log().segments().directory();
  }

  List<String> files(String suffix) {
    return directory().list().stream().filter(name -> name.endsWith(suffix)).sorted().toList();
  }
}
