package io.ottla.broker.records.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PollWaitsTest {
  private final PollWaits waits = new PollWaits();
  private final CompletableFuture<Object> response = new CompletableFuture<>();

  @Test
  void aWaitEndsWithTheFirstResponse() {
    CompletableFuture<Object> wait = waits.any(List.of(new CompletableFuture<>(), response));
    assertThat(wait).isNotDone();
    response.completeExceptionally(new IllegalStateException("also a response"));
    assertThat(wait).isCompleted();
    assertThat(waits.size()).isZero();
  }

  @Test
  void anAbandonedWaitLeavesNoState() {
    waits.any(List.of(response)).complete(true);
    assertThat(waits.size()).isZero();
  }

  @Test
  void allWaitsEndBeforeTheBrokerStops() {
    CompletableFuture<Object> before = waits.any(List.of(response));
    waits.end();
    assertThat(before).isCompleted();
    assertThat(waits.any(List.of(response))).isCompleted();
    assertThat(waits.size()).isZero();
  }
}
