package io.ottla.cli.local;

import java.util.List;

/**
 * One node of a local cluster: its id, its application and its ports, which are all on the loopback interface.
 *
 * @param clientPort the port of the REST API, or 0 for a node that serves no clients
 */
public record NodeSpec(int id, App app, int clientPort, int internalPort, int managementPort) {
  public static final String HOST = "127.0.0.1";

  /** Returns the client URL, or an empty string for a controller. */
  public String clientUrl() {
    return clientPort == 0 ? "" : url(clientPort);
  }

  public String internalUrl() {
    return url(internalPort);
  }

  public String managementUrl() {
    return url(managementPort);
  }

  /** Returns the node's name in messages, such as {@code broker 101}. */
  public String title() {
    return (app == App.COMBINED ? "node" : app.name().toLowerCase(java.util.Locale.ROOT)) + " " + id;
  }

  public List<Integer> ports() {
    return clientPort == 0 ? List.of(internalPort, managementPort) : List.of(clientPort, internalPort, managementPort);
  }

  private static String url(int port) {
    return "http://" + HOST + ":" + port;
  }
}
