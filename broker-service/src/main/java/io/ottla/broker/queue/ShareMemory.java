package io.ottla.broker.queue;

import io.ottla.broker.heap.HeapAccount;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The memory budget for the share sessions of a broker. One user gets half of it. Thread-safe. */
final class ShareMemory {
  private final HeapAccount account;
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
    long free = account.limit() - account.used();
    return user == null ? free : Math.min(free, account.limit() / 2 - usedByUser.getOrDefault(user, 0L));
  }

  void add(@Nullable String user, long bytes) {
    account.add(bytes);
    if (user != null && bytes != 0) {
      usedByUser.merge(user, bytes, (before, more) -> before + more == 0 ? null : before + more);
    }
  }
}
