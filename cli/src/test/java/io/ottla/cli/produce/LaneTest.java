package io.ottla.cli.produce;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LaneTest {
  @Test
  void aSteadyStreamIsSentBeforeItFillsABatch() throws InterruptedException {
    int batchRecords = 50_000;
    Lane lane = new Lane(batchRecords, Integer.MAX_VALUE);
    try (ScheduledExecutorService stream = Executors.newSingleThreadScheduledExecutor()) {
      var _ = stream.scheduleWithFixedDelay(() -> lane.add(new InputRecord(1, null, null, null, null, List.of())), 0,
          200, TimeUnit.MICROSECONDS);
      assertThat(lane.nextBatch().size()).isBetween(1, batchRecords - 1);
    }
  }
}
