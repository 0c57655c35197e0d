package io.ottla.controller.http.inbound;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.replica.BrokerIdentity;
import io.ottla.controller.runtime.ControllerStatus;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies in the background that starting brokers respond at their advertised internal addresses. Thread-safe. */
final class AddressChecks {
  private static final Logger LOG = LoggerFactory.getLogger(AddressChecks.class);
  private static final long RETRY_MS = 1_000;

  private final ControllerHost host;
  private final MonotonicClock clock;
  private final Map<Integer, Check> checks = new ConcurrentHashMap<>();

  /** @param problem why the last attempt has failed, or null */
  record State(boolean verified, @Nullable String problem) {
    static final State UNKNOWN = new State(false, null);
    static final State VERIFIED = new State(true, null);
  }

  AddressChecks(ControllerHost host, MonotonicClock clock) {
    this.host = host;
    this.clock = clock;
  }

  /** Returns what is known about the sender of a heartbeat, and starts an attempt if one is due. */
  State of(BrokerIdentity sender, @Nullable ControllerStatus status) {
    if (status == null || !status.active()) {
      return State.UNKNOWN;
    }
    MetadataImage image = status.image();
    BrokerRegistration broker = image.brokers().get(sender.brokerId());
    if (broker == null || broker.brokerEpoch() != sender.brokerEpoch()) {
      return State.UNKNOWN;
    }
    Endpoint address = broker.endpoint(Endpoint.INTERNAL).orElse(null);
    if (address == null || (broker.brokerId() == host.nodeId() && status.quorum().voters().voters().size() == 1)) {
      return State.VERIFIED; // a single node does not use its address
    }
    Check check = checks.get(sender.brokerId());
    if (check == null || !check.expected.equals(sender)) {
      if (!broker.fenced()) {
        return State.UNKNOWN;
      }
      check = new Check(sender, address);
      checks.put(sender.brokerId(), check);
      checks.keySet().retainAll(image.brokers().keySet());
    }
    return check.poll();
  }

  private final class Check {
    private final BrokerIdentity expected;
    private final Endpoint address;
    private State state = State.UNKNOWN;
    private long dueMs = Long.MIN_VALUE;

    Check(BrokerIdentity expected, Endpoint address) {
      this.expected = expected;
      this.address = address;
    }

    synchronized State poll() {
      if (!state.verified() && clock.millis() >= dueMs) {
        dueMs = Long.MAX_VALUE;
        // The first request of a client takes long to set up, and must not delay the heartbeat.
        NodeThreads.start("address-check", () -> complete(attempt()));
      }
      return state;
    }

    private Optional<String> attempt() {
      try {
        return host.verifyAddress(address, expected).join();
      } catch (RuntimeException invalidAddress) {
        return Optional.of(String.valueOf(invalidAddress.getMessage()));
      }
    }

    private synchronized void complete(Optional<String> failure) {
      State before = state;
      dueMs = clock.millis() + RETRY_MS;
      state = failure.map(cause -> new State(false, "broker " + expected.brokerId()
          + " does not respond at its advertised internal address " + address.host() + ":" + address.port() + ": "
          + cause)).orElse(State.VERIFIED);
      if (before.problem() == null && failure.isPresent()) {
        LOG.warn("event=broker_address_unverified broker={} reason=\"{}\"", expected.brokerId(), state.problem());
      }
    }
  }
}
