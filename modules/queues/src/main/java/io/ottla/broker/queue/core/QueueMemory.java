package io.ottla.broker.queue.core;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.common.metadata.queue.QueueOwner;
import org.jspecify.annotations.Nullable;

/**
 * The memory budget for the unsettled records of all queues that one broker coordinates. When it is exhausted, queues
 * stop reading new records; stored state is loaded regardless of the budget. The queues of one owner stop at half of
 * each limit. Thread-safe.
 */
public final class QueueMemory {
  /** A queue with less state than this may use a reserve, so that a few large queues cannot stop all the others. */
  private static final long SMALL_QUEUE_BYTES = 64 * 1024;

  private final HeapAccount account;
  private final boolean limitsOwners;

  private QueueMemory(HeapAccount account, boolean limitsOwners) {
    this.account = account;
    this.limitsOwners = limitsOwners;
  }

  public QueueMemory(HeapAccount account) {
    this(account, true);
  }

  /** Creates the budget of a cluster without authentication, in which any queue may use all of it. */
  public static QueueMemory ignoringOwners(HeapAccount account) {
    return new QueueMemory(account, false);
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

  /** Returns the memory of the owner whose queues use the most. */
  public long usedByLargestOwner() {
    return account.usedByLargestUser();
  }

  /** Returns the account, which a load also charges for the records that it holds. */
  public HeapAccount account() {
    return account;
  }

  void add(@Nullable QueueOwner owner, long bytes) {
    account.add(limitsOwners && owner != null ? owner.principal() : null, bytes);
  }

  boolean allowsGrowth(@Nullable QueueOwner owner, long queueBytes) {
    long limit = queueBytes < SMALL_QUEUE_BYTES ? account.limit() : limit();
    return used() < limit && isBelowHalf(owner, limit);
  }

  /**
   * Returns whether a queue may read past a backlog of blocked records. This is a dynamic threshold: the queue may use
   * as much as remains free, so one such queue takes half of the budget, and two take a third each.
   */
  boolean allowsBacklog(@Nullable QueueOwner owner, long queueBytes) {
    return used() + queueBytes < limit() && isBelowHalf(owner, limitsOwners ? limit() - 2 * queueBytes : limit());
  }

  /** Returns whether an owner's half of the account, including the reserve, is used. */
  boolean isExhaustedFor(@Nullable QueueOwner owner) {
    return !isBelowHalf(owner, account.limit());
  }

  private boolean isBelowHalf(@Nullable QueueOwner owner, long limit) {
    return owner == null || account.usedBy(owner.principal()) < limit / 2;
  }
}
