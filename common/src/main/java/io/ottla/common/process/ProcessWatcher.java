package io.ottla.common.process;

import java.util.Collection;

/**
 * A failure detector that uses TCP connections to notice immediately when a process has exited. A report is only a
 * suspicion: it may be wrong, late or repeated. Implementations are thread-safe.
 *
 * @param <K> the type of the key that identifies a process
 */
public interface ProcessWatcher<K> extends AutoCloseable {
  /** Replaces the set of watched processes. Does not block. */
  void watch(Collection<Target<K>> targets);

  @Override
  void close();

  /**
   * A process to watch.
   *
   * @param key the key that identifies the process in reports
   * @param host the host name or address, which is resolved again for each series of attempts
   * @param port a port on which the process listens as long as it runs
   * @param unprovenMs how long a target that has never been connected must refuse connections before it is reported.
   *     For such a target, the refusals are the only evidence, and a wrong address also causes them
   */
  record Target<K>(K key, String host, int port, long unprovenMs) {}

  /** Receives reports of processes that have exited. */
  @FunctionalInterface
  interface Listener<K> {
    /**
     * Reports that the process has exited, because its address refuses connections. Called on the target's thread; must
     * return quickly and must not throw. The report is repeated at growing intervals while the target is watched and
     * refuses connections, and may arrive shortly after the target was removed.
     *
     * @param observedMs the monotonic time at which the first refused attempt behind this report started; any later
     *     sign of life invalidates the report
     */
    void gone(K key, long observedMs);
  }

  interface Factory {
    <K> ProcessWatcher<K> create(Listener<K> listener);
  }
}
