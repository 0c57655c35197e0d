package io.ottla.broker.remote.read;

import io.ottla.broker.partition.RemotePending;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.time.MonotonicClock;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A loading LRU cache with its own threads. All readers of a key share one download, which continues when they stop
 * waiting. A failure is cached briefly, so that readers do not flood a failing bucket. Thread-safe.
 */
final class Downloads<K, V> implements AutoCloseable {
  /** After this time, readers stop treating a download as about to end. */
  static final long OVERDUE_MS = 2_000;
  /** After this time, a failure no longer predicts the result of the next attempt. */
  private static final long FORGET_FAILURE_MS = 30_000;
  private static final int QUEUED_PER_THREAD = 3;

  /**
   * @param name the name of the threads
   * @param size returns what a value counts towards {@code maxBytes}
   * @param onEvicted releases a value; it is called without the lock
   * @param pinned selects the keys that are evicted last; it is called with the lock
   */
  record Shape<K, V>(String name, int threads, long maxBytes, int maxEntries, ToLongFunction<V> size,
      Consumer<V> onEvicted, Predicate<K> pinned) {}

  private final class Entry {
    private @Nullable V value;
    private long bytes;
    private boolean loading;
    private boolean started;
    private long sinceMs;
    /** Completes when the download ends or, after a failure, when the next attempt may start. */
    private CompletableFuture<Boolean> next = CompletableFuture.completedFuture(true);
    private @Nullable DownloadFailure failure;
  }

  private final Shape<K, V> shape;
  private final DownloadScheduler scheduler;
  private final MonotonicClock clock;
  private final long retryMs;
  private final DownloadFailure.Reporter reporter;
  private final DownloadScheduler.Pool threads;
  private final LinkedHashMap<K, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
  private CompletableFuture<Boolean> anyEnded = new CompletableFuture<>();
  private long bytes;
  private int loading;
  /** When a download last succeeded, or the first of the current downloads was requested. */
  private long progressMs;

  Downloads(Shape<K, V> shape, DownloadScheduler scheduler, long retryMs, DownloadFailure.Reporter reporter) {
    this.shape = shape;
    this.scheduler = scheduler;
    this.clock = scheduler.clock();
    this.retryMs = retryMs;
    this.reporter = reporter;
    this.threads = scheduler.newPool(shape.name(), shape.threads());
  }

  /**
   * Returns the cached value. Otherwise, starts its download if possible, and throws.
   *
   * @param reservedBytes the space to free before the download starts
   * @throws io.ottla.common.error.OttlaException {@link RemotePending}, or REMOTE_OBJECT_CORRUPT
   */
  synchronized V get(K key, long reservedBytes, Supplier<V> download) {
    Entry entry = entries.get(key);
    if (entry != null && entry.value != null) {
      return entry.value;
    }
    if (entry == null || (!entry.loading && entry.next.isDone())) {
      if (isSaturated()) {
        throw pending(progressMs, anyEnded);
      }
      entry = start(key, entry, reservedBytes, download);
    }
    throw entry.failure != null ? entry.failure.forReader(entry.next)
        : pending(entry.started ? entry.sinceMs : progressMs, entry.next);
  }

  /** Starts a download that no reader waits for, unless the key is known. */
  synchronized void prefetch(K key, long reservedBytes, Supplier<V> download) {
    if (!entries.containsKey(key) && !isSaturated()) {
      start(key, null, reservedBytes, download);
    }
  }

  /** Returns the value if it is cached, and starts no download. */
  synchronized @Nullable V peek(K key) {
    Entry entry = entries.get(key);
    return entry == null ? null : entry.value;
  }

  /** Returns a future that completes when no download of the key is in progress, or soon after. */
  synchronized CompletableFuture<?> settled(K key) {
    Entry entry = entries.get(key);
    return entry != null && entry.loading ? entry.next : CompletableFuture.completedFuture(true);
  }

  /** Returns the number of downloads that are queued or running. */
  synchronized int inProgress() {
    return loading;
  }

  synchronized long bytes() {
    return bytes;
  }

