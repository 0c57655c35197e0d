package io.ottla.broker.remote.status;

import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.replica.StorageMessages.BucketState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tests the bucket with a listing and a read when an operator requests the status, so that wrong credentials are
 * reported before the first upload. At most one test runs at a time, and its result is reused briefly. Thread-safe.
 */
public final class BucketProbe {
  private static final long REUSE_MS = 1_000;

  private final Bucket bucket;
  private final MonotonicClock clock;
  private final Duration patience;
  private @Nullable CompletableFuture<Result> latest;
  private long startedMs;

  /** @param error null if the state is OK */
  record Result(BucketState state, @Nullable String error) {}

  /** @param patience how long a caller waits for the result */
  public BucketProbe(Bucket bucket, MonotonicClock clock, Duration patience) {
    this.bucket = bucket;
    this.clock = clock;
    this.patience = patience;
  }

  /**
   * Starts the first test without waiting for it. A broker's first request loads the bucket's client, which can take
   * longer than a read waits for its records.
   */
  public synchronized void warmUp(String clusterId) {
    if (latest == null) {
      current(clusterId);
    }
  }

  Result test(String clusterId) {
    return current(clusterId).copy().completeOnTimeout(
        new Result(BucketState.UNAVAILABLE, "The bucket has not responded within " + patience.toMillis() + " ms."),
        patience.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  private synchronized CompletableFuture<Result> current(String clusterId) {
    if (latest == null || (latest.isDone() && clock.millis() - startedMs >= REUSE_MS)) {
      startedMs = clock.millis();
      latest =
          CompletableFuture.supplyAsync(() -> probe(clusterId), Thread.ofVirtual().name("ottla-bucket-probe")::start);
    }
    return latest;
  }

  private void read(Bucket.Entry entry) {
    try {
      bucket.read(entry.key(), 0, 1);
    } catch (BucketException e) {
      if (e.reason() != BucketException.Reason.MISSING) { // a newer checkpoint may have replaced this one
        throw e;
      }
    }
  }

  private Result probe(String clusterId) {
    try {
      bucket.list(clusterId + "/checkpoints/", true, null).entries().reversed().stream()
          .filter(entry -> entry.size() > 0).findFirst().ifPresent(this::read);
      return new Result(BucketState.OK, null);
    } catch (BucketException e) {
      return new Result(switch (e.reason()) {
        case NO_BUCKET -> BucketState.NO_BUCKET;
        case DENIED -> BucketState.DENIED;
        case MISSING, UNAVAILABLE, CORRUPT -> BucketState.UNAVAILABLE;
      }, e.getMessage());
    }
  }
}
