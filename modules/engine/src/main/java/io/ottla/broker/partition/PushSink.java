package io.ottla.broker.partition;

import io.ottla.common.wire.replica.Push;

/** The connection on which a leader pushes to one fetcher of a follower. Sinks of the same connection are equal. */
@FunctionalInterface
public interface PushSink {
  /** Sends a push without blocking, and runs {@code sent} when it has left the send queue or is discarded. */
  void send(Push push, Runnable sent);
}
