package io.ottla.common.config;

/**
 * A named address to bind or to advertise, in the form {@code NAME://host:port}.
 *
 * @param name CLIENT, INTERNAL, or the name of a {@link Dialect} for an additional client listener
 */
public record Listener(String name, String host, int port) {
  /** The name of the listener on which a broker serves the REST API. */
  public static final String CLIENT = "CLIENT";
  /** The name of the listener for requests between nodes. */
  public static final String INTERNAL = "INTERNAL";

  /** The prefix of the names of listeners that serve the Kafka protocol. */
  public static final String KAFKA = "KAFKA";

  public static Listener valueOf(String text) {
    int scheme = text.indexOf("://");
    if (scheme < 1) {
      throw new IllegalArgumentException("'" + text + "' is not NAME://host:port");
    }
    HostAndPort address = HostAndPort.valueOf(text.substring(scheme + 3));
    return new Listener(text.substring(0, scheme), address.host(), address.port());
  }

  /** Returns whether the host is a loopback address, judging by its text without a DNS lookup. */
  public boolean isLoopback() {
    return isLoopback(host);
  }

  static boolean isLoopback(String host) {
    return host.equals("localhost") || host.matches("127(\\.\\d+){1,3}") || host.equals("[::1]");
  }

  /** Returns whether this listener serves the Kafka protocol. */
  public boolean isKafka() {
    return name.startsWith(KAFKA);
  }

  boolean isWildcard() {
    return host.equals("0.0.0.0") || host.equals("[::]");
  }

  @Override
  public String toString() {
    return name + "://" + host + ":" + port;
  }
}
