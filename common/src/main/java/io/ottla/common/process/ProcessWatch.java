package io.ottla.common.process;

import io.ottla.common.time.MonotonicClock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A failure detector that notices immediately when the process behind an address has exited. It keeps one idle TCP
 * connection to each target. When the operating system closes or resets that connection, the detector reconnects. Only
 * if every address of the target <em>refuses</em> the connection twice in a row is the process reported as gone. All
 * other events are inconclusive, and watching continues: the server closing an idle connection, a reset by a middlebox,
 * a process that has already restarted, a stalled process that does not accept connections, and an unreachable or
 * unresolvable address.
 *
 * <p>A report is only a suspicion. It can be wrong (a firewall can refuse connections like a dead process), late or
 * repeated, and any action based on it must be safe in those cases.
 *
 * <p>This class is thread-safe. Each target has a platform thread, which is usually blocked in a read. A virtual thread
 * would pin its carrier during name resolution, so a hung name server could stall other virtual threads.
 *
 * @param <K> the type of the key that identifies a process
 */
public final class ProcessWatch<K> implements ProcessWatcher<K> {
  /** The delay between the two refused connections that a report requires. It gives a listener time to bind again. */
  private static final long CONFIRM_MS = 5;

  private final long confirmMs;
  private final MonotonicClock clock;
  private final Listener<K> listener;
  private final Counts counts = new Counts();
  private final Map<K, WatchedProcess<K>> watched = new HashMap<>();
  private boolean closed;

  /** Creates a detector with no targets. The clock supplies the timestamps of reports. */
  public ProcessWatch(MonotonicClock clock, Listener<K> listener) {
    this(CONFIRM_MS, clock, listener);
  }

  ProcessWatch(long confirmMs, MonotonicClock clock, Listener<K> listener) {
    this.confirmMs = confirmMs;
    this.clock = clock;
    this.listener = listener;
  }

  /** Replaces the set of targets, whose keys must be distinct. Unchanged targets keep their connection. */
  @Override
  public void watch(Collection<Target<K>> targets) {
    List<WatchedProcess<K>> added = new ArrayList<>();
    List<WatchedProcess<K>> removed = new ArrayList<>();
    synchronized (this) {
      if (closed) {
        return;
      }
      Set<K> wanted = new HashSet<>();
      for (Target<K> target : targets) {
        if (!wanted.add(target.key())) {
          throw new IllegalArgumentException("duplicate target key " + target.key());
        }
        WatchedProcess<K> old = watched.get(target.key());
        if (old == null || !old.target().equals(target)) {
          WatchedProcess<K> fresh = new WatchedProcess<>(target, confirmMs, clock, listener, counts);
          watched.put(target.key(), fresh);
          added.add(fresh);
          if (old != null) {
            removed.add(old);
          }
        }
      }
      watched.values().removeIf(one -> !wanted.contains(one.target().key()) && removed.add(one));
    }
    removed.forEach(WatchedProcess::stop);
    added.forEach(WatchedProcess::start);
  }

  /** Returns the event counters, for tests. */
  Counts counts() {
    return counts;
  }

  /** Closes all connections. A report that is in progress may still be delivered. */
  @Override
  public void close() {
    List<WatchedProcess<K>> removed;
    synchronized (this) {
      closed = true;
      removed = List.copyOf(watched.values());
      watched.clear();
    }
    removed.forEach(WatchedProcess::stop);
  }

  /** The numbers of successful, refused and inconclusive connection attempts. */
  static final class Counts {
    final AtomicLong connected = new AtomicLong();
    final AtomicLong refused = new AtomicLong();
    final AtomicLong unclear = new AtomicLong();
  }
}
