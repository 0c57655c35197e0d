package io.ottla.controller.runtime;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.process.ProcessWatcher;
import java.util.ArrayList;
import java.util.List;

/**
 * Detects crashed brokers. While this controller is active, it watches the processes of all unfenced brokers and
 * reports those that exit, so that their partitions get new leaders immediately instead of after the session timeout.
 */
public final class BrokerWatch implements AutoCloseable {
  private final int selfId;
  private final long unprovenMs;
  private final ProcessWatcher<Registration> watcher;
  private boolean wasActive;
  private long seenIndex = -1;

  /** Identifies one registration of a broker. A restarted broker has a new epoch and gets a new watch. */
  record Registration(int brokerId, long brokerEpoch) {
    /**
     * Returns the text used in the watcher thread's name. Implemented explicitly, because the generated method would be
     * linked on its first call, on the Raft thread of a new leader.
     */
    @Override
    public String toString() {
      return "Registration[brokerId=" + brokerId + ", brokerEpoch=" + brokerEpoch + "]";
    }
  }

  /** Receives reports of brokers whose process has exited; see {@link Controller#brokerGone}. */
  @FunctionalInterface
  public interface Listener {
    /** Reports that the broker's process was found to have exited at the given monotonic time. */
    void brokerGone(int brokerId, long brokerEpoch, long observedMs);
  }

  /**
   * @param selfId this node's id; a broker in the same process is not watched
   * @param unprovenMs how long a broker that this controller has never connected to must refuse connections before it
   *     is considered to have exited; at least two heartbeat intervals
   */
  public BrokerWatch(int selfId, long unprovenMs, ProcessWatcher.Factory watchers, Listener listener) {
    this.selfId = selfId;
    this.unprovenMs = unprovenMs;
    this.watcher = watchers.create((Registration key, long observedMs) -> listener.brokerGone(key.brokerId(),
        key.brokerEpoch(), observedMs));
  }

  /** Updates the set of watched brokers from a new controller status. Must be called on the Raft thread. */
  public void follow(ControllerStatus status) {
    boolean nothingNew = status.active() == wasActive && (!wasActive || status.image().index() == seenIndex);
    if (nothingNew) {
      return;
    }
    wasActive = status.active();
    seenIndex = status.image().index();
    watcher.watch(wasActive ? targets(status) : List.of());
  }

  private List<ProcessWatcher.Target<Registration>> targets(ControllerStatus status) {
    List<ProcessWatcher.Target<Registration>> targets = new ArrayList<>();
    for (BrokerRegistration broker : status.image().brokers().values()) {
      if (!broker.fenced() && broker.brokerId() != selfId) {
        broker.endpoint(Endpoint.INTERNAL)
            .ifPresent(address -> targets.add(new ProcessWatcher.Target<>(
                new Registration(broker.brokerId(), broker.brokerEpoch()), address.host(), address.port(),
                unprovenMs)));
      }
    }
    return targets;
  }

  @Override
  public void close() {
    watcher.close();
  }
}
