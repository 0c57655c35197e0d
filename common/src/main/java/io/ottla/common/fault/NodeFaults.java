package io.ottla.common.fault;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The faults that are currently injected into one node. The storage and network adapters consult this object before
 * each operation. Fault injection is enabled or disabled at start-up and cannot be changed later. This class is
 * thread-safe.
 */
public final class NodeFaults {
  /** The instance for nodes that were not started for a test. It does not allow any fault to be injected. */
  public static final NodeFaults OFF = new NodeFaults(false, 0);
  /**
   * The system property with a delay of every flush, in milliseconds. It applies from start-up, so it includes the
   * recovery, and it adds to the delay of the {@link StorageFaults}. It requires {@code faults.enabled}.
   */
  public static final String FLUSH_DELAY_PROPERTY = "ottla.test.flush.delay.ms";
  private static final Logger LOG = LoggerFactory.getLogger(NodeFaults.class);

  private static final long HUNG_CHECK_MS = 20;

  private final boolean enabled;
  private final long flushDelayMs;
  private final AtomicInteger blockedWrites = new AtomicInteger();
  private volatile StorageFaults storage = StorageFaults.NONE;
  private volatile Map<String, CallFaults> calls = Map.of();
  private volatile ClockFault clock = ClockFault.NONE;

  private NodeFaults(boolean enabled, long flushDelayMs) {
    this.enabled = enabled;
    this.flushDelayMs = flushDelayMs;
  }

  /** Returns an instance with no active faults. {@code enabled} is the value of {@code faults.enabled}. */
  public static NodeFaults of(boolean enabled) {
    return of(enabled, Long.getLong(FLUSH_DELAY_PROPERTY, 0));
  }

  static NodeFaults of(boolean enabled, long flushDelayMs) {
    if (!enabled) {
      return OFF;
    }
    LOG.warn("event=faults_enabled remedy=\"any client that can reach the internal listener can make this node drop "
        + "records and requests; unless this is a test, restart the node without faults.enabled\"");
    if (flushDelayMs > 0) {
      LOG.warn("event=storage_faults flushDelayMs={}", flushDelayMs);
    }
    return new NodeFaults(true, flushDelayMs);
  }

  public boolean isEnabled() {
    return enabled;
  }

  public StorageFaults storage() {
    return storage;
  }

  /** Returns the current network fault rules, in no particular order. */
  public List<CallFaults> calls() {
    return List.copyOf(calls.values());
  }

  /** Returns the faults that currently apply to requests to the peer. */
  public CallFaults callsTo(String peer) {
    Map<String, CallFaults> rules = calls;
    CallFaults own = rules.get(peer);
    return own != null ? own : rules.getOrDefault(CallFaults.EVERYONE, CallFaults.NONE);
  }

  public void storage(StorageFaults faults) {
    requireEnabled();
    storage = faults;
    LOG.warn("event=storage_faults {}", faults);
  }

  /** Replaces all network fault rules. */
  public void calls(List<CallFaults> rules) {
    requireEnabled();
    Map<String, CallFaults> byPeer = new HashMap<>();
    rules.forEach(rule -> byPeer.put(rule.peer(), rule));
    calls = Map.copyOf(byPeer);
    LOG.warn("event=call_faults {}", rules);
  }

  public ClockFault clock() {
    return clock;
  }

  public void clock(ClockFault fault) {
    requireEnabled();
    clock = fault;
    LOG.warn("event=clock_fault {}", fault);
  }

  /** Returns the wall-clock time, including the injected skew, in milliseconds since the epoch. */
  public long wallMs() {
    return System.currentTimeMillis() + clock.aheadMs();
  }

  private void requireEnabled() {
    if (!enabled) {
      throw new IllegalStateException("this node was started without faults.enabled");
    }
  }

  /** Delays or fails the flush that is about to run, according to the current storage faults. */
  public void beforeFlush() throws IOException {
    long delayMs = flushDelayMs + storage.forceDelayMs();
    if (delayMs > 0) {
      pause(delayMs);
    }
    if (storage.failForces()) {
      throw new IOException("the device does not respond (injected fault)");
    }
  }

  /**
   * Blocks a write while an injected fault makes its log directory hang. As in a blocked system call, a virtual thread
   * keeps its carrier and interrupts have no effect. The wait runs inside a stack walk because the walk's native frame
   * pins the virtual thread.
   */
  public void beforeWrite(UUID directory) {
    if (directory.equals(storage.hungDirectory())) {
      StackWalker.getInstance().walk(_ -> awaitRecovery(directory));
    }
  }

  private boolean awaitRecovery(UUID directory) {
    boolean interrupted = false;
    blockedWrites.incrementAndGet();
    while (directory.equals(storage.hungDirectory())) {
      interrupted |= Thread.interrupted();
      pause(HUNG_CHECK_MS);
    }
    blockedWrites.decrementAndGet();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return true;
  }

  /** The number of threads that are blocked in {@link #beforeWrite}. */
  public int blockedWrites() {
    return blockedWrites.get();
  }

  private static void pause(long milliseconds) {
    try {
      Thread.sleep(milliseconds);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // Like real disk I/O, do not throw; the caller handles the interrupt later.
    }
  }
}
