package io.ottla.cli.produce;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A queue of records that must stay in order. At most one batch per lane is in flight, and the next batch consists of
 * the records that have arrived in the meantime. The reader thread adds records, and the lane's own thread takes them.
 */
final class Lane {
  private static final long LINGER_MS = 3;
  /** A steady stream never pauses, and would otherwise be held back until a batch is full. */
  private static final long MAX_LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private final LinkedBlockingQueue<InputRecord> queue = new LinkedBlockingQueue<>();
  private final int maxRecords;
  private final int maxBytes;
  private @Nullable InputRecord carriedOver;
  private volatile boolean closed;

  Lane(int maxRecords, int maxBytes) {
    this.maxRecords = maxRecords;
    this.maxBytes = maxBytes;
  }

  void add(InputRecord input) {
    queue.add(input);
  }

  /** Signals that no more records will be added. */
  void close() {
    closed = true;
  }

  /**
   * Returns the next batch in input order, or an empty list once the lane is closed and drained. Blocks until there is
   * a first record, and then lingers briefly for more.
   */
  List<InputRecord> nextBatch() throws InterruptedException {
    List<InputRecord> batch = new ArrayList<>();
    InputRecord first = first();
    long firstNanos = System.nanoTime();
    int bytes = 0;
    for (InputRecord next = first; next != null; next = more(firstNanos)) {
      if (!batch.isEmpty() && bytes + next.bytes() > maxBytes) {
        carriedOver = next;
        break;
      }
      batch.add(next);
      bytes += next.bytes();
      if (batch.size() == maxRecords)
        break;
    }
    return batch;
  }

  private @Nullable InputRecord first() throws InterruptedException {
    InputRecord carried = carriedOver;
    carriedOver = null;
    while (carried == null) {
      boolean last = closed;
      carried = queue.poll(last ? 0 : 20, TimeUnit.MILLISECONDS);
      if (last && carried == null)
        return null;
    }
    return carried;
  }

  private @Nullable InputRecord more(long firstNanos) throws InterruptedException {
    boolean lingers = !closed && System.nanoTime() - firstNanos < MAX_LINGER_NANOS;
    return queue.poll(lingers ? LINGER_MS : 0, TimeUnit.MILLISECONDS);
  }
}
