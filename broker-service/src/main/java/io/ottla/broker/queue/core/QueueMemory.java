package io.ottla.broker.queue.core;

import io.ottla.broker.heap.HeapAccount;

/**
 * The memory budget for the unsettled records of all queues that one broker coordinates. When it is exhausted, queues
 * stop reading new records; stored state is loaded regardless of the budget. Thread-safe.
 */
public final class QueueMemory {
  /** A queue with less state than this may use a reserve, so that a few large queues cannot stop all the others. */
  private static final long SMALL_QUEUE_BYTES = 64 * 1024;
  /** The number of full accounts that one broker can take over. Together, they are three quarters of its heap. */
  private static final int MAX_LOADED_ACCOUNTS = 6;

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

  /** Returns the account, which a load also charges for the records that it holds. */
  public HeapAccount account() {
    return account;
  }

  /**
   * Returns whether the loaded state can grow by this many bytes without exhausting the heap. Every broker may fill its
   * own account, and an unloaded queue neither pushes records nor copies dead letters, so this bound is as high as the
   * heap allows.
   */
  public boolean canKeepLoaded(long moreBytes) {
    return Math.ceilDiv(used() + moreBytes, MAX_LOADED_ACCOUNTS) <= account.maximum();
  }

  void add(long bytes) {
    account.add(bytes);
  }

  boolean allowsGrowth(long queueBytes) {
    return used() < (queueBytes < SMALL_QUEUE_BYTES ? account.limit() : limit());
  }
}
