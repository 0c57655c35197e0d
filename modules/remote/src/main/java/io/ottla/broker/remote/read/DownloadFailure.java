package io.ottla.broker.remote.read;

import io.ottla.broker.partition.RemotePending;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.time.MonotonicClock;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The reason why a download has failed. Consumers get a general message, because the details name the bucket. */
enum DownloadFailure {
  UNAVAILABLE("The records are in tiered storage, and the bucket is unavailable. Retry the request."),
  CACHE("The records are in tiered storage, and the broker cannot write to its chunk cache. Retry the request."),
  /**
   * The object was missing or corrupt in one attempt. That is also the result if the transfer was faulty, or if this
   * broker has not learned yet that the object was deleted.
   */
  SUSPECT("The records are in tiered storage, and the bucket has not returned their object. Retry the request."),
  CORRUPT("The records are in tiered storage, and their object is missing or corrupt. An operator must restore the "
      + "object, which 'ottla storage status' names, or the consumer must seek past it.");

  private final String message;

  DownloadFailure(String message) {
    this.message = message;
  }

  /** @param retry completes when another attempt has ended or may start */
  OttlaException forReader(CompletableFuture<?> retry) {
    return this == CORRUPT ? corrupt() : new RemotePending(
        this == SUSPECT ? ErrorCode.REMOTE_READ_PENDING : ErrorCode.REMOTE_STORAGE_UNAVAILABLE, message, retry);
  }

  static OttlaException corrupt() {
    return ErrorCode.REMOTE_OBJECT_CORRUPT.exception(CORRUPT.message);
  }

  /** Classifies failures, and reports them to operators. Thread-safe. */
  static final class Reporter {
    private static final Logger LOG = LoggerFactory.getLogger(Reporter.class);
    private static final long LOG_INTERVAL_MS = 10_000;
    /** For this long, the downloads of other objects do not clear the error of a corrupt one. */
    private static final long KEEP_CORRUPTION_MS = 600_000;

    private final RemoteStatus status;
    private final MonotonicClock clock;
    private long nextLogMs = Long.MIN_VALUE;
    private long corruptUntilMs = Long.MIN_VALUE;

    Reporter(RemoteStatus status, MonotonicClock clock) {
      this.status = status;
      this.clock = clock;
    }

    synchronized void succeeded() {
      if (clock.millis() >= corruptUntilMs) {
        status.succeeded(RemoteStatus.Activity.READ);
      }
    }

    /** @param previous the failure of the last attempt for this key, or null */
    synchronized DownloadFailure failed(Object key, RuntimeException error, @Nullable DownloadFailure previous) {
      DownloadFailure failure = switch (error) {
        case BucketException e when e.reason() == Reason.MISSING || e.reason() == Reason.CORRUPT ->
            previous == SUSPECT || previous == CORRUPT ? CORRUPT : SUSPECT;
        case UncheckedIOException _ -> CACHE;
        default -> UNAVAILABLE;
      };
      if (failure == SUSPECT) {
        return failure;
      }
      long nowMs = clock.millis();
      status.failed(RemoteStatus.Activity.READ, String.valueOf(error.getMessage()));
      if (failure == CORRUPT) {
        corruptUntilMs = nowMs + KEEP_CORRUPTION_MS;
      }
      if (failure == CORRUPT && previous == SUSPECT) {
        status.add(RemoteStatus.Counter.CORRUPT_OBJECTS, 1);
        LOG.error("event=remote_object_corrupt object=\"{}\" reason=\"{}\"", key, error.getMessage());
      } else if (nowMs >= nextLogMs) {
        nextLogMs = nowMs + LOG_INTERVAL_MS;
        LOG.warn("event=remote_read_failed object=\"{}\" reason=\"{}\"", key, error.toString());
      }
      return failure;
    }
  }
}
