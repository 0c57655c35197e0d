package io.ottla.broker.queue.webhook;

import io.ottla.common.config.AddressRange;
import io.ottla.common.config.AllowedDestination;
import io.ottla.common.config.HostAndPort;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;

/** Decides whether a webhook may connect to an address. It is a pure function of the URL, the address and the list. */
public record DestinationRules(List<AllowedDestination> allowed) {
  /** The IPv4 ranges of IANA's special-purpose registry that are not globally routable, and multicast. */
  private static final List<AddressRange> RESERVED_V4 =
      ranges("0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8",
          "169.254.0.0/16", "172.16.0.0/12", "192.0.0.0/24", "192.0.2.0/24", "192.88.99.0/24", "192.168.0.0/16",
          "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24", "224.0.0.0/4", "240.0.0.0/4");
  private static final AddressRange GLOBAL_UNICAST_V6 = AddressRange.valueOf("2000::/3");
  /** Protocol assignments including Teredo, and documentation. */
  private static final List<AddressRange> RESERVED_V6 = ranges("2001::/23", "2001:db8::/32", "3fff::/20");
  private static final AddressRange NAT64 = AddressRange.valueOf("64:ff9b::/96");
  private static final AddressRange SIX_TO_FOUR = AddressRange.valueOf("2002::/16");

  private static List<AddressRange> ranges(String... texts) {
    return Arrays.stream(texts).map(AddressRange::valueOf).toList();
  }

  public boolean allows(WebhookUrl url, InetAddress address) {
    InetAddress plain = fromBytes(address.getAddress()); // converts an IPv4-mapped address to IPv4
    return allowed.stream().anyMatch(entry -> switch (entry) {
      case AllowedDestination.Public _ -> url.secure() && isPublic(unwrapped(address));
      case AllowedDestination.Range(AddressRange range) -> range.contains(plain);
      case AllowedDestination.Host(HostAndPort named) ->
          named.port() == url.port() && WebhookUrl.withoutBrackets(named.host()).equalsIgnoreCase(url.host());
    });
  }

  /** Returns the IPv4 address inside an IPv4-mapped, NAT64 or 6to4 address, and any other address unchanged. */
  static InetAddress unwrapped(InetAddress address) {
    byte[] bytes = address.getAddress();
    if (NAT64.contains(address)) {
      return fromBytes(Arrays.copyOfRange(bytes, 12, 16));
    }
    return fromBytes(SIX_TO_FOUR.contains(address) ? Arrays.copyOfRange(bytes, 2, 6) : bytes);
  }

  private static boolean isPublic(InetAddress address) {
    if (address instanceof Inet4Address) {
      return RESERVED_V4.stream().noneMatch(range -> range.contains(address));
    }

    return GLOBAL_UNICAST_V6.contains(address) && RESERVED_V6.stream().noneMatch(range -> range.contains(address));
  }

  private static InetAddress fromBytes(byte[] bytes) {
    try {
      return InetAddress.getByAddress(bytes);
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("an address has 4 or 16 bytes", e);
    }
  }
}
