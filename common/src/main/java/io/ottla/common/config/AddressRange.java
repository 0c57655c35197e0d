package io.ottla.common.config;

import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.net.InetAddress;

/** A range of IP addresses in CIDR notation, such as {@code 10.0.0.0/8}, or a single address. */
public record AddressRange(InetAddress network, int prefixLength) {
  /** Parses a range without a DNS lookup. */
  public static AddressRange valueOf(String text) {
    String[] parts = text.split("/", 2);
    InetAddress network = NetUtil.createInetAddressFromIpAddressString(parts[0]);
    if (network != null && parts.length == 1) {
      return new AddressRange(network, bits(network));
    }
    if (network != null && parts[1].matches("\\d{1,3}") && Integer.parseInt(parts[1]) <= bits(network)) {
      return new AddressRange(network, Integer.parseInt(parts[1]));
    }
    throw new IllegalArgumentException("'" + text + "' is not an IP address or a range such as 10.0.0.0/8");
  }

  /** Returns whether the address is in this range. An IPv4 range contains no IPv6 address, and vice versa. */
  public boolean contains(InetAddress address) {
    return bits(address) == bits(network) && prefix(address).equals(prefix(network));
  }

  private BigInteger prefix(InetAddress address) {
    return new BigInteger(1, address.getAddress()).shiftRight(bits(address) - prefixLength);
  }

  private static int bits(InetAddress address) {
    return address.getAddress().length * Byte.SIZE;
  }
}
