package io.ottla.broker.remote.read;

import io.ottla.common.time.MonotonicClock;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Admission control for the chunk cache. A chunk is pinned from its request until its reader has passed it, and a
 * download starts only if its chunk fits beside the pinned ones. Readers are anonymous, so pins expire. Thread-safe.
 *
 * <ul>
 * <li>Prefetches may fill half of the cache, and new readers three quarters, in the order of their arrival.
 * <li>The rest is for batches that span chunks. Otherwise, each reader could hold one chunk and wait for a second.
 * <li>A reader that has waited long preempts the oldest pin. That wastes a download, so its rate is limited.
 * </ul>
 */
final class ChunkPins {
  /** A pin or a place in the queue expires this long after its last request. */
  static final long ABANDONED_MS = 30_000;
  /** The time for which a pin outlasts a read that may be its reader's only one. */
  static final long SINGLE_READ_MS = 5_000;
  /** The wait after which a reader may preempt a pin. */
  private static final long PATIENCE_MS = 5_000;
  private static final long OVERDUE_MS = 10_000;
  /** A waiting reader that has not retried for this long keeps its place, but others may pass it. */
  private static final long ABSENT_MS = 2_000;
  /** The delivery of this many bytes pays for the preemption of one byte. */
  private static final int PREEMPTION_COST = 4;
  /** If the readers are too slow to pay for preemptions, the pins still change hands within about this time. */
  private static final long ROTATION_MS = 300_000;
  private static final long EXPIRY_INTERVAL_MS = 100;

  enum Admission {
    ADMITTED,
    WAITING,
    OVERDUE
  }

  private record Waiter(long bytes, long sinceMs, long seenMs) {}

  private final ReadLimits limits;
  private final MonotonicClock clock;
  private final long newReaderLimit;
  private final long unpaidIntervalMs;
  /** The expiry time of each pin, oldest pin first. */
  private final Map<Chunk, Long> pins = new LinkedHashMap<>();
  /** The waiting readers by the last chunk that they need, in the order of their arrival. */
  private final Map<Chunk, Waiter> queue = new LinkedHashMap<>();
  /** The chunks in which reads have ended. Another read of such a chunk suggests a sequential reader. */
  private final LinkedHashSet<Chunk> visited = new LinkedHashSet<>();
  private long pinnedBytes;
  private long creditBytes;
  private long unpaidDueMs = Long.MIN_VALUE;
  private long expiryDueMs = Long.MIN_VALUE;

  ChunkPins(ReadLimits limits, MonotonicClock clock) {
    this.limits = limits;
    this.clock = clock;
    this.newReaderLimit = limits.cacheBytes() - Math.max(limits.chunkBytes(), limits.cacheBytes() / 4);
    this.unpaidIntervalMs = Math.min(OVERDUE_MS, ROTATION_MS * limits.chunkBytes() / limits.cacheBytes());
  }

  /**
   * Pins all or none of the consecutive chunks that one read needs.
   *
   * @param cached whether the read needs no download, in which case it is admitted even without pins
   */
  synchronized Admission acquire(List<Chunk> range, boolean cached) {
    long nowMs = expire();
    Chunk last = range.getLast();
    long bytes = range.stream().filter(chunk -> !pins.containsKey(chunk)).mapToLong(this::weight).sum();
    boolean continues = pins.containsKey(range.getFirst());
    long limit = continues ? limits.cacheBytes() : newReaderLimit;
    long ahead = continues ? 0 : bytesAheadOf(last, nowMs);
    if (bytes > 0 && pinnedBytes + ahead + bytes > limit) {
      if (cached) {
        return Admission.ADMITTED;
      }
      long waitedMs = enqueue(last, bytes, nowMs);
      boolean affordable = creditBytes >= PREEMPTION_COST * bytes || nowMs >= unpaidDueMs;
      // A batch that exceeds the whole reserve would wait in vain.
      boolean exceedsReserve = continues && pinnedBytes <= newReaderLimit;
      if (!exceedsReserve && (ahead > 0 || waitedMs < PATIENCE_MS || !affordable)) {
        return waitedMs < OVERDUE_MS ? Admission.WAITING : Admission.OVERDUE;
      }
      // While the reserve is in use, the excess over a new reader's limit can be many chunks.
      preempt(Math.min(pinnedBytes + bytes - limit, 2 * bytes), range, nowMs);
    }
    queue.remove(last);
    range.forEach(chunk -> pin(chunk, nowMs + ABANDONED_MS));
    return Admission.ADMITTED;
  }

