package io.ottla.common.config;

/** A network address in the form {@code host:port}. */
public record HostAndPort(String host, int port) {
  public static HostAndPort valueOf(String text) {
    int colon = text.lastIndexOf(':');
    if (colon < 1) {
      throw new IllegalArgumentException("'" + text + "' is not host:port");
    }
    try {
      int port = Integer.parseInt(text.substring(colon + 1));
      if (port >= 0 && port <= 65_535) {
        return new HostAndPort(text.substring(0, colon), port);
      }
    } catch (NumberFormatException e) {
      // Reported below, together with the whole address.
    }
    throw new IllegalArgumentException("'" + text + "' has no valid port");
  }
}
