package io.ottla.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.process.EventLoop;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Replication must continue while client requests occupy all carriers of the virtual threads. */
@Isolated
class ReplicaLockTest {
  private static final Duration HANG = Duration.ofSeconds(30);

  @SuppressWarnings("NullAway") // No request waits, so the waiters need no replica.
  private final ReplicaLock lock = new ReplicaLock(new DirectoryIo("test"), new Waiters(null));
  private volatile boolean carriersBusy = true;

  @AfterEach
  void freeCarriers() {
    carriersBusy = false;
  }

  @Test
  void aWriterThatWaitsForACarrierDoesNotHoldTheLock() {
    CompletableFuture<Boolean> writing = new CompletableFuture<>();
    CompletableFuture<Boolean> write = onVirtualThread(() -> lock.forWrite(DirectoryIo.LONG_STALL_MS, () -> {
      occupyCarriers();
      return writing.complete(true);
    }));
    assertThat(writing).succeedsWithin(HANG);

    assertThat(CompletableFuture.supplyAsync(() -> lock.call(() -> true), EventLoop.WORKERS))
        .succeedsWithin(HANG);
    freeCarriers();
    assertThat(write).succeedsWithin(HANG);
  }

  @Test
  void aPlatformThreadOvertakesAWaiterThatHasNoCarrier() {
    CompletableFuture<Boolean> flushed = new CompletableFuture<>();
    lock.run(() -> {
      awaitParked(Thread.startVirtualThread(() -> lock.run(() -> {})));
      occupyCarriers();
      awaitParked(Thread.ofPlatform().daemon().start(() -> lock.run(() -> flushed.complete(true))));
    });

    assertThat(flushed).succeedsWithin(HANG);
  }

  @Test
  void theWorkersOfAnEventLoopNeedNoCarrier() {
    occupyCarriers();
    assertThat(CompletableFuture.supplyAsync(() -> true, EventLoop.NONE.workers())).succeedsWithin(HANG);
  }

  @Test
  void theHolderCanWrite() {
    assertThat(onVirtualThread(() -> lock.call(() -> lock.forWrite(DirectoryIo.LONG_STALL_MS, () -> 1))))
        .succeedsWithin(HANG).isEqualTo(1);
  }

  @Test
  void aFailedWriteReleasesTheLock() {
    IllegalStateException failure = new IllegalStateException("injected");
    assertThatThrownBy(onVirtualThread(() -> lock.forWrite(DirectoryIo.LONG_STALL_MS, () -> {
      throw failure;
    }))::join).hasCause(failure);

    assertThat(lock.unlessStalled(0, () -> true, () -> false)).isTrue();
    assertThat(onVirtualThread(() -> lock.forWrite(DirectoryIo.LONG_STALL_MS, () -> 1))).succeedsWithin(HANG);
  }

  private static <T> CompletableFuture<T> onVirtualThread(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, Thread::startVirtualThread);
  }

  private static void awaitParked(Thread thread) {
    for (Thread.State state = thread.getState(); state != Thread.State.WAITING
        && state != Thread.State.TIMED_WAITING; state = thread.getState()) {
      Thread.onSpinWait();
    }
  }

  private void occupyCarriers() {
    int carriers = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class).getParallelism();
    Semaphore started = new Semaphore(0);
    for (int i = 0; i < carriers; i++) {
      Thread.startVirtualThread(() -> {
        started.release();
        while (carriersBusy) {
          Thread.onSpinWait();
        }
      });
    }
    started.acquireUninterruptibly(carriers);
  }
}
