package io.ottla.broker.remote.bucket;

import io.ottla.broker.remote.bucket.BucketException.Reason;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A bucket in memory, with hooks for failures, hangs and late PUTs. It is thread-safe, and starts no threads. */
public final class MemoryBucket implements Bucket {
  private final NavigableMap<String, Stored> objects = new ConcurrentSkipListMap<>();
  private final ConcurrentLinkedQueue<Request> requests = new ConcurrentLinkedQueue<>();
  private final List<Consumer<Request>> hooks = new CopyOnWriteArrayList<>();
  private final List<Predicate<String>> delayedKeys = new CopyOnWriteArrayList<>();
  private final ConcurrentLinkedQueue<Runnable> latePuts = new ConcurrentLinkedQueue<>();
  private final LongSupplier wallMs;
  private volatile int pageSize = 1_000;

  public enum Operation {
    PUT,
    GET,
    LIST,
    DELETE
  }

  /** @param key the key, or the prefix of a listing */
  public record Request(Operation operation, String key) {}

  /** A fault that lasts until it is closed. */
  public interface Fault extends AutoCloseable {
    @Override
    void close();
  }

  @SuppressWarnings("ArrayRecordComponent")
  private record Stored(byte[] bytes, long modifiedMs) {}

  /** Creates a bucket in which every object has the time 0. */
  public MemoryBucket() {
    this(() -> 0);
  }

  public MemoryBucket(LongSupplier wallMs) {
    this.wallMs = wallMs;
  }

  public MemoryBucket pageSize(int entries) {
    pageSize = entries;
    return this;
  }

  /** Runs a hook before each request takes effect. The hook may throw, block, or change the bucket. */
  public Fault before(Consumer<Request> hook) {
    hooks.add(hook);
    return () -> hooks.remove(hook);
  }

  /** Fails the matching requests, which then have no effect. */
  public Fault fail(Reason reason, Predicate<Request> matches) {
    return before(request -> {
      if (matches.test(request)) {
        throw new BucketException(reason, "Injected failure of " + request + ".");
      }
    });
  }

  /** Blocks the matching requests. They continue when the fault is closed, and fail if they are interrupted. */
  public Fault hang(Predicate<Request> matches) {
    CountDownLatch released = new CountDownLatch(1);
    Fault hook = before(request -> {
      try {
        if (matches.test(request)) {
          released.await();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new BucketException(Reason.UNAVAILABLE, request + " was interrupted.", e);
      }
    });
    return () -> {
      hook.close();
      released.countDown();
    };
  }

  /** Lets the PUTs of the matching keys time out, and keeps their objects for {@link #completeLatePuts}. */
  public Fault delayPuts(Predicate<String> keys) {
    delayedKeys.add(keys);
    return () -> delayedKeys.remove(keys);
  }

  /** Stores the objects of the PUTs that have timed out, and returns their number. */
  public int completeLatePuts() {
    int count = 0;
    for (Runnable put = latePuts.poll(); put != null; put = latePuts.poll()) {
      put.run();
      count++;
    }
    return count;
  }

  /** Returns all requests so far, including those that failed or still hang. */
  public List<Request> requests() {
    return List.copyOf(requests);
  }

  public long count(Operation operation) {
    return requests.stream().filter(request -> request.operation() == operation).count();
  }

  public void clearRequests() {
    requests.clear();
  }

  /** Returns the keys in order. Like the following four methods, it is not a request and bypasses the hooks. */
  public List<String> keys() {
    return List.copyOf(objects.keySet());
  }

  public byte[] bytes(String key) {
    return Objects.requireNonNull(objects.get(key), key).bytes().clone();
  }

  public void store(String key, byte[] bytes) {
    objects.put(key, new Stored(bytes.clone(), wallMs.getAsLong()));
  }

  public void remove(String key) {
    objects.remove(key);
  }

  /** Flips one bit of an object. */
  public void corrupt(String key, int position) {
    byte[] bytes = bytes(key);
    bytes[position] ^= 1;
    store(key, bytes);
  }

  @Override
  public void put(String key, Content content) {
    byte[] bytes;
    try (InputStream in = content.open()) {
      bytes = in.readAllBytes();
      if (bytes.length != content.length()) {
        throw new EOFException("The content has " + bytes.length + " bytes instead of " + content.length());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    start(Operation.PUT, key);
    if (delayedKeys.stream().anyMatch(keys -> keys.test(key))) {
      latePuts.add(() -> store(key, bytes));
      throw new BucketException(Reason.UNAVAILABLE, "Injected timeout of the PUT of " + key + ".");
    }
    store(key, bytes);
  }

  @Override
  public InputStream get(String key, long position, long length) {
    if (position < 0 || (length <= 0 && length != TO_END)) {
      throw new IllegalArgumentException("Invalid range: " + length + " bytes at " + position);
    }
    start(Operation.GET, key);
    Stored stored = objects.get(key);
    if (stored == null) {
      throw BucketException.missing(key);
    }
    int size = stored.bytes().length;
    if (position >= size && !(position == 0 && length == TO_END)) {
      throw BucketException.tooShort(key, position + 1);
    }
    int end = (int) (length == TO_END ? size : Math.min(size, position + length));
    return new ByteArrayInputStream(Arrays.copyOfRange(stored.bytes(), (int) position, end));
  }

  @Override
  public Listing list(String prefix, boolean directories, @Nullable String after) {
    start(Operation.LIST, prefix);
    List<Entry> page = new ArrayList<>();
    String last = Objects.requireNonNullElse(after, "");
    for (Map.Entry<String, Stored> object : objects.subMap(prefix, prefix + Character.MAX_VALUE).entrySet()) {
      String key = object.getKey();
      int slash = directories ? key.indexOf('/', prefix.length()) : -1;
      Entry entry = slash >= 0 ? new Entry(key.substring(0, slash + 1), 0, 0)
          : new Entry(key, object.getValue().bytes().length, object.getValue().modifiedMs());
      if (entry.key().compareTo(last) > 0) {
        if (page.size() == pageSize) {
          return new Listing(page, last);
        }
        page.add(entry);
        last = entry.key();
      }
    }
    return new Listing(page, null);
  }

  @Override
  public void delete(String key) {
    start(Operation.DELETE, key);
    objects.remove(key);
  }

  private void start(Operation operation, String key) {
    Request request = new Request(operation, key);
    requests.add(request);
    hooks.forEach(hook -> hook.accept(request));
  }
}
