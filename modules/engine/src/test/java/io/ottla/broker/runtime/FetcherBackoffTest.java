package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.Endpoint;
import java.net.ConnectException;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The retries of a fetcher whose leader has crashed. */
class FetcherBackoffTest extends SteppedBrokers {
  private static final int PARTITIONS = 100;

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void removedPartitionsCauseNoRetries() {
    UUID topic = topic(PARTITIONS, 0, 1, 2);
    AtomicInteger requests = new AtomicInteger();
    CompletableFuture<FetcherLoop> fetcher = new CompletableFuture<>();
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    LeaderFetchCalls crashed = (_, _, _) -> {
      fetcher.join().remove(new TopicIdPartition(topic, requests.getAndIncrement()));
      thread.complete(Thread.currentThread());
      return CompletableFuture.failedFuture(new ConnectException());
    };
    FetchServices services = new FetchServices(this::readClock, broker(2).session,
        new FetchServices.FetchSettings(500, 1 << 20, 32 << 20, true, false, 1), crashed,
        _ -> Optional.of(new Endpoint(Endpoint.INTERNAL, "leader", 1)), new AtomicLong(), broker(2).failures::add,
        new MemoryBudget(1 << 20), BrokerThrottle.receiving(2, log::image, this::readClock));
    try (FetcherLoop loop = new FetcherLoop(new FetcherId(1, 0), services, new FetchHealth(), () -> 1)) {
      fetcher.complete(loop);
      loop.add(IntStream.range(0, PARTITIONS).mapToObj(number -> replica(2, topic, number)).toList());
      loop.start();
      while (thread.join().getState() != Thread.State.TIMED_WAITING) {
        Thread.onSpinWait();
      }
      assertThat(requests).as("the requests before the fetcher waits").hasValueLessThan(PARTITIONS);
    }
  }
}
