package io.ottla.broker.http.api;

import io.netty.util.NetUtil;
import io.ottla.common.config.AddressRange;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the address of a trusted proxy with the address of its client, for ACLs, the audit log and authentication
 * back-off. Each proxy appends the address of its peer to the header, so the client is the rightmost hop that is not a
 * trusted proxy. Hops further left may be forged.
 */
public final class ClientAddressFilter extends HttpFilter {
  private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[\\d.]+):\\w+");

  private final List<AddressRange> trusted;

  public ClientAddressFilter(List<AddressRange> trusted) {
    this.trusted = trusted;
  }

  @Override
  protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    InetAddress peer = parse(request.getRemoteAddr());
    if (peer == null || !isTrusted(peer)) {
      chain.doFilter(request, response);
      return;
    }
    String client = client(peer, ForwardedHeaders.hops(request)).getHostAddress();
    request.setAttribute(ForwardedHeaders.FROM_TRUSTED_PROXY, true);
    chain.doFilter(new HttpServletRequestWrapper(request) {
      @Override
      public String getRemoteAddr() {
        return client;
      }
    }, response);
  }

  /** Returns the client's address. A proxy that reports a non-address such as "unknown" counts as the client. */
  private InetAddress client(InetAddress peer, List<String> hops) {
    InetAddress client = peer;
    for (String hop : hops.reversed()) {
      InetAddress reported = isTrusted(client) ? parse(hop) : null;
      if (reported == null) {
        break;
      }
      client = reported;
    }
    return client;
  }

  private boolean isTrusted(InetAddress address) {
    return trusted.stream().anyMatch(range -> range.contains(address));
  }

  private static @Nullable InetAddress parse(String hop) {
    Matcher withPort = WITH_PORT.matcher(hop);
    byte[] bytes = NetUtil.createByteArrayFromIpAddressString(withPort.matches() ? withPort.group(1) : hop);
    return bytes == null ? null : InetAddress.ofLiteral(NetUtil.bytesToIpAddress(bytes));
  }
}