  /** Removes a value that has turned out to be unusable. */
  void invalidate(K key, V value) {
    synchronized (this) {
      Entry entry = entries.get(key);
      if (entry == null || !value.equals(entry.value)) {
        return;
      }
      entries.remove(key);
      bytes -= entry.bytes;
    }
    shape.onEvicted().accept(value);
  }

  /** Evicts values until this many bytes fewer are cached. */
  void shrinkBy(long excess) {
    List<V> evicted;
    synchronized (this) {
      evicted = evictTo(bytes - excess, null);
    }
    evicted.forEach(shape.onEvicted());
  }

  private boolean isSaturated() {
    return loading >= QUEUED_PER_THREAD * shape.threads();
  }

  private RemotePending pending(long sinceMs, CompletableFuture<?> ended) {
    return clock.millis() - sinceMs < OVERDUE_MS
        ? new RemotePending(ErrorCode.REMOTE_READ_PENDING,
            "The broker is downloading the records from tiered storage. Retry the request.", ended)
        : new RemotePending(ErrorCode.REMOTE_STORAGE_UNAVAILABLE,
            "The records are in tiered storage, and the bucket has not delivered them in time. Retry the request.",
            ended);
  }

  private Entry start(K key, @Nullable Entry failed, long reservedBytes, Supplier<V> download) {
    long nowMs = clock.millis();
    Entry entry = new Entry();
    entry.failure = failed != null && nowMs - failed.sinceMs < FORGET_FAILURE_MS ? failed.failure : null;
    entry.loading = true;
    entry.next = new CompletableFuture<>();
    entries.put(key, entry);
    progressMs = loading++ == 0 ? nowMs : progressMs;
    threads.execute(() -> run(key, entry, reservedBytes, download));
    return entry;
  }

  private void run(K key, Entry entry, long reservedBytes, Supplier<V> download) {
    List<V> evicted;
    DownloadFailure previous;
    synchronized (this) {
      entry.started = true;
      entry.sinceMs = clock.millis();
      previous = entry.failure;
      evicted = resize(entry, reservedBytes);
    }
    evicted.forEach(shape.onEvicted());
    try {
      V value = download.get();
      reporter.succeeded();
      end(entry, value, null);
    } catch (RuntimeException e) {
      end(entry, null, reporter.failed(key, e, previous));
    }
  }

  private void end(Entry entry, @Nullable V value, @Nullable DownloadFailure failure) {
    List<V> evicted;
    List<CompletableFuture<Boolean>> ended;
    synchronized (this) {
      ended = List.of(entry.next, anyEnded);
      anyEnded = new CompletableFuture<>();
      loading--;
      entry.loading = false;
      entry.value = value;
      entry.failure = failure;
      entry.sinceMs = clock.millis();
      if (value == null) {
        entry.next = scheduler.after(retryMs);
      } else {
        progressMs = entry.sinceMs;
      }
      evicted = resize(entry, value == null ? 0 : shape.size().applyAsLong(value));
    }
    ended.forEach(future -> future.complete(true));
    evicted.forEach(shape.onEvicted());
  }

  private List<V> resize(Entry entry, long newBytes) {
    bytes += newBytes - entry.bytes;
    entry.bytes = newBytes;
    return evictTo(shape.maxBytes(), entry);
  }

  private List<V> evictTo(long maxBytes, @Nullable Entry kept) {
    List<V> evicted = new ArrayList<>();
    evictTo(maxBytes, kept, shape.pinned(), evicted);
    evictTo(maxBytes, kept, _ -> false, evicted);
    return evicted;
  }

  private void evictTo(long maxBytes, @Nullable Entry kept, Predicate<K> spared, List<V> evicted) {
    Iterator<Map.Entry<K, Entry>> oldestFirst = entries.entrySet().iterator();
    while ((bytes > maxBytes || entries.size() > shape.maxEntries()) && oldestFirst.hasNext()) {
      Map.Entry<K, Entry> oldest = oldestFirst.next();
      Entry entry = oldest.getValue();
      if (!entry.loading && !entry.equals(kept) && !spared.test(oldest.getKey())) {
        oldestFirst.remove();
        bytes -= entry.bytes;
        if (entry.value != null) {
          evicted.add(entry.value);
        }
      }
    }
  }

  @Override
  public void close() {
    threads.close();
  }
}
