package io.ottla.broker.kafka.api;

import io.ottla.common.metadata.BrokerRegistration;
import java.util.Optional;
import org.apache.kafka.common.Node;

/** Converts broker registrations into the addresses that Kafka clients receive. */
public final class KafkaNodes {
  private KafkaNodes() {
  }

  /** Returns the broker's advertised address on the listener, unless the broker is fenced or lacks that listener. */
  public static Optional<Node> of(BrokerRegistration broker, String listener) {
    return broker.fenced() ? Optional.empty() : advertised(broker, listener);
  }

  /** Returns the broker's advertised address on the listener, even if the broker is fenced. */
  public static Optional<Node> advertised(BrokerRegistration broker, String listener) {
    return broker.endpoint(listener)
        .map(at -> new Node(broker.brokerId(), withoutBrackets(at.host()), at.port(), broker.rack()));
  }

  /** Kafka's protocol carries an IPv6 address without the brackets of a URL. */
  private static String withoutBrackets(String host) {
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }
}
