package io.ottla.broker.records.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.process.EventLoop;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BatchSenderTest {
  private final BatchSender sender = new BatchSender(EventLoop.NONE);

  /** An append that rolls a segment, or that is the first guarded append of its log, waits for the disk. */
  @ParameterizedTest
  @ValueSource(ints = {16, 100, 1_000})
  @Timeout(60)
  void appendsThatWaitForTheDiskRunConcurrently(int partitions) throws InterruptedException {
    AtomicLong nowMs = new AtomicLong();
    CompletableFuture<Boolean> firstBlocked = new CompletableFuture<>();
    EventLoop loop = new EventLoop(nowMs::get, new EventLoop.Driver() {
      @Override
      public void schedule(Runnable watchdog, long delayMs) {
        var _ = firstBlocked.thenRun(() -> {
          nowMs.addAndGet(delayMs);
          watchdog.run();
        });
      }
    });
    BatchSender inLoop = new BatchSender(loop);
    CountDownLatch blocked = new CountDownLatch(partitions);
    CompletableFuture<Boolean> disk = new CompletableFuture<>();
    Runnable append = () -> {
      firstBlocked.complete(true);
      blocked.countDown();
      disk.join();
    };
    for (int partition = 0; partition < partitions; partition += 2) {
      inLoop.schedule(append);
      inLoop.scheduleInGroup(new TopicIdPartition(new UUID(1, 1), partition), 1, append);
    }

    inLoop.wakeUp();
    Thread.startVirtualThread(loop::runIteration);

    assertThat(blocked.await(30, TimeUnit.SECONDS)).isTrue();
    disk.complete(true);
  }

  @Test
  void batchesLingerForOneMillisecondOnlyWhileOthersAreInFlight() {
    assertThat(sender.lingerNanos()).isZero();
    sender.batchStarted();
    sender.batchStarted();
    assertThat(sender.lingerNanos()).isEqualTo(1_000_000);
    sender.batchEnded();
    assertThat(sender.lingerNanos()).isEqualTo(1_000_000);
    sender.batchEnded();
    assertThat(sender.lingerNanos()).isZero();
  }
}
