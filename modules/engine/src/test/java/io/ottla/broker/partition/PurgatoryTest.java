package io.ottla.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.heap.HeapPlan;
import java.util.List;
import org.junit.jupiter.api.Test;

class PurgatoryTest {
  @Test
  void everyBatchThatFitsIntoTheMemoryBudgetIsAdmitted() {
    for (long heap : List.of(320L << 20, 4L << 30)) {
      long batches = new HeapPlan(heap).requests() / 640;
      try (Purgatory purgatory = new Purgatory(heap)) {
        long admitted = 0;
        while (admitted <= 2 * batches && purgatory.admit()) {
          admitted++;
        }

        assertThat(admitted).isBetween(batches, 2 * batches);
        purgatory.release();
        assertThat(purgatory.admit()).isTrue();
      }
    }
  }
}
