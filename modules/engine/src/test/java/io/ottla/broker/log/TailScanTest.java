package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.port.NewPartition;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.segment.Segment;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TailScanTest {
  @Test
  void aFullDiskCostsOnlyIndexEntries() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    PartitionDirectory directory =
        disk.create(List.of(new NewPartition(Batches.METADATA, List.of(), Map.of()))).getFirst();
    Segment unindexed = Segment.create(directory, 0);
    for (int offset = 0; offset < 100; offset++) {
      unindexed.append(Batches.stamped(Batches.at(Batches.NOW + offset, "a"), offset, 0), Integer.MAX_VALUE);
    }
    unindexed.close();
    Segment segment = Segment.open(directory, 0);
    disk.setRoom(0);

    TailScan scan = new TailScan(segment, 0, 0, 100);
    scan.run(0);

    assertThat(scan.nextOffset()).isEqualTo(100);
    assertThat(segment.index().count()).isLessThan(99);
    assertThat(segment.largestTimestamp()).isEqualTo(Batches.NOW + 99);
    assertThat(segment.walkTo(98, segment.size()).baseOffset()).isEqualTo(98);
  }
}
