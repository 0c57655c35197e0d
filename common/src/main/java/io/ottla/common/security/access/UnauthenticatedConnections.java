package io.ottla.common.security.access;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Limits the connections of one address that have not authenticated to half of a server's connections, which is also
 * the share of one user. An IPv6 network with a 64-bit prefix counts as one address. Thread-safe.
 *
 * @param <C> a connection
 */
public final class UnauthenticatedConnections<C> {
  private final int maxPerAddress;
  private final Predicate<C> isPending;
  private final Map<C, String> addresses = new ConcurrentHashMap<>();
  private final Map<String, Integer> counts = new HashMap<>();
  private int sweepAtSize;

  /** @param isPending returns false for a connection that no longer counts, although it has not been removed */
  public UnauthenticatedConnections(int maxConnections, Predicate<C> isPending) {
    this.maxPerAddress = Math.max(1, maxConnections / 2);
    this.isPending = isPending;
  }

  public int maxPerAddress() {
    return maxPerAddress;
  }

  /** Counts a new connection. Returns false if its address has reached the limit; the caller must then close it. */
  public synchronized boolean admit(C connection, InetAddress from) {
    String address = HexFormat.of().formatHex(from.getAddress(), 0, from instanceof Inet6Address ? 8 : 4);
    if (addresses.size() >= sweepAtSize || counts.getOrDefault(address, 0) >= maxPerAddress) {
      addresses.keySet().stream().filter(isPending.negate()).forEach(this::remove);
      sweepAtSize = addresses.size() + maxPerAddress;
    }
    if (counts.getOrDefault(address, 0) >= maxPerAddress) {
      return false;
    }
    addresses.put(connection, address);
    counts.merge(address, 1, Integer::sum);
    return true;
  }

  /** Stops counting a connection. Takes no lock if the connection is not counted. */
  public void remove(C connection) {
    String address = addresses.remove(connection);
    if (address != null) {
      synchronized (this) {
        counts.computeIfPresent(address, (_, count) -> count == 1 ? null : count - 1);
      }
    }
  }
}
