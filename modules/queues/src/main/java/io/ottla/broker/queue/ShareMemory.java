package io.ottla.broker.queue;

import io.ottla.broker.heap.HeapAccount;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The memory budget for the share sessions of a broker. Sessions get at most half of the heap share that they have in
 * common with the members of groups, so that members can always join. One user gets half of the budget. Thread-safe.
 */
final class ShareMemory {
  private final HeapAccount account;
  private final AtomicLong used = new AtomicLong();
  private final Map<String, Long> usedByUser = new ConcurrentHashMap<>();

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
    long free = Math.min(limit - account.used(), limit / 2 - used.get());
    return user == null ? free : Math.min(free, limit / 4 - usedByUser.getOrDefault(user, 0L));
  }

  void add(@Nullable String user, long bytes) {
    account.add(bytes);
    used.addAndGet(bytes);
    if (user != null && bytes != 0) {
      usedByUser.merge(user, bytes, (before, more) -> before + more == 0 ? null : before + more);
    }
  }
}
