package io.ottla.broker.records.tail;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.time.MonotonicClock;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The registry of a broker's open tails. One sweeper checks them all for closed connections, revoked access and
 * metadata changes, so that the virtual thread of an idle tail wakes only to send a keep-alive. Thread-safe.
 */
public final class Tails {
  private static final long SWEEP_MS = 500;

  private final BrokerView view;
  private final MemoryBudget memory;
  private final MonotonicClock clock;
  private final long maxAgeMs;
  private final TailMetrics metrics;
  private final Set<TailSession> open = ConcurrentHashMap.newKeySet();
  private boolean sweeping;

  public enum Kind {
    PARTITION,
    TOPIC,
    GROUP,
    SEARCH
  }

  /** The reason why a tail has ended. */
  public enum Ending {
    /** The tail has sent everything that the client requested. */
    COMPLETED,
    CLIENT_CLOSED,
    /** The client has read nothing for the write timeout, or for a shorter time while memory was scarce. */
    STALLED,
    MAX_AGE,
    SHUTDOWN,
    FAILURE
  }

  public Tails(BrokerView view, MemoryBudget memory, MonotonicClock clock, long maxAgeMs, TailMetrics metrics) {
    this.view = view;
    this.memory = memory;
    this.clock = clock;
    this.maxAgeMs = maxAgeMs;
    this.metrics = metrics;
  }

  /**
   * Creates the session of a new tail. The caller must start or release it.
   *
   * @throws io.ottla.common.error.OttlaException UNKNOWN_TOPIC
   */
  public TailSession session(List<String> topics, TailOptions options, AuthorizedTail access) {
    HeldMemory held = memory.openStream().chargeTo(access.context().caller().limitedPrincipal());
    return new TailSession(this, topics, options, access, held, clock.millis() + maxAgeMs);
  }

  BrokerView view() {
    return view;
  }

  MonotonicClock clock() {
    return clock;
  }

  TailMetrics metrics() {
    return metrics;
  }

  synchronized void add(TailSession session) {
    open.add(session);
    if (!sweeping) {
      sweeping = true;
      NodeThreads.startVirtual("ottla-tail-sweeper", this::sweep);
    }
  }

  void remove(TailSession session) {
    open.remove(session);
  }

  private void sweep() {
    do {
      Futures.sleep(SWEEP_MS);
      open.forEach(TailSession::wakeIfNeeded);
    } while (keepSweeping());
  }

  private synchronized boolean keepSweeping() {
    sweeping = !open.isEmpty();
    return sweeping;
  }
}
