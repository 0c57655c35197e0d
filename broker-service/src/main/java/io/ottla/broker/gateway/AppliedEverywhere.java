package io.ottla.broker.gateway;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.time.MonotonicClock;

/**
 * Acknowledges a change of the metadata once every broker in service has applied it, so that a client's next request
 * finds the change in force on any broker. A broker that does not answer is waited for until it is fenced; when it
 * comes back it first catches up.
 */
public final class AppliedEverywhere {
  private static final Logger LOG = LoggerFactory.getLogger(AppliedEverywhere.class);
  private static final long PATIENCE_MS = 5_000;
  private static final long ROUND_MS = 500;
  private static final Duration RETRY = Duration.ofMillis(20);

  private final BrokerView view;
  private final Peers peers;
  private final MonotonicClock clock;

  /** Asks other brokers. */
  @FunctionalInterface
  public interface Peers {
    /**
     * Whether the broker at an INTERNAL endpoint has applied an entry, or does so within that time; false also when it
     * does not answer.
     */
    CompletableFuture<Boolean> haveApplied(Endpoint at, long index, long maxWaitMs);
  }

  /** Knows the brokers from {@code view}. */
  public AppliedEverywhere(BrokerView view, Peers peers, MonotonicClock clock) {
    this.view = view;
    this.peers = peers;
    this.clock = clock;
  }

  /**
   * Waits, but not for ever: the change is committed, and a broker that has not applied it yet asks the controllers
   * when a request names something unknown.
   */
  void await(long index) {
    long deadlineMs = clock.millis() + PATIENCE_MS;
    Set<Integer> done = new HashSet<>(Set.of(view.brokerId()));
    try {
      // The others are asked while this broker itself applies it.
      Map<Integer, CompletableFuture<Boolean>> asked = ask(view.image(), index, done);
      view.awaitIndex(index, Duration.ofMillis(PATIENCE_MS));
      note(asked, done);
      while (clock.millis() < deadlineMs) {
        MetadataImage image = view.image();
        asked = ask(image, index, done);
        note(asked, done);
        if (done.containsAll(asked.keySet())) {
          return;
        }
        view.awaitIndex(image.index() + 1, RETRY);
      }
      LOG.warn("event=change_not_applied_everywhere index={} applied={}", index, done);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new OttlaException(ErrorCode.INDETERMINATE, "The change is committed, but this broker is stopping.");
    }
  }

  /** Asks the brokers in service that have not said yes. */
  private Map<Integer, CompletableFuture<Boolean>> ask(MetadataImage image, long index, Set<Integer> done) {
    Map<Integer, CompletableFuture<Boolean>> asked = new HashMap<>();
    for (BrokerRegistration broker : image.brokers().values()) {
      if (!broker.fenced() && !done.contains(broker.brokerId())) {
        broker.endpoint("INTERNAL")
            .ifPresent(at -> asked.put(broker.brokerId(), peers.haveApplied(at, index, ROUND_MS)));
      }
    }
    return asked;
  }

  private static void note(Map<Integer, CompletableFuture<Boolean>> asked, Set<Integer> done) {
    asked.forEach((broker, answer) -> {
      if (answer.join()) {
        done.add(broker);
      }
    });
  }
}
