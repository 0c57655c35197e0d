package io.ottla.broker.http.outbound;

import io.ottla.common.wire.LeaderAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Caches the address of the active controller. The broker learns the address from successful responses, from error
 * responses that name the leader, and from metadata fetches, which return promptly because a new leader appends an
 * entry as soon as it is elected.
 *
 * <p>The cached address may be stale, which costs one failed attempt. This class is thread-safe.
 */
public final class ActiveController {
  private final AtomicBoolean search = new AtomicBoolean();
  private @Nullable Address address;
  private long term;
  private @Nullable Address lastFailed;
  private long changes;
  private volatile Consumer<LeaderAddress> observer = _ -> {};
  private CompletableFuture<Void> nextChange = new CompletableFuture<>();

  /** The address of a controller's INTERNAL listener. */
  record Address(String host, int port) {}

  /** Returns the address of the active controller, or null if it is unknown. */
  synchronized @Nullable Address address() {
    return address;
  }

  /** Returns whether the active controller is known and differs from the given address. */
  synchronized boolean isElsewhere(Address other) {
    return address != null && !address.equals(other);
  }

  /** Returns the number of times that an active controller has been discovered. */
  synchronized long changes() {
    return changes;
  }

  /** Returns a future for the next discovery of an active controller, including a rediscovery after a failure. */
  synchronized CompletableFuture<Void> nextChange() {
    return nextChange;
  }

  /**
   * Records the Raft leader that a controller's response named. The hint is ignored if its term is outdated, or if it
   * names the controller that has just failed in the current term.
   */
  public void onLeaderHint(@Nullable LeaderAddress hint) {
    if (hint == null) {
      return;
    }
    observer.accept(hint);
    Address hinted = new Address(hint.host(), hint.port());
    CompletableFuture<Void> waiters = null;
    synchronized (this) {
      boolean older = hint.term() < term || (hint.term() == term && hinted.equals(lastFailed));
      if (!older) {
        term = hint.term();
        waiters = setActive(hinted);
      }
    }
    notifyWaiters(waiters);
  }

  /** Sets the callback for every leader hint, including outdated and repeated ones. It must not block. */
  public void observe(Consumer<LeaderAddress> hints) {
    observer = hints;
  }

  /** Records the active controller's term, so that leader hints from older terms are ignored. */
  synchronized void termSeen(long current) {
    term = Math.max(term, current);
  }

  /** Records that the controller at this address handled a request as the active controller. */
  void onResponse(Address at) {
    CompletableFuture<Void> waiters;
    synchronized (this) {
      waiters = setActive(at);
    }
    notifyWaiters(waiters);
  }

  /** Records that the controller at this address is unreachable, did not respond, or reported that it is not active. */
  synchronized void failed(Address at) {
    if (at.equals(address)) {
      lastFailed = address;
      address = null;
    }
  }

  private @Nullable CompletableFuture<Void> setActive(Address at) {
    if (at.equals(address)) {
      return null;
    }
    if (at.equals(lastFailed)) {
      lastFailed = null;
    }
    address = at;
    changes++;
    CompletableFuture<Void> waiters = nextChange;
    nextChange = new CompletableFuture<>();
    return waiters;
  }

  private static void notifyWaiters(@Nullable CompletableFuture<Void> waiters) {
    if (waiters != null) {
      waiters.complete(null);
    }
  }

  /** Tries to become the only thread that polls the controllers to find the active one. Returns true on success. */
  boolean trySearch() {
    return search.compareAndSet(false, true);
  }

  /** Lets another thread search for the active controller. Call exactly once after {@link #trySearch} returned true. */
  void endSearch() {
    search.set(false);
  }
}