  /** Pins a chunk that no reader has reached, and returns false if readers may need the space. */
  synchronized boolean acquireAhead(Chunk chunk) {
    long nowMs = expire();
    if (!pins.containsKey(chunk)
        && pinnedBytes + bytesAheadOf(chunk, nowMs) + weight(chunk) > limits.cacheBytes() / 2) {
      return false;
    }
    pin(chunk, nowMs + ABANDONED_MS);
    return true;
  }

  /**
   * Moves a reader's pin from the chunks that it has read to the chunk in which its next read starts.
   *
   * @param next null if the reader has finished the object
   * @param sequential whether the reader is known to have come from an earlier chunk
   */
  synchronized void onRead(List<Chunk> range, @Nullable Chunk next, int bytes, boolean sequential) {
    creditBytes = Math.min(creditBytes + bytes, PREEMPTION_COST * limits.cacheBytes() / 2);
    boolean held = pins.containsKey(range.getFirst());
    range.stream().filter(chunk -> next == null || chunk.position() < next.position()).forEach(this::release);
    if (next != null) {
      if (held) {
        pin(next, clock.millis() + (sequential || visited.contains(range.getFirst()) ? ABANDONED_MS : SINGLE_READ_MS));
      }
      visited.addLast(next);
      if (visited.size() > limits.maxChunks()) {
        visited.removeFirst();
      }
    }
  }

  /** Releases the chunks of a finished search, except those that a consumer may be reading. */
  synchronized void onSearched(List<Chunk> range) {
    range.stream().filter(chunk -> !visited.contains(chunk)).forEach(this::release);
  }

  synchronized boolean isPinned(Chunk chunk) {
    return pins.containsKey(chunk);
  }

  synchronized void release(Chunk chunk) {
    if (pins.remove(chunk) != null) {
      pinnedBytes -= weight(chunk);
    }
  }

  private void pin(Chunk chunk, long untilMs) {
    if (pins.put(chunk, untilMs) == null) {
      pinnedBytes += weight(chunk);
    }
  }

  /** A tiny chunk counts for more than its size, which bounds the number of pins. */
  private long weight(Chunk chunk) {
    return Math.max(chunk.length(), limits.cacheBytes() / limits.maxChunks());
  }

  /** Returns the space that earlier readers wait for. The sum stops when it exceeds the free space. */
  private long bytesAheadOf(Chunk chunk, long nowMs) {
    long bytes = 0;
    for (Map.Entry<Chunk, Waiter> entry : queue.entrySet()) {
      if (entry.getKey().equals(chunk) || bytes > Math.max(0, newReaderLimit - pinnedBytes)) {
        break;
      }
      bytes += nowMs - entry.getValue().seenMs() < ABSENT_MS ? entry.getValue().bytes() : 0;
    }
    return bytes;
  }

  /** Returns how long the reader has waited. */
  private long enqueue(Chunk chunk, long bytes, long nowMs) {
    Waiter known = queue.get(chunk);
    long sinceMs = known == null ? nowMs : known.sinceMs();
    if (known != null || queue.size() < limits.maxChunks()) {
      queue.put(chunk, new Waiter(bytes, sinceMs, nowMs));
    }
    return nowMs - sinceMs;
  }

  private void preempt(long bytes, List<Chunk> spared, long nowMs) {
    long before = pinnedBytes;
    for (Chunk chunk : List.copyOf(pins.keySet())) {
      if (before - pinnedBytes < bytes && !spared.contains(chunk)) {
        release(chunk);
      }
    }
    creditBytes = Math.max(0, creditBytes - PREEMPTION_COST * (before - pinnedBytes));
    unpaidDueMs = nowMs + unpaidIntervalMs;
  }

  /** Removes the abandoned pins and places, and returns the current time. */
  private long expire() {
    long nowMs = clock.millis();
    if (nowMs >= expiryDueMs) {
      expiryDueMs = nowMs + EXPIRY_INTERVAL_MS;
      pins.entrySet().stream().filter(pin -> pin.getValue() <= nowMs).map(Map.Entry::getKey).toList()
          .forEach(this::release);
      queue.values().removeIf(waiter -> nowMs - waiter.seenMs() >= ABANDONED_MS);
    }
    return nowMs;
  }
}
