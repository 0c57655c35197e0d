package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.lifecycle.Leases;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.storage.FileSystemId;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.broker.DiskReport;
import io.ottla.common.wire.broker.DiskReport.Disk;
import io.ottla.common.wire.broker.DiskReport.LogSize;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskReporterTest {
  @Test
  void directoriesOnOneFileSystemCountItsSpaceOnce(@TempDir Path root) throws Exception {
    try (TestHost host = new TestHost(root, 1)) {
      List<LogDir> dirs = new ArrayList<>();
      for (String name : List.of("a", "b")) {
        Path path = Files.createDirectory(root.resolve(name));
        LogDir any = host.dirs.getFirst();
        dirs.add(new LogDir(path.toString(), any.id(), any.store(), any.manifest(), List.of(), any.io(),
            FileSystemId.of(path)));
      }
      dirs.forEach(LogDir::measureSpace);

      assertThat(DiskReporter.report(dirs, List.of()).capacityBytes()).isPositive()
          .isEqualTo(dirs.getFirst().usedBytes() + dirs.getFirst().freeBytes());
    }
  }

  @Test
  void aReportNamesTheDiskOfEachLog(@TempDir Path root) throws Exception {
    MetadataLog log = MetadataLog.withBrokers(1);
    UUID topic = log.create("t", 1, 1);
    try (TestHost host = new TestHost(root, log.image().broker(1).orElseThrow().brokerEpoch())) {
      Leases.grant(host.session);
      host.manager.metadata().onDelta(MetadataDelta.between(host.manager.metadata().image(), log.image()));
      host.manager.append(new TopicIdPartition(topic, 0), oneRecord(), 1, 60_000).get();
      LogDir own = host.dirs.getFirst();

      DiskReport report = DiskReporter.report(List.of(unmeasured(own), own), host.manager.hosted());

      assertThat(report.disks()).hasSize(2);
      assertThat(report.largestLogs()).extracting(LogSize::disk).containsExactly(1);
    }
  }

  @Test
  void aDiskWithMuchLessFreeSpaceIsTheLastChoiceForANewLog(@TempDir Path root) throws Exception {
    try (TestHost host = new TestHost(root, 1)) {
      LogDir any = host.dirs.getFirst();
      LogDir roomy = new LogDir(root.toString(), any.id(), any.store(), any.manifest(), List.of());
      roomy.measureSpace();
      roomy.replicaAdded();
      List<LogDir> dirs = List.of(unmeasured(any), roomy);

      assertThat(dirs.stream().min(LogDir.bySpace(dirs).thenComparingInt(LogDir::replicas))).contains(roomy);
    }
  }

  /** Returns a directory on another file system, which has no free space. */
  private static LogDir unmeasured(LogDir other) {
    return new LogDir("other", other.id(), other.store(), other.manifest(), List.of());
  }

  private static ByteBuffer oneRecord() {
    BatchBuilder batch = new BatchBuilder(100);
    batch.add(System.currentTimeMillis(), null, new byte[1], List.of());
    return batch.build();
  }

  @Test
  void aReportListsTheLargestLogsAndTheMeanOfTheOthers() throws IOException {
    DiskReport report = DiskReporter.summarize(List.of(new Disk(9, 8), new Disk(9, 1)),
        IntStream.rangeClosed(0, 5_000).mapToObj(number -> new LogSize(new UUID(1, 2), number, number, 1)).toList());

    assertThat(report.largestLogs()).hasSize(DiskReport.MAX_LOGS).allMatch(log -> log.bytes() > 3_000);
    assertThat(report.disks()).containsExactly(new Disk(9, 8), new Disk(9, 1));
    assertThat(report.otherLogBytes()).isEqualTo(1_500);
    assertThat(report.logBytes()).isEqualTo(5_000L * 5_001 / 2);
    assertThat(WireJson.read(WireJson.write(report), DiskReport.class)).isEqualTo(report);
  }
}
