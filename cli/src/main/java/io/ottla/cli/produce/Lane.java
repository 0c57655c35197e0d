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
    int bytes = 0;
    for (InputRecord next = first; next != null; next = more()) {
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

  private @Nullable InputRecord more() throws InterruptedException {
    return queue.poll(closed ? 0 : LINGER_MS, TimeUnit.MILLISECONDS);
  }
}
