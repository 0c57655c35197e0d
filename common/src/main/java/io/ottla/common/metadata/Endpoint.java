package io.ottla.common.metadata;

/**
 * An advertised listener of a broker.
 *
 * @param name the listener name: CLIENT, INTERNAL or MANAGEMENT
 * @param host the advertised host name
 * @param port the advertised port
 */
public record Endpoint(String name, String host, int port) {
  /** The name of the listener for client requests. */
  public static final String CLIENT = "CLIENT";
  /** The name of the listener for requests between nodes. */
  public static final String INTERNAL = "INTERNAL";
  /** The name of the listener for health checks and metrics. */
  public static final String MANAGEMENT = "MANAGEMENT";
}
