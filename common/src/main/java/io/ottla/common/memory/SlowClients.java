package io.ottla.common.memory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the part of a {@link MemoryBudget} that responses hold while they wait for their clients. Thread-safe.
 *
 * <p>A stream can read its page of records again. It may wait with that page only {@linkplain #tryKeepPage within a
 * share}, and otherwise drops the page first. Every other response is {@linkplain #watch watched}: while memory is
 * scarce, the connections that have stalled are closed until they hold no more than a second share.
 */
public final class SlowClients {
  private static final Logger LOG = LoggerFactory.getLogger(SlowClients.class);
  /** The time between two calls of {@link #check}. */
  public static final long CHECK_INTERVAL_MS = 500;
  /** A connection has stalled if a write has made no progress for this time. */
  public static final long STALL_MS = 3_000;
  /** The size of each share is 1/SHARE of the budget. */
  private static final int SHARE = 16;
  /** Memory is scarce if less than 1/SCARCE of the budget is available to reads. */
  private static final int SCARCE = 8;

  private final MemoryBudget budget;
  private final Set<Watch> watches = ConcurrentHashMap.newKeySet();
  private long keptBytes;
  /** Only the thread that calls {@link #check} uses this field. */
  private long refusedBefore;

  /** The connection to a client. Its methods are thread-safe and do not block. */
  public interface Connection {
    /** Returns whether a write is waiting for the client. */
    boolean isWriting();

    /** Returns a value that changes whenever the connection accepts data. */
    long progress();

    /** Makes the waiting write fail, so that its thread releases the memory and closes the connection. */
    void abort();
  }

  /** The registration of one connection. */
  public final class Watch implements AutoCloseable {
    private final Connection connection;
    private final LongSupplier heldBytes;
    private boolean wasWriting;
    private long progress;
    private long progressMs;

    private Watch(Connection connection, LongSupplier heldBytes) {
      this.connection = connection;
      this.heldBytes = heldBytes;
    }

    private boolean hasStalled(long nowMs) {
      boolean writing = connection.isWriting();
      long current = connection.progress();
      if (!writing || !wasWriting || current != progress) {
        progressMs = nowMs;
      }
      wasWriting = writing;
      progress = current;
      return nowMs - progressMs >= STALL_MS;
    }

    @Override
    public void close() {
      watches.remove(this);
    }
  }

  SlowClients(MemoryBudget budget) {
    this.budget = budget;
  }

  /** Returns whether a stream may wait for its client with a page. If so, it must call {@link #releasePage}. */
  public synchronized boolean tryKeepPage(long bytes) {
    if (keptBytes + bytes > budget.limit() / SHARE) {
      return false;
    }
    keptBytes += bytes;
    return true;
  }

  public synchronized void releasePage(long bytes) {
    keptBytes -= bytes;
  }

  /**
   * Watches a connection until the result is closed.
   *
   * @param heldBytes returns the memory that closing the connection would release; it must be thread-safe
   */
  public Watch watch(Connection connection, LongSupplier heldBytes) {
    Watch watch = new Watch(connection, heldBytes);
    watches.add(watch);
    return watch;
  }

  /** Closes stalled connections if memory is scarce. One thread calls this method periodically. */
  public void check(long nowMs) {
    List<Watch> stalled = new ArrayList<>();
    for (Watch watch : watches) {
      if (watch.hasStalled(nowMs)) {
        stalled.add(watch);
      }
    }
    long refused = budget.refused();
    if (refused != refusedBefore || budget.available(MemoryUse.READ, 0, true) < budget.limit() / SCARCE) {
      abortBeyondShare(stalled);
    }
    refusedBefore = refused;
  }

  /** Spares the connections with the most recent progress, because their clients are the likeliest to be reading. */
  private void abortBeyondShare(List<Watch> stalled) {
    stalled.sort(Comparator.comparingLong((Watch watch) -> watch.progressMs).reversed());
    long freeBytes = budget.limit() / SHARE;
    long releasedBytes = 0;
    int aborted = 0;
    for (Watch watch : stalled) {
      long bytes = watch.heldBytes.getAsLong();
      if (bytes <= freeBytes) {
        freeBytes -= bytes;
      } else if (watches.remove(watch)) {
        watch.connection.abort();
        releasedBytes += bytes;
        aborted++;
      }
    }
    if (aborted > 0) {
      LOG.warn("event=stalled_clients_closed connections={} bytes={} remedy=\"check why clients do not read their "
          + "responses, or raise the broker's heap size\"", aborted, releasedBytes);
    }
  }
}
