package io.ottla.common.config;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * How one Kafka listener encrypts and authenticates. By default, the listener follows the settings of the REST API. An
 * entry in {@code listener.security.protocol.map} selects one of Kafka's security protocols instead, but never admits a
 * client that {@code authentication.mechanisms} and {@code allow.anonymous} would reject.
 *
 * @param encrypted whether the listener uses TLS
 * @param sasl whether a client may authenticate with SASL
 * @param certificates whether a client that does not use SASL may authenticate with its certificate
 * @param anonymous whether a client without any credentials is accepted
 */
public record KafkaSecurity(boolean encrypted, boolean sasl, boolean certificates, boolean anonymous) {
  private static final String MAP = "listener.security.protocol.map=";

  private enum Protocol {
    PLAINTEXT,
    SSL,
    SASL_PLAINTEXT,
    SASL_SSL
  }

  public static KafkaSecurity of(ClientSecurity settings, Listener listener) {
    boolean mtls = settings.mechanisms().contains(Mechanism.MTLS);
    boolean anonymous = settings.anonymousAllowed();
    return mapped(settings, listener).map(protocol -> switch (protocol) {
      case PLAINTEXT -> new KafkaSecurity(false, false, false, anonymous);
      case SSL -> new KafkaSecurity(true, false, mtls, anonymous);
      case SASL_PLAINTEXT -> new KafkaSecurity(false, true, false, false);
      case SASL_SSL -> new KafkaSecurity(true, true, false, false);
    }).orElseGet(() -> new KafkaSecurity(settings.sslBundle() != null,
        usesSecrets(settings) && !wouldExposeSecrets(settings, listener), mtls, anonymous));
  }

  /** Returns the value of {@code security.protocol} for a client that has credentials. */
  public String protocol() {
    return (sasl ? "SASL_" : "") + (encrypted ? "SSL" : "PLAINTEXT");
  }

  /** Returns whether SASL is disabled on the listener only because credentials would travel in plain text. */
  public static boolean wouldExposeSecrets(ClientSecurity settings, Listener listener) {
    return usesSecrets(settings) && settings.sslBundle() == null && !listener.isLoopback()
        && mapped(settings, listener).isEmpty();
  }

  private static boolean usesSecrets(ClientSecurity settings) {
    return settings.mechanisms().contains(Mechanism.BASIC) || settings.mechanisms().contains(Mechanism.BEARER);
  }

  private static Optional<Protocol> mapped(ClientSecurity settings, Listener listener) {
    return Arrays.stream(Protocol.values())
        .filter(protocol -> settings.protocols().contains(listener.name() + ":" + protocol)).findFirst();
  }

  /** Throws {@link ConfigException} if the security settings are inconsistent with the given Kafka listeners. */
  static void check(ClientSecurity settings, List<Listener> listeners) {
    for (String entry : settings.protocols().stream().filter(one -> one.startsWith(Listener.KAFKA)).toList()) {
      require(listeners.stream().anyMatch(
          one -> mapped(settings, one).filter(protocol -> entry.equals(one.name() + ":" + protocol)).isPresent()),
          MAP + entry + " must name a Kafka listener once, followed by :PLAINTEXT, :SSL, :SASL_PLAINTEXT or :SASL_SSL");
    }
    for (Listener listener : listeners) {
      if (mapped(settings, listener).isPresent()) {
        of(settings, listener).checkMapped(settings, listener);
      }
      // Behind a proxy for HTTP, the node still starts, and the Kafka listener does not offer SASL.
      require(!wouldExposeSecrets(settings, listener) || settings.protocols().contains(Listener.CLIENT + ":PLAINTEXT"),
          "authentication.mechanisms: passwords and tokens would be sent over the network in plain text to " + listener
              + "; set ssl.bundle.client, or, behind a proxy that terminates TLS, " + MAP + listener.name()
              + ":SASL_PLAINTEXT");
    }
  }

  private void checkMapped(ClientSecurity settings, Listener listener) {
    String entry = MAP + listener.name() + ":" + protocol();
    require(!encrypted || settings.sslBundle() != null, entry + " needs ssl.bundle.client");
    require(!sasl || !settings.mechanisms().isEmpty(), entry + " needs authentication.mechanisms");
    require(sasl || certificates || anonymous, entry + " leaves clients no way to authenticate; use "
        + listener.name() + ":SASL_" + protocol() + ", or set allow.anonymous=true");
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new ConfigException(message);
    }
  }
}
