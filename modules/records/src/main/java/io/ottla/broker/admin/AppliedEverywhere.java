package io.ottla.broker.admin;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.time.MonotonicClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A barrier that waits until every unfenced broker has applied a metadata change, so that a client's next request sees
 * the change on any broker. An unresponsive broker is waited for until it is fenced or the wait times out. A fenced
 * broker catches up with the metadata before it serves clients again.
 */
public final class AppliedEverywhere {
  private static final Logger LOG = LoggerFactory.getLogger(AppliedEverywhere.class);
  private static final long TIMEOUT_MS = 5_000;
  private static final long ROUND_MS = 500;
  private static final Duration RETRY = Duration.ofMillis(20);

  private final BrokerView view;
  private final Peers peers;
  private final MonotonicClock clock;

  /** Queries how far other brokers have applied the metadata log. */
  @FunctionalInterface
  public interface Peers {
    /**
     * Completes with true if the broker at this INTERNAL endpoint has applied the entry at {@code index}, or applies it
     * within {@code maxWaitMs}. Completes with false otherwise, including when the broker does not respond.
     */
    CompletableFuture<Boolean> haveApplied(Endpoint at, long index, long maxWaitMs);
  }

  public AppliedEverywhere(BrokerView view, Peers peers, MonotonicClock clock) {
    this.view = view;
    this.peers = peers;
    this.clock = clock;
  }

  /**
   * Waits until all unfenced brokers have applied the metadata log entry at this index. A timeout is not an error: the
   * change is committed, and a lagging broker queries the controllers when a request names something unknown to it.
   */
  void await(long index) {
    long deadlineMs = clock.millis() + TIMEOUT_MS;
    Set<Integer> done = new HashSet<>(Set.of(view.brokerId()));
    try {
      // Query the other brokers while this broker applies the change.
      Map<Integer, CompletableFuture<Boolean>> queries = query(view.image(), index, done);
      view.awaitIndex(index, Duration.ofMillis(TIMEOUT_MS));
      collectApplied(queries, done);
      while (clock.millis() < deadlineMs) {
        MetadataImage image = view.image();
        queries = query(image, index, done);
        collectApplied(queries, done);
        if (done.containsAll(queries.keySet())) {
          return;
        }
        view.pauseUntilChanged(image, RETRY);
      }
      LOG.warn("event=change_not_applied_everywhere index={} applied={}", index, done);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new OttlaException(ErrorCode.INDETERMINATE, "The change is committed, but this broker is stopping.");
    }
  }

  /** Queries the unfenced brokers that have not yet confirmed the change. */
  private Map<Integer, CompletableFuture<Boolean>> query(MetadataImage image, long index, Set<Integer> done) {
    Map<Integer, CompletableFuture<Boolean>> queries = new HashMap<>();
    for (BrokerRegistration broker : image.brokers().values()) {
      if (!broker.fenced() && !done.contains(broker.brokerId())) {
        broker.endpoint("INTERNAL")
            .ifPresent(at -> queries.put(broker.brokerId(), peers.haveApplied(at, index, ROUND_MS)));
      }
    }
    return queries;
  }

  private static void collectApplied(Map<Integer, CompletableFuture<Boolean>> queries, Set<Integer> done) {
    queries.forEach((broker, response) -> {
      if (response.join()) {
        done.add(broker);
      }
    });
  }
}
