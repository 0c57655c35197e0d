package io.ottla.controller.runtime;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.process.ProcessWatcher;
import java.util.ArrayList;
import java.util.List;

/**
 * While this controller is active, watches the processes of all unfenced brokers and reports those that have ended, so
 * that their leaderships move at once and not after the session timeout.
 */
public final class BrokerWatch implements AutoCloseable {
  /** A broker this controller was never connected to must refuse for two heartbeats before it counts as gone. */
  private static final int UNPROVEN_SHARE_OF_SESSION = 5;

  private final int selfId;
  private final long unprovenMs;
  private final ProcessWatcher<Registration> watcher;
  private boolean wasActive;
  private long seenIndex = -1;

  /** One registration of a broker: a new process has a new epoch and is watched anew. */
  record Registration(int brokerId, long brokerEpoch) {
    /**
     * Names the watching thread. The generated method is linked at its first call, on the Raft thread of a new leader.
     */
    @Override
    public String toString() {
      return "Registration[brokerId=" + brokerId + ", brokerEpoch=" + brokerEpoch + "]";
    }
  }

  /** Is told of brokers whose process has ended; {@link Controller#brokerGone}. */
  @FunctionalInterface
  public interface Listener {
    /** The process of that registration had ended at that monotonic time. */
    void brokerGone(int brokerId, long brokerEpoch, long observedMs);
  }

  /**
   * @param selfId this node's id: a broker in the same process is not watched
   * @param sessionMs broker session timeout
   */
  public BrokerWatch(int selfId, long sessionMs, ProcessWatcher.Factory watchers, Listener listener) {
    this.selfId = selfId;
    this.unprovenMs = sessionMs / UNPROVEN_SHARE_OF_SESSION;
    this.watcher = watchers.create((Registration key, long observedMs) -> listener.brokerGone(key.brokerId(),
        key.brokerEpoch(), observedMs));
  }

  /** Adjusts the watched processes to a new status; on the Raft thread. */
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
