package io.ottla.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogFailedException;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.NewLog;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchBuilder;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All logs of a broker on real files, across restarts. */
class LogStoreTest {
  private static final LogConfig CONFIG = new LogConfig(1_000, 200, new AppendLimits(10_000, 1_000));
  private static final long NOW = 1_700_000_000_000L;
  private static final TopicIdPartition FIRST = new TopicIdPartition(new UUID(1, 1), 0);
  private static final TopicIdPartition SECOND = new TopicIdPartition(new UUID(1, 1), 1);

  @TempDir
  private Path root;

  private LogStore open() throws IOException {
    return new LogStore(NioLogDirectory.open(root, "cluster", 1, new UUID(9, 9)), CONFIG);
  }

  private static PartitionMetadata metadata(TopicIdPartition id, int incarnation) {
    return new PartitionMetadata(id, "orders", new UUID(5, incarnation));
  }

  private static void append(PartitionLog log, int count) {
    BatchBuilder builder = new BatchBuilder(100);
    for (int i = 0; i < count; i++) {
      builder.reset();
      builder.add(NOW, null, new byte[30], List.of());
      ByteBuffer batch = builder.build();
      log.appender().appendAsLeader(batch, log.latestEpoch(), NOW);
    }
  }

  private LogStore withTwoLogs() throws IOException {
    LogStore store = open();
    store.start();
    for (TopicIdPartition id : List.of(FIRST, SECOND)) {
      PartitionLog log = store.create(metadata(id, id.partition()));
      log.startEpoch(3);
      append(log, 50);
    }
    return store;
  }

  @Test
  void aRemovalThatFailsForLackOfSpaceIsReported() throws IOException {
    LogDirectory files = NioLogDirectory.open(root, "cluster", 1, new UUID(9, 9));
    LogDirectory full = (LogDirectory) Proxy.newProxyInstance(getClass().getClassLoader(),
        new Class<?>[] {LogDirectory.class}, (_, method, arguments) -> {
          if (List.of("keep", "setAside").contains(method.getName())) {
            throw new StorageFullException("no space for the new name");
          }
          try {
            return method.invoke(files, arguments);
          } catch (InvocationTargetException e) {
            throw Objects.requireNonNull(e.getCause());
          }
        });
    try (LogStore store = new LogStore(full, CONFIG)) {
      store.start();
      List.of(FIRST, SECOND).forEach(id -> store.create(metadata(id, 1)));
      assertThatThrownBy(() -> store.keep(List.of(FIRST))).isInstanceOf(LogFailedException.class);
      assertThatThrownBy(() -> store.setAside(SECOND)).isInstanceOf(LogFailedException.class);
    }
  }

  /** Whatever fails: the next try must not find half a log in its way. */
  @Test
  void aLogThatCannotBeOpenedOnceCreatedLeavesNothing() throws IOException {
    LogDirectory files = NioLogDirectory.open(root, "cluster", 1, new UUID(9, 9));
    AtomicBoolean fails = new AtomicBoolean(true);
    LogStore store = new LogStore(failing(LogDirectory.class, files, fails), CONFIG);
    store.start();
    assertThatThrownBy(() -> store.create(metadata(FIRST, 1))).hasStackTraceContaining("not now");
    assertThat(store.logs()).isEmpty();
    assertThat(store.isCorrupt(FIRST)).isFalse();

    fails.set(false);
    PartitionLog log = store.create(metadata(FIRST, 2));
    assertThat(log.incarnation()).isEqualTo(new UUID(5, 2));
    store.close();
  }

