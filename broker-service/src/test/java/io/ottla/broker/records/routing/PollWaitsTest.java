package io.ottla.broker.records.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PollWaitsTest {
  private final PollWaits waits = new PollWaits();
  private final CompletableFuture<Object> answer = new CompletableFuture<>();

  @Test
  void aWaitEndsWithTheFirstAnswer() {
    CompletableFuture<Object> wait = waits.any(List.of(new CompletableFuture<>(), answer));
    assertThat(wait).isNotDone();
    answer.completeExceptionally(new IllegalStateException("also an answer"));
    assertThat(wait).isCompleted();
    assertThat(waits.size()).isZero();
  }

  @Test
  void aWaitThatWasGivenUpLeavesNothing() {
    waits.any(List.of(answer)).complete(true);
    assertThat(waits.size()).isZero();
  }

  @Test
  void allWaitsEndBeforeTheBrokerStops() {
    CompletableFuture<Object> before = waits.any(List.of(answer));
    waits.end();
    assertThat(before).isCompleted();
    assertThat(waits.any(List.of(answer))).isCompleted();
    assertThat(waits.size()).isZero();
  }
}
