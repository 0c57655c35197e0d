package io.ottla.broker.records.tail;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TailWaitsTest {
  private final List<CompletableFuture<Object>> polls = new ArrayList<>();
  private final TailWaits waits = new TailWaits(_ -> {
    polls.add(new CompletableFuture<>());
    return polls.getLast();
  });

  private static List<ReadPosition> at(int partition, long offset) {
    return List.of(new ReadPosition(partition, new OffsetSpec.At(offset)));
  }

  @Test
  void anIdleLeaderKeepsItsLongPollWhileAnotherLeaderIsBusy() {
    for (int offset = 0; offset < 100; offset++) {
      CompletableFuture<Object> any = waits.any(List.of(at(0, 0), at(1, offset)));
      assertThat(any).isNotDone();
      polls.getLast().complete(true);
      assertThat(any).isDone();
    }
    assertThat(polls).hasSize(101);
    CompletableFuture<Object> any = waits.any(List.of(at(0, 0), at(1, 100)));
    polls.getFirst().complete(true);
    assertThat(any).isDone();
  }

  @Test
  void aLongPollThatEndedBetweenTwoWaitsIsStartedAgain() {
    waits.any(List.of(at(0, 0))).complete(true);
    polls.getFirst().complete(true);
    CompletableFuture<Object> any = waits.any(List.of(at(0, 0)));
    assertThat(polls).hasSize(2);
    polls.getLast().complete(true);
    assertThat(any).isDone();
  }

  @Test
  void longPollsEndWhenTheirPositionsChangeAndWhenTheyAreCleared() {
    waits.any(List.of(at(0, 0))).complete(true);
    assertThat(waits.any(List.of(at(0, 1)))).isNotDone();
    assertThat(polls.getFirst()).isDone();
    waits.clear();
    assertThat(polls.getLast()).isDone();
  }
}
