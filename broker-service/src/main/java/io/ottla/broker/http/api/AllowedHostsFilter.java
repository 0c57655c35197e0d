package io.ottla.broker.http.api;

import io.netty.util.NetUtil;
import io.ottla.common.error.ErrorCode;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A host allow list against DNS rebinding, in which a web page points its own DNS name at a broker to get around the
 * same-origin policy. The filter applies to browsers on listeners without TLS or authentication. Other clients may send
 * any {@code Host}.
 */
public final class AllowedHostsFilter extends HttpFilter {
  /**
   * Recognizes a browser by its {@code User-Agent}, because over plain HTTP a same-origin GET has neither
   * {@code Origin} nor {@code Sec-Fetch-Site}. The pattern requires a browser engine, because PowerShell also
   * identifies itself as Mozilla.
   */
  private static final Pattern BROWSER = Pattern.compile("Mozilla/.*(AppleWebKit|Gecko|Trident)/");

  private final boolean loopbackOnly;
  private final List<String> allowed;
  private final IntFunction<List<String>> corsOrigins;

  /**
   * @param configured {@code http.allowed.hosts}; if empty, only connections to a loopback address are checked
   * @param ownNames the host names that this broker advertises
   * @param corsOrigins returns the CORS origins of the listener on a port; their pages may use any host name
   */
  public AllowedHostsFilter(List<String> configured, List<String> ownNames, IntFunction<List<String>> corsOrigins) {
    this.loopbackOnly = configured.isEmpty();
    this.allowed = Stream.of(configured, ownNames, List.of("localhost", "*.localhost")).flatMap(List::stream)
        .map(AllowedHostsFilter::normalize).toList();
    this.corsOrigins = corsOrigins;
  }

  @Override
  protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    if (isBrowser(request) && isChecked(request) && !isAllowed(normalize(request.getServerName()))
        && !isFromAllowedOrigin(request)) {
      ErrorResponseWriter.write(request, response, ErrorCode.HOST_NOT_ALLOWED.exception(
          "Browsers may not use this broker under the host name '" + request.getServerName()
              + "'. Add the name to the setting "
              + "http.allowed.hosts."));
    } else {
      chain.doFilter(request, response);
    }
  }

  static boolean isBrowser(HttpServletRequest request) {
    String agent = request.getHeader("User-Agent");
    return request.getHeader("Origin") != null || request.getHeader("Sec-Fetch-Site") != null
        || (agent != null && agent.startsWith("Mozilla/") && BROWSER.matcher(agent).lookingAt());
  }

  private boolean isChecked(HttpServletRequest request) {
    return !request.isSecure() && (!loopbackOnly || isLoopback(request.getLocalAddr()));
  }

  private static boolean isLoopback(String literal) {
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(literal);
    return address != null && address.isLoopbackAddress();
  }

  private boolean isAllowed(String host) {
    return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host) || allowed.stream()
        .anyMatch(name -> name.startsWith("*") ? host.endsWith(name.substring(1)) : host.equals(name));
  }

  private boolean isFromAllowedOrigin(HttpServletRequest request) {
    String origin = request.getHeader("Origin");
    List<String> origins = corsOrigins.apply(request.getLocalPort());
    return origin != null && (origins.contains(origin) || origins.contains("*"));
  }

  private static String normalize(String host) {
    return (host.endsWith(".") ? host.substring(0, host.length() - 1) : host).toLowerCase(Locale.ROOT);
  }
}
