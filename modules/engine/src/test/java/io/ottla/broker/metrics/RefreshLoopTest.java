package io.ottla.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RefreshLoopTest {
  @Test
  void continuesAfterAFailedRefresh() throws InterruptedException {
    CountDownLatch refreshes = new CountDownLatch(2);
    Runnable failsOnce = () -> {
      refreshes.countDown();
      if (refreshes.getCount() == 1) {
        throw new IllegalStateException("the first refresh fails");
      }
    };
    try (RefreshLoop loop = new RefreshLoop("test", failsOnce, 1)) {
      loop.start();

      assertThat(refreshes.await(30, TimeUnit.SECONDS)).isTrue();
    }
  }
}