  /** The same, but files of a new log cannot be opened while it fails. */
  private static <T> T failing(Class<T> type, T real, AtomicBoolean fails) {
    return type
        .cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
          if (fails.get() && type == PartitionDirectory.class && method.getName().equals("open")) {
            throw new StorageFullException("not now", new IOException("Too many open files"));
          }
          Object result = method.invoke(real, arguments);
          return method.getName().equals("create")
              ? ((List<?>) result).stream()
                  .map(one -> failing(PartitionDirectory.class, (PartitionDirectory) one, fails))
                  .toList()
              : result;
        }));
  }

  /** While an index file cannot be created, its entries stay buffered. Only an append that needs the file fails. */
  @Test
  void anIndexThatCannotBeMadeYetCostsOneAppend() throws IOException {
    AtomicBoolean fails = new AtomicBoolean();
    LogStore store = new LogStore(
        failing(LogDirectory.class, NioLogDirectory.open(root, "cluster", 1, new UUID(9, 9)), fails), CONFIG);
    store.start();
    PartitionLog log = store.create(List.of(new NewLog(metadata(FIRST, 1), 0))).getFirst();
    Path index = root.resolve(FIRST.topicId() + "-0").resolve("00000000000000000000.index");
    append(log, 2);
    assertThat(index).doesNotExist();

    fails.set(true);
    append(log, 3);
    assertThat(index).doesNotExist();
    assertThatThrownBy(() -> append(log, 200)).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_FULL));
    long end = log.logEndOffset();
    assertThat(end).isGreaterThanOrEqualTo(5);
    fails.set(false);
    append(log, 3);
    log.flush();
    assertThat(index).exists();
    store.close();

    LogStore again = open();
    assertThat(again.start().isCorrupt()).isFalse();
    assertThat(again.log(FIRST).orElseThrow().logEndOffset()).isEqualTo(end + 3);
    assertThat(again.log(FIRST).orElseThrow().epochs()).containsExactly(new EpochEntry(0, 0));
    again.close();
  }

  /** They begin with one file of epochs between them. */
  @Test
  void newLogsThatBeginAlikeGoDifferentWays() throws IOException {
    LogStore store = open();
    store.start();
    List<PartitionLog> logs = store
        .create(List.of(new NewLog(metadata(FIRST, 1), 0), new NewLog(metadata(SECOND, 2), 0)));
    logs.getFirst().startEpoch(4);
    append(logs.getFirst(), 1);
    store.close();

    LogStore again = open();
    assertThat(again.start().isCorrupt()).isFalse();
    assertThat(again.log(FIRST).orElseThrow().epochs()).containsExactly(new EpochEntry(4, 0));
    assertThat(again.log(SECOND).orElseThrow().epochs()).containsExactly(new EpochEntry(0, 0));
    again.close();
  }

  @Test
  void aCleanShutdownIsKnownOnceAndItsLogsAreTrusted() throws IOException {
    LogStore store = withTwoLogs();
    store.checkpointHighWatermarks(Map.of(FIRST, 40L));
    store.closeCleanly(17);

    LogStore again = open();
    LogStore.StartReport report = again.start();
    assertThat(report.cleanShutdownEpoch()).hasValue(17);
    assertThat(report.isCorrupt()).isFalse();
    assertThat(report.recoveries()).hasSize(2).allMatch(recovery -> recovery.recoveryPoint() == 50
        && recovery.bytesScanned() < 500 && recovery.logEndOffset() == 50 && recovery.indexesRebuilt() == 0);
    assertThat(again.logs()).extracting(PartitionLog::id).containsExactly(FIRST, SECOND);
    assertThat(again.log(FIRST).orElseThrow().epochs()).containsExactly(new EpochEntry(3, 0));
    assertThat(again.loadHighWatermarks()).isEqualTo(Map.of(FIRST, 40L));
    again.close();

    LogStore third = open();
    assertThat(third.start().cleanShutdownEpoch()).isEmpty();
    third.close();
  }

  @Test
  void afterAKillOnlyWhatLiesAboveTheRecoveryPointIsScanned() throws IOException {
    LogStore store = withTwoLogs();
    PartitionLog first = store.log(FIRST).orElseThrow();
    first.flush();
    store.checkpointRecoveryPoints();
    append(first, 3);
    store.close();

    LogStore again = open();
    LogStore.StartReport report = again.start();
    assertThat(report.cleanShutdownEpoch()).isEmpty();
    assertThat(report.recoveries().getFirst().recoveryPoint()).isEqualTo(50);
    assertThat(report.recoveries().getFirst().logEndOffset()).isEqualTo(53);
    assertThat(again.log(FIRST).orElseThrow().durableOffset()).isEqualTo(53);
    again.close();
  }

  @Test
  void damageIsReportedAtEveryStartUntilItIsRepaired() throws IOException {
    withTwoLogs().closeCleanly(1);
    Path segment = root.resolve(FIRST.topicId() + "-0").resolve("00000000000000000000.log");
    byte[] content = Files.readAllBytes(segment);
    Files.write(segment, java.util.Arrays.copyOf(content, content.length - 10));

    for (int i = 0; i < 2; i++) {
      LogStore store = open();
      assertThat(store.start().isCorrupt()).isTrue();
      assertThat(store.isCorrupt(FIRST)).isTrue();
      assertThat(store.log(FIRST)).isEmpty();
      assertThat(store.log(SECOND)).isPresent();
      store.closeCleanly(2);
    }
    LogStore store = open();
    assertThat(store.start().cleanShutdownEpoch()).as("a store with damage does not shut down cleanly").isEmpty();
    PartitionLog repaired = store.repair(FIRST);
    assertThat(repaired.logEndOffset()).isPositive().isLessThan(50);
    repaired.startEpoch(4);
    append(repaired, 1);
    store.closeCleanly(3);
    LogStore last = open();
    assertThat(last.start().isCorrupt()).isFalse();
    last.close();
  }

  /** P43: rot in the midst of the log, found by a reader. A start that only looks at the end would not find it. */
  @Test
  void aLogThatWasGivenUpIsKnownToBeDamagedAndARepairReadsAllOfIt() throws IOException {
    LogStore store = withTwoLogs();
    store.log(FIRST).orElseThrow().flush();
    store.checkpointRecoveryPoints();
    Path segment = root.resolve(FIRST.topicId() + "-0").resolve("00000000000000000000.log");
    byte[] content = Files.readAllBytes(segment);
    content[content.length / 2] ^= 1;
    Files.write(segment, content);
    PartitionLog log = store.log(FIRST).orElseThrow();
    store.markCorrupt(log, "a bad\nbatch");
    store.markCorrupt(log, "once more");
    assertThat(store.log(FIRST)).isEmpty();
    assertThat(store.isCorrupt(FIRST)).isTrue();
    store.closeCleanly(1);

    LogStore again = open();
    LogStore.StartReport report = again.start();
    assertThat(report.isCorrupt()).isTrue();
    assertThat(report.recoveries().getFirst().corruption()).isEqualTo("a bad batch");
    assertThat(again.log(SECOND)).isPresent();
    PartitionLog repaired = again.repair(FIRST);
    assertThat(repaired.logEndOffset()).as("in the first of several segments").isPositive().isLessThan(9);
    assertThat(repaired.reader().verified(repaired.reader().read(0, 10_000, repaired.logEndOffset())).remaining())
        .isPositive();
    again.closeCleanly(2);

    LogStore last = open();
    assertThat(last.start().isCorrupt()).as("repaired").isFalse();
    last.close();
  }

  /**
   * A failure may be dealt with in several places at once, and the last of them come to it when the log is repaired
   * already.
   */
  @Test
  void aLateReportAboutAFailedLogLeavesTheNewOneAlone() throws IOException {
    LogStore store = withTwoLogs();
    PartitionLog failed = store.log(FIRST).orElseThrow();
    store.markCorrupt(failed, "a bad batch");
    PartitionLog repaired = store.repair(FIRST);
    store.markCorrupt(failed, "a bad batch");
    assertThat(store.log(FIRST)).containsSame(repaired);
    assertThat(store.isCorrupt(FIRST)).isFalse();
    assertThat(repaired.truncation().truncateTo(0)).isZero();
    store.close();
  }

  /** P44: however whole they look. */
  @Test
  void theLogsOfADirectoryThatIsNotTrustedStayClosed() throws IOException {
    withTwoLogs().closeCleanly(1);
    LogStore store = open();
    LogStore.StartReport report = store.start("it failed");
    assertThat(report.isCorrupt()).isTrue();
    assertThat(report.recoveries()).hasSize(2).allMatch(one -> "it failed".equals(one.corruption()));
    assertThat(store.logs()).isEmpty();
    store.setAside(FIRST);
    assertThat(store.create(metadata(FIRST, 7)).logEndOffset()).isZero();
    assertThat(store.repair(SECOND).logEndOffset()).isEqualTo(50);
    assertThat(store.hasCorruptLogs()).isFalse();
    store.close();
  }

  @Test
  void aDeletedReplicaLeavesNothingBehindAndMayComeBackEmpty() throws IOException {
    LogStore store = withTwoLogs();
    store.log(FIRST).orElseThrow().flush();
    store.checkpointRecoveryPoints();
    store.delete(List.of(FIRST, new TopicIdPartition(new UUID(1, 1), 9)));
    store.delete(List.of(FIRST));
    assertThat(store.log(FIRST)).isEmpty();
    assertThat(root.resolve(FIRST.topicId() + "-0")).doesNotExist();

    PartitionLog fresh = store.create(metadata(FIRST, 99));
    assertThat(fresh.logEndOffset()).isZero();
    assertThatThrownBy(() -> store.create(metadata(FIRST, 100))).isInstanceOf(IllegalStateException.class);
    store.setAside(SECOND);
    store.close();

    LogStore again = open();
    assertThat(again.start().isCorrupt()).isFalse();
    assertThat(again.log(FIRST).orElseThrow().incarnation()).isEqualTo(new UUID(5, 99));
    assertThat(again.log(SECOND)).isEmpty();
    again.close();
  }

  @Test
  void aTruncationBelowTheRecoveryPointIsNotTakenForDamage() throws IOException {
    LogStore store = withTwoLogs();
    PartitionLog log = store.log(FIRST).orElseThrow();
    log.flush();
    store.checkpointRecoveryPoints();
    log.truncation().truncateTo(12);
    store.close();

    LogStore again = open();
    assertThat(again.start().isCorrupt()).isFalse();
    assertThat(again.log(FIRST).orElseThrow().logEndOffset()).isEqualTo(12);
    again.close();
  }

  @Test
  void lostCheckpointsAreHintsOnly() throws IOException {
    withTwoLogs().closeCleanly(1);
    Files.writeString(root.resolve("recovery-point-checkpoint"), "garbage");
    Files.writeString(root.resolve("high-watermark-checkpoint"), "garbage");
    Files.writeString(root.resolve("clean-shutdown"), "garbage");

    LogStore store = open();
    LogStore.StartReport report = store.start();
    assertThat(report.cleanShutdownEpoch()).isEmpty();
    assertThat(report.isCorrupt()).isFalse();
    assertThat(store.loadHighWatermarks()).isEmpty();
    assertThat(store.log(FIRST).orElseThrow().logEndOffset()).isEqualTo(50);
    store.close();
  }
}
