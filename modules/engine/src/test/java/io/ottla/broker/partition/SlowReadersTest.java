package io.ottla.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.record.BatchBuilder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SlowReadersTest {
  @Test
  void aBatchIsAppendedAndReplicatedWhileConsumersHoldAllTheirPermits() throws Exception {
    GuardedCluster cluster = new GuardedCluster();
    Partition leader = cluster.leader().partition;
    DirectoryIo io = leader.direct().io();
    CountDownLatch reading = new CountDownLatch(32);
    CompletableFuture<Boolean> diskResponds = new CompletableFuture<>();
    BatchBuilder batch = new BatchBuilder(0);
    batch.add(GuardedCluster.NOW, new byte[1], new byte[1], List.of());
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        for (int i = 0; i < 64; i++) {
          var _ = threads.submit(() -> io.request(() -> {
            reading.countDown();
            return diskResponds.join();
          }));
        }
        reading.await();

        Future<AppendOutcome> outcome = threads.submit(() -> {
          var appended = leader.append(batch.build(), -1, 1_000);
          cluster.replicate();
          return appended.join();
        });

        assertThat(outcome.get()).isInstanceOf(AppendOutcome.Ok.class);
        assertThat(threads.submit(() -> io.read(() -> "read, ") + io.call(() -> "flush")).get())
            .isEqualTo("read, flush");
      } finally {
        diskResponds.complete(true);
      }
    }
  }
}
