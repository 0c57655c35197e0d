package io.ottla.broker.queue;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory budget for the unsettled records of all queues that one broker coordinates. When it is exhausted, queues
 * stop reading new records; stored state is always loaded. Thread-safe.
 */
public final class QueueMemory {
  private static final int HEAP_FRACTION = 12;
  /** A queue with less state than this may use a reserve, so that a few large queues cannot stop all the others. */
  private static final long SMALL_QUEUE_BYTES = 64 * 1024;

  private final long limit;
  private final AtomicLong used = new AtomicLong();

  public QueueMemory(long limit) {
    this.limit = limit;
  }

  public static QueueMemory forHeap(long heapBytes) {
    return new QueueMemory(heapBytes / HEAP_FRACTION);
  }

  public long limit() {
    return limit;
  }

  public long used() {
    return used.get();
  }

  void add(long bytes) {
    used.addAndGet(bytes);
  }

  boolean allowsGrowth(long queueBytes) {
    return used() < (queueBytes < SMALL_QUEUE_BYTES ? limit + limit / 2 : limit);
  }
}
