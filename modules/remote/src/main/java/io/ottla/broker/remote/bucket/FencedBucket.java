package io.ottla.broker.remote.bucket;

import io.ottla.common.time.MonotonicClock;
import java.io.InputStream;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A decorator that rejects all changes while this cluster has an {@link AdoptionMarker}, or while the marker cannot be
 * read. The marker's absence is cached briefly, and an idle broker sends no requests. Thread-safe.
 */
public final class FencedBucket implements Bucket {
  static final long DELETE_CHECK_MS = 1_000;
  /** A late upload only leaves an orphan, so its check may be older. */
  static final long PUT_CHECK_MS = 10_000;

  private final Bucket bucket;
  private final Supplier<String> clusterId;
  private final MonotonicClock clock;
  /** The start of the last check, unless that check has failed. */
  private volatile long absentAtMs = Long.MIN_VALUE;

  public FencedBucket(Bucket bucket, Supplier<String> clusterId, MonotonicClock clock) {
    this.bucket = bucket;
    this.clusterId = clusterId;
    this.clock = clock;
  }

  @Override
  public void put(String key, Content content) {
    requireUnfenced(PUT_CHECK_MS);
    bucket.put(key, content);
  }

  @Override
  public InputStream get(String key, long position, long length) {
    return bucket.get(key, position, length);
  }

  @Override
  public Listing list(String prefix, boolean directories, @Nullable String after) {
    return bucket.list(prefix, directories, after);
  }

  @Override
  public void delete(String key) {
    requireUnfenced(DELETE_CHECK_MS);
    bucket.delete(key);
  }

  private void requireUnfenced(long maxAgeMs) {
    long nowMs = clock.millis();
    if (absentAtMs <= nowMs - maxAgeMs) {
      absentAtMs = Long.MIN_VALUE;
      AdoptionMarker.requireAbsent(bucket, clusterId.get());
      absentAtMs = nowMs;
    }
  }
}
