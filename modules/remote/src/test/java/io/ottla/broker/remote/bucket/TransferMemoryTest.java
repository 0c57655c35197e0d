package io.ottla.broker.remote.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.remote.bucket.BucketException.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TransferMemoryTest {
  private static final int MIB = 1 << 20;
  private static final Content LARGE = Content.of(new byte[12 * MIB]);

  private final MemoryBucket stored = new MemoryBucket();
  private final TransferMemory memory = new TransferMemory(10 * MIB);
  private final Bucket bucket = new BoundedUploads(stored, memory);

  @Test
  void anUploadWaitsUntilItsPartFits() {
    AtomicReference<CompletableFuture<Void>> upload = new AtomicReference<>();
    memory.hold(2 * MIB, () -> {
      bucket.put("small", Content.of(new byte[MIB]));
      upload.set(CompletableFuture.runAsync(() -> bucket.put("large", LARGE), Thread::startVirtualThread));
      while (!memory.hasWaiters() && !upload.get().isDone()) {
        Thread.yield();
      }
      assertThat(stored.keys()).containsExactly("small");
    });
    upload.get().join();
    assertThat(stored.keys()).contains("large");
  }

  @Test
  void aHungDiskKeepsNeitherTheMemoryNorTheThreadsFromOtherDisksAndStartsNoTransfer() {
    TransferWorkers workers = new TransferWorkers("test", 2);
    AtomicBoolean hangs = new AtomicBoolean();
    CompletableFuture<Void> reading = new CompletableFuture<>();
    CompletableFuture<Void> diskResponds = new CompletableFuture<>();
    CompletableFuture<Void> blocked = CompletableFuture.runAsync(() -> memory.hold(10 * MIB, () -> {
      reading.complete(null);
      diskResponds.join();
    }), workers.onDisk(hangs::get));
    reading.join();
    CompletableFuture<Void> waiting =
        CompletableFuture.runAsync(() -> bucket.put("waiting", LARGE), workers.onDisk(hangs::get));
    while (!memory.hasWaiters()) {
      Thread.yield();
    }
    CompletableFuture<Void> healthy =
        CompletableFuture.runAsync(() -> bucket.put("healthy", LARGE), workers.onDisk(() -> false));

    hangs.set(true);
    workers.replaceBlockedThreads();
    assertThat(healthy).succeedsWithin(Duration.ofSeconds(10));
    assertThat(stored.keys()).containsExactly("healthy");

    hangs.set(false);
    workers.replaceBlockedThreads();
    diskResponds.complete(null);
    CompletableFuture.allOf(blocked, waiting).join();
    assertThat(stored.keys()).contains("waiting");
    workers.release();
  }

  @Test
  void aLargeUploadHoldsOnlyOnePart() {
    memory.hold(MIB, () -> bucket.put("large", LARGE));
    assertThat(stored.keys()).containsExactly("large");
  }

  @Test
  void aFailedUploadReleasesItsMemoryAndATransferAboveTheLimitRunsAlone() {
    try (var _ = stored.fail(Reason.UNAVAILABLE, _ -> true)) {
      assertThatThrownBy(() -> bucket.put("large", LARGE)).isInstanceOf(BucketException.class);
    }
    memory.hold(Long.MAX_VALUE, () -> stored.put("huge", LARGE));
    assertThat(stored.keys()).containsExactly("huge");
  }
}
