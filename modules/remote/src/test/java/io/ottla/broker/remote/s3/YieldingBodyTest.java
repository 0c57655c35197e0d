package io.ottla.broker.remote.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class YieldingBodyTest {
  @Test
  void requestsRunBesideMoreUploadsThanCarriers() throws InterruptedException {
    int uploads = 4 * Runtime.getRuntime().availableProcessors();
    CountDownLatch started = new CountDownLatch(uploads);
    byte[] part = new byte[1 << 20];
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < uploads; i++) {
        var _ = threads.submit(() -> {
          started.countDown();
          while (!threads.isShutdown()) {
            new YieldingBody(new ByteArrayInputStream(part)).transferTo(OutputStream.nullOutputStream());
          }
          return true;
        });
      }

      assertThat(started.await(30, TimeUnit.SECONDS)).isTrue();
      // Each platform thread may submit to another queue of the scheduler.
      for (int i = 0; i < 20; i++) {
        CountDownLatch served = new CountDownLatch(1);
        Thread.ofPlatform().start(() -> Thread.startVirtualThread(served::countDown));
        assertThat(served.await(30, TimeUnit.SECONDS)).isTrue();
      }
    }
  }
}
