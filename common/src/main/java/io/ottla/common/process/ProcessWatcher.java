package io.ottla.common.process;

import java.util.Collection;

/**
 * Notices at once that processes are gone, as far as connections can tell. A report is a hint: it may be wrong, late or
 * repeated. Any thread.
 *
 * @param <K> what the caller knows a process by
 */
public interface ProcessWatcher<K> extends AutoCloseable {
  /** Watches exactly these from now on. Returns at once. */
  void watch(Collection<Target<K>> targets);

  @Override
  void close();

  /**
   * A process to watch.
   *
   * @param key what the caller knows it by
   * @param host name or address, resolved anew for each series of attempts
   * @param port where the process listens as long as it lives
   * @param unprovenMs how long a target that was never connected must refuse before it is reported: there the refusal
   *     is all there is, and a wrong address refuses too
   */
  record Target<K>(K key, String host, int port, long unprovenMs) {}

  /** Is told of processes that have ended. */
  @FunctionalInterface
  interface Listener<K> {
    /**
     * The process has ended: its address refuses connections. Called on the target's own thread; must be quick and must
     * not throw. Repeated at a falling rate for as long as the target is watched and refuses. May still come a moment
     * after the target was removed.
     *
     * @param observedMs monotonic time at which the first of the refusals began that this report rests on: any sign of
     *     life after it contradicts the report
     */
    void gone(K key, long observedMs);
  }

  interface Factory {
    /** A watcher of nothing yet. */
    <K> ProcessWatcher<K> create(Listener<K> listener);
  }
}
