package io.ottla.common.metadata;

/** The advertised host and port of a broker's listener, named CLIENT, INTERNAL, MANAGEMENT or KAFKA*. */
public record Endpoint(String name, String host, int port) {
  /** The name of the listener for client requests. */
  public static final String CLIENT = "CLIENT";
  /** The name of the listener for requests between nodes. */
  public static final String INTERNAL = "INTERNAL";
  /** The name of the listener for health checks and metrics. */
  public static final String MANAGEMENT = "MANAGEMENT";
}
