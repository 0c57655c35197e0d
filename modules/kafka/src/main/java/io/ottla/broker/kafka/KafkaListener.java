package io.ottla.broker.kafka;

import io.ottla.broker.kafka.sasl.SaslMechanism;
import io.ottla.common.config.KafkaSecurity;
import io.ottla.common.config.Listener;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.http.Tls;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The address and the security of one Kafka listener.
 *
 * @param tls null if the listener does not use TLS
 * @param mechanisms the SASL mechanisms that the listener offers
 */
record KafkaListener(Listener address, KafkaSecurity security, @Nullable Tls tls, List<SaslMechanism> mechanisms) {
  private static final Logger LOG = LoggerFactory.getLogger(KafkaListener.class);

  static KafkaListener of(NodeConfig config, Listener address, @Nullable Tls tls, List<SaslMechanism> mechanisms) {
    KafkaSecurity security = KafkaSecurity.of(config.security(), address);
    return new KafkaListener(address, security, security.encrypted() ? Objects.requireNonNull(tls) : null,
        security.sasl() ? mechanisms : List.of());
  }

  /** Layers TLS over an accepted socket, whose first bytes have already been read, and performs the handshake. */
  SSLSocket handshake(Socket accepted, byte[] consumed) throws IOException {
    SSLSocket socket = Objects.requireNonNull(tls).secure(accepted, consumed);
    if (security.certificates() && !security.sasl() && !security.anonymous()) {
      // A failed handshake gives the client a clearer error than a disconnect after its first request.
      socket.setNeedClientAuth(true);
    } else {
      socket.setWantClientAuth(security.certificates());
    }
    socket.startHandshake();
    return socket;
  }

  /** Logs how clients connect, and warns of settings that are likely to keep them from connecting. */
  void logStart(NodeConfig config) {
    Listener advertised = config.advertised(address.name());
    LOG.info("event=kafka_listener_started listener={} advertised={} protocol={} sasl_mechanisms={}", address,
        advertised, security.protocol(), mechanisms.stream().map(SaslMechanism::name).toList());
    if (KafkaSecurity.wouldExposeSecrets(config.security(), address)) {
      LOG.warn("event=kafka_sasl_disabled listener={} meaning=\"passwords and tokens would be sent in plain text\" "
          + "remedy=\"set ssl.bundle.client, or add {}:SASL_PLAINTEXT to listener.security.protocol.map\"", address,
          address.name());
    }
    boolean isContainerId = advertised.host().matches("[0-9a-f]{12}");
    if (!address.isLoopback() && config.published(address) == null && (advertised.isLoopback() || isContainerId)) {
      LOG.warn("event=kafka_address_unreachable advertised={} meaning=\"clients on other hosts cannot connect to this "
          + "address\" remedy=\"set advertised.listeners={}://HOST:PORT\"", advertised, address.name());
    }
  }
}
