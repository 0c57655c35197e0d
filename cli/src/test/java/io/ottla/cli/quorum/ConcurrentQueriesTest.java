package io.ottla.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ConcurrentQueriesTest {
  private static final Duration FOREVER = Duration.ofHours(1);

  private static String query(String server) throws InterruptedException {
    if (server.equals("paused")) {
      new CountDownLatch(1).await();
    }
    return server;
  }

  @Test
  void aPausedServerGetsOnlyTheGracePeriodAfterAResponse() throws InterruptedException {
    assertThat(new ConcurrentQueries(FOREVER, Duration.ZERO).send(List.of("paused", "live"),
        ConcurrentQueriesTest::query, "live"::equals)).containsOnlyKeys("live");
  }

  @Test
  void aRefusedConnectionDoesNotShortenTheWaitForASlowServer() throws InterruptedException {
    CountDownLatch refused = new CountDownLatch(1);
    Thread caller = Thread.currentThread();

    Map<String, String> results = new ConcurrentQueries(FOREVER, Duration.ZERO).send(List.of("slow", "dead"), one -> {
      if (one.equals("slow")) {
        refused.await();
        while (caller.getState() != Thread.State.TIMED_WAITING && !Thread.interrupted()) {
          Thread.onSpinWait();
        }
      }
      return one;
    }, result -> {
      refused.countDown();
      return result.equals("slow");
    });

    assertThat(results).containsOnlyKeys("slow", "dead");
  }

  @Test
  void theLimitEndsTheWaitIfNoServerResponds() throws InterruptedException {
    assertThat(new ConcurrentQueries(Duration.ZERO, FOREVER).send(List.of("paused"), ConcurrentQueriesTest::query,
        "live"::equals)).isEmpty();
  }

  @Test
  void theExceptionOfAQueryReachesTheCaller() {
    RuntimeException failure = new IllegalArgumentException();

    assertThatThrownBy(() -> new ConcurrentQueries(FOREVER, FOREVER).send(List.of("live"), _ -> {
      throw failure;
    }, _ -> true)).isSameAs(failure);
  }
}
