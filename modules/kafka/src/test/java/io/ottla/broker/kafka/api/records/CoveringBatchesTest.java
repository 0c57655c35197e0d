package io.ottla.broker.kafka.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.partition.CoveringBatches;
import io.ottla.broker.partition.CoveringBatches.Range;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Reads from a log with 30 batches of 10 records. */
class CoveringBatchesTest {
  private final TestBroker broker = new TestBroker();

  CoveringBatchesTest() {
    broker.create("a", 1);
    TestClient producer = new TestClient(broker);
    for (int batch = 0; batch < 30; batch++) {
      BatchBuilder builder = new BatchBuilder(0);
      for (int i = 0; i < 10; i++) {
        builder.add(TestBroker.NOW, null, new byte[10], List.of());
      }
      producer.produce("a", builder.build());
    }
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private CoveringBatches read(int maxBytes, boolean atLeastOne, Range... ranges) {
    return CoveringBatches.read(broker.partition(broker.id("a", 0)).direct(), List.of(ranges), maxBytes, atLeastOne,
        HeldMemory.unlimited());
  }

  private static List<Long> baseOffsets(CoveringBatches found) {
    return RecordBatches.verified(found.batches()).stream().map(RecordBatch::baseOffset).toList();
  }

  @Test
  void onlyTheBatchesWithTheOffsetsAreReturned() {
    CoveringBatches found =
        read(1 << 20, true, new Range(5, 12), new Range(14, 14), new Range(41, 49), new Range(255, 260));
    assertThat(baseOffsets(found)).containsExactly(0L, 10L, 40L, 250L, 260L);
    assertThat(found.end()).isEqualTo(270);
  }

  @Test
  void onlyTheFirstBatchOfAResponseExceedsTheLimit() {
    CoveringBatches found = read(1, true, new Range(5, 25));
    assertThat(baseOffsets(found)).containsExactly(0L);
    assertThat(found.end()).isEqualTo(10);
    assertThat(read(1, false, new Range(5, 25)).end()).isZero();
  }

  @Test
  void offsetsBeyondTheHighWatermarkAreNotCovered() {
    assertThat(read(1 << 20, true, new Range(295, 305), new Range(400, 400)).end()).isEqualTo(300);
  }
}
