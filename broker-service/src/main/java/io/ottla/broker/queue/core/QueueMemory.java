package io.ottla.broker.queue.core;

import io.ottla.broker.heap.HeapAccount;

/**
 * The memory budget for the unsettled records of all queues that one broker coordinates. When it is exhausted, queues
 * stop reading new records; stored state is always loaded. Thread-safe.
 */
public final class QueueMemory {
  /** A queue with less state than this may use a reserve, so that a few large queues cannot stop all the others. */
  private static final long SMALL_QUEUE_BYTES = 64 * 1024;

  private final HeapAccount account;

  public QueueMemory(HeapAccount account) {
    this.account = account;
  }

  /** Creates a budget outside the heap plan, with the given {@link #limit}. */
  public QueueMemory(long limit) {
    this(HeapAccount.fixed(limit + limit / 2));
  }

  /** Returns the size at which large queues stop growing. The last third of the account is the reserve. */
  public long limit() {
    return account.limit() - account.limit() / 3;
  }

  public long used() {
    return account.used();
  }

  void add(long bytes) {
    account.add(bytes);
  }

  boolean allowsGrowth(long queueBytes) {
    return used() < (queueBytes < SMALL_QUEUE_BYTES ? account.limit() : limit());
  }
}
