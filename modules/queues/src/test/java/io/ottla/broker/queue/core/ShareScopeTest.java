package io.ottla.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.PackedRecords;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordMemory;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShareScopeTest {
  private final QueueFixture queue = new QueueFixture(1, QueueFixture.SETTINGS);

  /** Caches three batches of four records. */
  ShareScopeTest() {
    queue.produceMany(0, 12);
    queue.read(queue.cache.planAdmission(1, 12, queue.now()));
    PackedRecords.Builder records = new PackedRecords.Builder();
    for (int base = 0; base < 12; base += 4) {
      BatchBuilder builder = new BatchBuilder(0);
      for (int i = 0; i < 4; i++) {
        builder.add(0, null, null, List.of());
      }
      ByteBuffer batch = builder.build();
      BatchFormat.stamp(batch, 0, base, 0);
      RecordBatches.visit(batch, 0, Long.MAX_VALUE, RecordMemory.UNLIMITED, cursor -> {
        records.add(cursor, List.of());
        return true;
      });
    }
    ShareScope.markBatches(queue.state, 0, records.build().subList(1, 12));
  }

  private List<Long> lease(int maxRecords, int batchLimit) {
    return new ShareScope(List.of(0), batchLimit, 0, (_, _) -> 0).select(queue.state, queue.cache, maxRecords, 1_000)
        .lease(1, 1_000, queue.now()).stream().map(message -> message.record().offset()).toList();
  }

  @Test
  void aFetchCompletesItsLastBatchUpToTheBatchLimit() {
    assertThat(lease(1, 1)).containsExactly(0L);
    assertThat(lease(1, 100)).containsExactly(1L, 2L, 3L);
    assertThat(lease(4, 100)).containsExactly(4L, 5L, 6L, 7L);
    assertThat(lease(1, 2)).containsExactly(8L, 9L);
  }

  @Test
  void aPausedQueueLeasesNothingFromItsCache() {
    queue.state.update(queue.state.definition().pausing(true));
    assertThat(lease(1, 1)).isEmpty();
  }
}
