package io.ottla.common.http;

import io.netty.util.NetUtil;
import io.ottla.common.config.Listener;
import io.ottla.common.config.NodeConfig;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A host allow list against DNS rebinding, in which a web page points its own DNS name at a node to get around the
 * same-origin policy. The list applies to browsers without TLS, because a node's certificate is not valid for the
 * page's name. Other clients may send any {@code Host}.
 */
public final class AllowedHosts {
  /**
   * Recognizes a browser by its {@code User-Agent}, because over plain HTTP a same-origin GET has neither
   * {@code Origin} nor {@code Sec-Fetch-Site}. The pattern requires a browser engine, because PowerShell also
   * identifies itself as Mozilla.
   */
  private static final Pattern BROWSER = Pattern.compile("Mozilla/.*(AppleWebKit|Gecko|Trident)/");

  private final List<String> allowed;

  public AllowedHosts(NodeConfig config) {
    allowed = Stream
        .of(config.proxies().allowedHosts(), config.advertised().stream().map(Listener::host).toList(),
            List.of(config.hostName(), "localhost", "*.localhost"))
        .flatMap(List::stream).map(AllowedHosts::normalize).toList();
  }

  /** Returns the error message if a browser has sent the request under a host name that is not allowed. */
  public Optional<String> rejection(HttpServletRequest request) {
    return !isBrowser(request) || request.isSecure() || isAllowed(normalize(request.getServerName())) ? Optional.empty()
        : Optional.of("Browsers may not use this node under the host name '" + request.getServerName()
            + "'. Add the name to the setting http.allowed.hosts.");
  }

  public static boolean isBrowser(HttpServletRequest request) {
    String agent = request.getHeader("User-Agent");
    return request.getHeader("Origin") != null || request.getHeader("Sec-Fetch-Site") != null
        || (agent != null && agent.startsWith("Mozilla/") && BROWSER.matcher(agent).lookingAt());
  }

  private boolean isAllowed(String host) {
    return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host) || allowed.stream()
        .anyMatch(name -> name.startsWith("*") ? host.endsWith(name.substring(1)) : host.equals(name));
  }

  private static String normalize(String host) {
    return (host.endsWith(".") ? host.substring(0, host.length() - 1) : host).toLowerCase(Locale.ROOT);
  }
}
