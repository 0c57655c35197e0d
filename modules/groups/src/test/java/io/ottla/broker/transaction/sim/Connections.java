package io.ottla.broker.transaction.sim;

import io.ottla.broker.coordinator.core.RequestOrigin;
import io.ottla.broker.records.direct.RetryDetector;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A client's pool of connections to one service. Each connection has at most one request in flight. It survives a
 * leader change, as a connection through a proxy does.
 */
final class Connections {
  private final World world;
  private final Deque<Connection> idle = new ArrayDeque<>();
  private int opened;

  static final class Connection {
    /** Whether the client has given up on the connection, whose last request can still arrive. */
    boolean abandoned;
    /** The leaders' state for the connection. */
    final RetryDetector retries;

    private final int number;
    private final long handshakeMs;
    private long requests;

    private Connection(int number, long connectedMs, long handshakeMs) {
      this.retries = new RetryDetector(connectedMs);
      this.number = number;
      this.handshakeMs = handshakeMs;
    }

    RequestOrigin nextOrigin() {
      return new RequestOrigin(this, ++requests, handshakeMs);
    }

    @Override
    public String toString() {
      return "connection " + number;
    }
  }

  Connections(World world) {
    this.world = world;
  }

  /** Returns an idle connection, usually the last one used, or a new one. Some clients send no ApiVersions request. */
  Connection take() {
    if (idle.isEmpty()) {
      return new Connection(++opened, world.nowMs(), world.chance(25) ? RequestOrigin.NO_HANDSHAKE : world.nowMs());
    }
    return world.fault(10) ? idle.removeFirst() : idle.removeLast();
  }

  Connection forRetry(Connection used) {
    release(used);
    return take();
  }

  void release(Connection used) {
    if (!used.abandoned) {
      idle.addLast(used);
    }
  }
}
