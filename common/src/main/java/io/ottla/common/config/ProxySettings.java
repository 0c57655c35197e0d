package io.ottla.common.config;

import java.util.List;
import java.util.Objects;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;

// @formatter:off: as in NodeConfig
/** The reverse proxies in front of the client listeners, and the host names under which browsers reach them. */
public record ProxySettings(
    @Name("http.trusted.proxies") @DefaultValue
    @Doc("IP addresses or CIDR ranges of the proxies that may report a client's address in `X-Forwarded-For` or "
        + "`Forwarded`. No proxy is trusted by default, not even on loopback.")
    List<AddressRange> trusted,
    @Name("http.allowed.hosts") @DefaultValue
    @Doc("Host names under which browsers may use the management port, and a listener that has neither TLS nor "
        + "authentication: `kafka.example.com`, `*.example.com`, or `*`. IP addresses, `localhost`, this host's name "
        + "and advertised names are always allowed.")
    List<String> allowedHosts) {
  // @formatter:on

  /** Drops empty list elements. */
  public ProxySettings {
    trusted = trusted.stream().filter(Objects::nonNull).toList();
    allowedHosts = allowedHosts.stream().filter(host -> host != null && !host.isBlank()).map(String::strip).toList();
  }

  void check() {
    for (String host : allowedHosts) {
      if (!host.matches("\\*|(\\*\\.)?[\\w.-]+")) {
        throw new ConfigException(
            "http.allowed.hosts: '" + host + "' is not a host name; leave out the scheme, the port and the path");
      }
    }
  }
}
