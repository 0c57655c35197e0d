package io.ottla.broker.queue;

import io.ottla.broker.heap.HeapAccount;
import org.jspecify.annotations.Nullable;

/**
 * The memory budget for the share sessions of a broker. Sessions get at most half of the heap share that they have in
 * common with the members of groups, so that members can always join. One user gets half of the budget. Thread-safe.
 */
final class ShareMemory {
  private final HeapAccount account;
  /** The part of the account that the sessions use. */
  private final HeapAccount sessions = HeapAccount.unlimited();

  ShareMemory(HeapAccount account) {
    this.account = account;
  }

  /**
   * Returns how many more bytes a user's sessions may take, which is negative beyond a limit.
   *
   * @param user null for a caller that may use the whole budget
   */
  long free(@Nullable String user) {
    long limit = account.limit();
    long free = Math.min(limit - account.used(), limit / 2 - sessions.used());
    return user == null ? free : Math.min(free, limit / 4 - sessions.usedBy(user));
  }

  void add(@Nullable String user, long bytes) {
    account.add(bytes);
    sessions.add(user, bytes);
  }
}
