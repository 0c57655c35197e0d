package io.ottla.broker.coordinator.core;

/**
 * The connection on which a Kafka client's request has arrived. See {@link ConnectionFence}.
 *
 * @param connection a small object that is equal only for the requests of one connection
 * @param number higher than the number of every earlier request on the connection
 * @param handshakeMs the monotonic time just before the broker sent the connection's first ApiVersions response, for
 *     which a client waits, or {@link #NO_HANDSHAKE}. The time of the TCP accept would prove nothing, because a request
 *     can wait in the listen queue or in a proxy.
 */
public record RequestOrigin(Object connection, long number, long handshakeMs) {
  public static final long NO_HANDSHAKE = Long.MIN_VALUE;

  /** Returns this origin for a request that cannot be a delayed copy, as if it followed a new handshake. */
  public RequestOrigin asRecent() {
    return new RequestOrigin(connection, number, Long.MAX_VALUE);
  }
}
