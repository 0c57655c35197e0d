package io.ottla.cluster.kit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A TCP proxy that injects network faults into the connections from one node to another. A response returns on the
 * connection of its request, so each connection has two directions, which can be blocked independently. Blocked bytes
 * are delayed rather than lost, as on a real connection with temporary packet loss: they arrive when the direction is
 * unblocked, if the connection is still open. The proxy runs on virtual threads, and is thread-safe.
 */
public final class TcpLink implements AutoCloseable {
  /** The direction of traffic on a connection. */
  public enum Direction {
    /** Requests, from the side that opened the connection. */
    FORTH,
    /** Responses, to the side that opened the connection. */
    BACK
  }

  private static final int CHUNK_BYTES = 64 * 1024;
  private static final int CONNECT_MS = 1_000;
  private static final int BACKLOG = 200;

  private final int port;
  private final InetSocketAddress target;
  private final Map<Direction, Gate> gates = new EnumMap<>(Direction.class);
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  private @Nullable ServerSocket listener;
  private @Nullable Thread accepting;

  /** Forwards, blocks or delays the bytes of one direction. */
  private static final class Gate {
    private boolean held;
    private boolean closed;
    private long delayMs;

    synchronized void hold(boolean hold) {
      held = hold;
      notifyAll();
    }

    synchronized void delay(long milliseconds) {
      delayMs = milliseconds;
    }

    synchronized void close() {
      closed = true;
      notifyAll();
    }

    /** Waits until bytes may be forwarded. Returns false if they never will be. */
    boolean pass() throws InterruptedException {
      long delay;
      synchronized (this) {
        delay = delayMs;
      }
      if (delay > 0) {
        Thread.sleep(delay);
      }
      synchronized (this) {
        while (held && !closed) {
          wait();
        }
        return !closed;
      }
    }
  }

  /** Listens on the port and forwards connections to the target, which need not be listening yet. */
  public TcpLink(int port, InetSocketAddress target) {
    this.port = port;
    this.target = target;
    for (Direction direction : Direction.values()) {
      gates.put(direction, new Gate());
    }
    listen();
  }

  public int port() {
    return port;
  }

  private Gate gate(Direction direction) {
    return java.util.Objects.requireNonNull(gates.get(direction));
  }

  /** Blocks all traffic in the direction, including the closing of connections. New connections are still accepted. */
  public void hold(Direction direction) {
    gate(direction).hold(true);
  }

  /** Delays each chunk of up to 64 KiB in the direction by the given time. */
  public void delay(Direction direction, long milliseconds) {
    gate(direction).delay(milliseconds);
  }

  /** Resets all connections, like a middlebox that has lost its state. New connections are still accepted. */
  public void reset() {
    open.forEach(TcpLink::abort);
  }

  /** Resets all connections and refuses new ones, as if there were no listener. */
  public synchronized void refuse() {
    ServerSocket current = listener;
    if (current != null) {
      listener = null;
      close(current);
      awaitEnd(accepting);
    }
    reset();
  }

  /** Waits for the accepting thread to exit. A closed socket keeps listening until that thread has released it. */
  private static void awaitEnd(@Nullable Thread thread) {
    try {
      if (thread != null) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Resumes forwarding, and delivers the bytes that were blocked. */
  public synchronized void heal() {
    gates.values().forEach(gate -> {
      gate.delay(0);
      gate.hold(false);
    });
    if (listener == null) {
      listen();
    }
  }

  private synchronized void listen() {
    try {
      ServerSocket opened = new ServerSocket();
      opened.setReuseAddress(true);
      opened.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), BACKLOG);
      listener = opened;
      accepting = Thread.ofVirtual().name("link-" + port).start(() -> accept(opened));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen on " + port, e);
    }
  }

  private void accept(ServerSocket from) {
    while (!from.isClosed()) {
      try {
        Socket client = from.accept();
        open.add(client);
        Thread.ofVirtual().start(() -> connect(client));
      } catch (IOException e) {
        if (!from.isClosed()) {
          throw new UncheckedIOException(e);
        }
      }
    }
  }

  /** Connects to the target only when the direction towards it is not blocked. */
  private void connect(Socket client) {
    Socket server = new Socket();
    open.add(server);
    try {
      if (!gate(Direction.FORTH).pass()) {
        return;
      }
      server.connect(target, CONNECT_MS);
      server.setTcpNoDelay(true);
      client.setTcpNoDelay(true);
      Thread back = Thread.ofVirtual().start(() -> pump(server, client, Direction.BACK));
      pump(client, server, Direction.FORTH);
      back.join();
    } catch (IOException e) {
      abort(client); // the target is not listening
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      close(client);
      close(server);
      open.remove(client);
      open.remove(server);
    }
  }

  private void pump(Socket from, Socket to, Direction direction) {
    byte[] chunk = new byte[CHUNK_BYTES];
    try {
      for (int count = from.getInputStream().read(chunk); gate(direction).pass(); count = from.getInputStream()
          .read(chunk)) {
        if (count < 0) {
          to.shutdownOutput();
          return;
        }
        to.getOutputStream().write(chunk, 0, count);
      }
    } catch (IOException e) {
      // One side has disconnected, so close the other side too.
      abort(from);
      abort(to);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void abort(Socket socket) {
    try {
      socket.setSoLinger(true, 0); // closing then sends a reset
    } catch (IOException e) {
      // The socket is already closed.
    }
    close(socket);
  }

  private static void close(java.io.Closeable one) {
    try {
      one.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    gates.values().forEach(Gate::close);
    refuse();
  }
}
