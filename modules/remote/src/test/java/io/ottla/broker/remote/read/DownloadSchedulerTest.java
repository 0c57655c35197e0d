package io.ottla.broker.remote.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The contract of the real scheduler and its fake. */
@Timeout(120)
class DownloadSchedulerTest {
  private final ManualDownloads manual = new ManualDownloads();
  private final DownloadScheduler threads = new DownloadThreads(() -> 0);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPoolRunsTasksUntilItIsClosed(boolean real) throws InterruptedException {
    DownloadScheduler.Pool pool = (real ? threads : manual).newPool("test", 1);
    CountDownLatch before = new CountDownLatch(1);
    pool.execute(before::countDown);
    manual.runAll();
    before.await();

    pool.close();
    CountDownLatch after = new CountDownLatch(1);
    pool.execute(after::countDown);
    manual.runAll();
    assertThat(after.getCount()).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTimerCompletesAfterItsDelay(boolean real) throws Exception {
    DownloadScheduler scheduler = real ? threads : manual;
    List<CompletableFuture<Boolean>> timers = List.of(scheduler.after(3_600_000), scheduler.after(1));
    manual.advance(1);
    assertThat(timers.getLast().get()).isTrue();
    assertThat(timers.getFirst()).isNotDone();
  }

  @Test
  void realTasksOverlapAndAreInterruptedByTheClose() throws InterruptedException {
    CountDownLatch started = new CountDownLatch(32);
    CountDownLatch interrupted = new CountDownLatch(32);
    try (DownloadScheduler.Pool pool = threads.newPool("test", 32)) {
      for (int i = 0; i < 32; i++) {
        pool.execute(() -> {
          started.countDown();
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            interrupted.countDown();
          }
        });
      }
      started.await();
    }
    interrupted.await();
  }
}
