package io.ottla.broker.admission;

import io.ottla.common.security.Caller;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits each authenticated user to half of the connections and half of the long-lived requests that a broker can hold.
 * Anonymous clients cannot be distinguished from each other, so only the broker-wide limits apply to them. Thread-safe.
 */
public final class UserLimits {
  private static final long RETRY_MS = 1_000;

  private final int maxConnections;
  private final int maxLongLived;
  /** A connection counts for the user of its latest request. Closed connections are removed lazily. */
  private final Map<Connection, Owner> owners = new ConcurrentHashMap<>();
  private final Map<Owner, Integer> connections = new HashMap<>();
  private final Map<String, Integer> longLived = new HashMap<>();
  private int sweepAtSize;

  /** A client's connection. Two instances are equal if they stand for the same connection. */
  public interface Connection {
    /** Returns whether the broker has not closed the connection yet. Thread-safe. */
    boolean isOpen();
  }

  /**
   * Thrown when a user has reached its share of a listener's connections. The listener closes the connection after
   * responding.
   */
  public static final class TooManyConnectionsException extends ThrottledException {
    private static final long serialVersionUID = 1L;

    private TooManyConnectionsException(String message) {
      super(message, RETRY_MS);
    }
  }

  private record Owner(String principal, String listener) {}

  /**
   * @param connectionsPerListener the number of connections that one listener accepts
   * @param longLivedRequests the number of waiting reads, polls and produce streams that fit into the broker's memory
   */
  public UserLimits(int connectionsPerListener, int longLivedRequests) {
    this.maxConnections = Math.max(1, connectionsPerListener / 2);
    this.maxLongLived = Math.max(1, longLivedRequests / 2);
  }

  /**
   * Counts a connection towards the limit of the caller's user.
   *
   * @throws ThrottledException if the user has too many other connections; the listener must then close the connection
   */
  public void claim(Caller caller, String listener, Connection connection) {
    if (isAnonymous(caller)) {
      return;
    }
    Owner owner = new Owner(caller.principal(), listener);
    if (!owner.equals(owners.get(connection)) && !tryClaim(owner, connection)) {
      throw new TooManyConnectionsException(caller.principal() + " already has " + maxConnections
          + " connections to this listener, which is the limit for one user. Close or reuse connections.");
    }
  }

  private synchronized boolean tryClaim(Owner owner, Connection connection) {
    if (owners.size() >= sweepAtSize || connections.getOrDefault(owner, 0) >= maxConnections) {
      owners.keySet().stream().filter(known -> !known.isOpen()).toList().forEach(this::forget);
      sweepAtSize = owners.size() + maxConnections;
    }
    if (connections.getOrDefault(owner, 0) >= maxConnections) {
      return false;
    }
    forget(connection);
    owners.put(connection, owner);
    connections.merge(owner, 1, Integer::sum);
    return true;
  }

  private void forget(Connection connection) {
    Owner owner = owners.remove(connection);
    if (owner != null) {
      decrement(connections, owner);
    }
  }

  /**
   * Counts a waiting read, poll or produce stream towards the user's limit until {@link #endLongLived} is called.
   *
   * @throws ThrottledException if the user has reached the limit
   */
  public void beginLongLived(Caller caller) {
    if (!isAnonymous(caller) && !tryBegin(caller.principal())) {
      throw new ThrottledException(caller.principal() + " already has " + maxLongLived
          + " waiting reads, polls and produce streams on this broker, which is the limit for one user.",
          RETRY_MS);
    }
  }

  private synchronized boolean tryBegin(String principal) {
    if (longLived.getOrDefault(principal, 0) >= maxLongLived) {
      return false;
    }
    longLived.merge(principal, 1, Integer::sum);
    return true;
  }

  public void endLongLived(Caller caller) {
    if (!isAnonymous(caller)) {
      synchronized (this) {
        decrement(longLived, caller.principal());
      }
    }
  }

  private static <K> void decrement(Map<K, Integer> counts, K key) {
    counts.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1);
  }

  private static boolean isAnonymous(Caller caller) {
    return caller.principal().equals(Caller.ANONYMOUS);
  }

  /** Returns the number of connections that are tracked, including closed ones. */
  int trackedConnections() {
    return owners.size();
  }
}
