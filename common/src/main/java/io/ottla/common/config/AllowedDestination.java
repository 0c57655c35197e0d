package io.ottla.common.config;

/** An entry of {@code webhook.allowed.destinations}. */
public sealed interface AllowedDestination {
  /** Allows HTTPS to globally routable addresses. */
  record Public() implements AllowedDestination {}

  /** Allows HTTP and HTTPS to any port of these addresses. */
  record Range(AddressRange addresses) implements AllowedDestination {}

  /** Allows HTTP and HTTPS to URLs with this host and port, whatever the host resolves to. */
  record Host(HostAndPort address) implements AllowedDestination {}

  /** Parses an entry without a DNS lookup. */
  static AllowedDestination valueOf(String text) {
    if (text.equalsIgnoreCase("public")) {
      return new Public();
    }
    try {
      return text.matches("(\\[[\\p{XDigit}:.]+]|[\\w.-]+):\\d+") ? new Host(HostAndPort.valueOf(text))
          : new Range(AddressRange.valueOf(text));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("'" + text + "' is not public, host:port, or a range such as 10.0.0.0/8", e);
    }
  }
}
