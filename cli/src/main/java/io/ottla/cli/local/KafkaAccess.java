package io.ottla.cli.local;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The address and the client settings with which a Kafka client connects to a local node.
 *
 * @param address the advertised address, as {@code host:port}
 * @param clientSettings the security settings that a client needs, as {@code key=value}; empty without security
 */
public record KafkaAccess(String address, List<String> clientSettings) {
  /** Derives the access from a node's settings. Returns empty if the node has no Kafka listener. */
  static Optional<KafkaAccess> of(Map<String, String> settings) {
    return list(settings, NodeCommandLine.LISTENERS).stream().filter(one -> one.matches("KAFKA[^:]*://.+")).findFirst()
        .map(bound -> {
          String name = bound.substring(0, bound.indexOf(':'));
          String address = list(settings, "advertised.listeners").stream().filter(one -> one.startsWith(name + "://"))
              .findFirst().orElse(bound).substring((name + "://").length());
          return new KafkaAccess(address.replaceFirst("^(0\\.0\\.0\\.0|\\[::]):", NodeSpec.HOST + ":"),
              clientSettings(settings, name));
        });
  }

  private static List<String> clientSettings(Map<String, String> settings, String listener) {
    List<String> mechanisms = list(settings, "authentication.mechanisms").stream()
        .map(one -> one.toLowerCase(Locale.ROOT)).toList();
    boolean tls = !settings.getOrDefault("ssl.bundle.client", "").isBlank();
    boolean sasl = mechanisms.contains("basic") || mechanisms.contains("bearer");
    String protocol = list(settings, "listener.security.protocol.map").stream()
        .filter(one -> one.startsWith(listener + ":")).map(one -> one.substring(listener.length() + 1)).findFirst()
        .orElse((sasl ? "SASL_" : "") + (tls ? "SSL" : "PLAINTEXT"));
    if (protocol.startsWith("SASL_")) {
      return List.of("security.protocol=" + protocol,
          "sasl.mechanism=" + (mechanisms.contains("basic") ? "PLAIN" : "OAUTHBEARER"));
    }
    return protocol.equals("PLAINTEXT") ? List.of() : List.of("security.protocol=" + protocol);
  }

  private static List<String> list(Map<String, String> settings, String name) {
    return Arrays.stream(settings.getOrDefault(name, "").split(",")).map(String::strip).toList();
  }
}
