package io.ottla.broker.admission;

import io.ottla.common.security.Caller;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A fair semaphore of which an authenticated user holds at most three quarters. Unlike {@link SharedLimit}, it queues a
 * request instead of rejecting it. A request whose user has reached its share does not block the queue. Thread-safe.
 */
public final class SharedPermits {
  private final int maxOfUser;
  private final Map<String, Integer> byUser = new HashMap<>();
  private final List<Waiter> waiters = new ArrayList<>();
  private int free;

  private record Waiter(@Nullable String user, CompletableFuture<Boolean> granted) {}

  public SharedPermits(int permits) {
    this.free = permits;
    this.maxOfUser = permits - permits / 4;
  }

  /** Waits for a permit, which the caller must {@link #release}. */
  public void acquire(Caller caller) {
    var _ = request(caller).join();
  }

  /** Like {@link #acquire}, but returns false if no permit becomes available in time. */
  public boolean tryAcquire(Caller caller, long maxWaitMs) {
    CompletableFuture<Boolean> granted = request(caller);
    if (granted.completeOnTimeout(false, maxWaitMs, TimeUnit.MILLISECONDS).join()) {
      return true;
    }
    synchronized (this) {
      waiters.remove(new Waiter(caller.limitedPrincipal(), granted));
    }
    return false;
  }

  synchronized CompletableFuture<Boolean> request(Caller caller) {
    Waiter waiter = new Waiter(caller.limitedPrincipal(), new CompletableFuture<>());
    if (!tryGrant(waiter)) {
      waiters.add(waiter);
    }
    return waiter.granted();
  }

  public synchronized void release(Caller caller) {
    free++;
    byUser.computeIfPresent(caller.principal(), (_, count) -> count == 1 ? null : count - 1);
    for (int i = 0; i < waiters.size(); i++) {
      if (tryGrant(waiters.get(i))) {
        waiters.remove(i);
        return;
      }
    }
  }

  /** Returns false if the waiter must keep waiting or has timed out. */
  private boolean tryGrant(Waiter waiter) {
    String user = waiter.user();
    if (free == 0 || (user != null && byUser.getOrDefault(user, 0) >= maxOfUser) || !waiter.granted().complete(true)) {
      return false;
    }
    free--;
    if (user != null) {
      byUser.merge(user, 1, Integer::sum);
    }
    return true;
  }
}
