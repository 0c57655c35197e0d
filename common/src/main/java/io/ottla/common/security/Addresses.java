package io.ottla.common.security;

import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Pattern;

/** Compares IP addresses by value instead of by spelling. It never queries DNS or the network interfaces. */
public final class Addresses {
  /** Matches an IPv4 address without leading zeros, which some tools read as octal and others as decimal. */
  private static final Pattern IPV4 = Pattern.compile("(0|[1-9][0-9]{0,2})(\\.(0|[1-9][0-9]{0,2})){3}");
  private static final Pattern IPV6 = Pattern.compile("(?=.*:)[0-9a-fA-F:.]{2,45}");

  private Addresses() {
  }

  /**
   * Returns the canonical spelling of an address, or empty if the text is not an address. An IPv4-mapped IPv6 address
   * becomes IPv4.
   */
  public static Optional<String> canonical(String text) {
    if (!IPV4.matcher(text).matches() && !IPV6.matcher(text).matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(InetAddress.ofLiteral(text).getHostAddress());
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns whether two texts are equal or denote the same address, ignoring a link-local zone ({@code %eth0}). */
  public static boolean same(String one, String other) {
    if (one.equals(other)) {
      return true;
    }
    if (one.indexOf(':') < 0 && other.indexOf(':') < 0) {
      return false; // an IPv4 address has only one valid spelling
    }
    Optional<String> first = canonical(withoutZone(one));
    return first.isPresent() && first.equals(canonical(withoutZone(other)));
  }

  private static String withoutZone(String address) {
    int zone = address.indexOf('%');
    return zone < 0 ? address : address.substring(0, zone);
  }
}
