package io.ottla.common.stream;

import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.http.RecoveryFence;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.process.EventLoop;
import io.ottla.common.process.NodeThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The selector thread for the streams between this node and its peers. It reads the sockets, enforces deadlines and
 * drives the {@link EventLoop}. Further loops, which start on demand, read the {@link #dedicated} connections.
 * Thread-safe.
 */
public final class StreamLoop implements AutoCloseable {
  private static final ScheduledExecutorService WATCHDOG = NodeThreads.timer("ottla-stream-watchdog");
  private static final long TICK_MS = 50;
  /** Shorter than the server's idle timeout, so that no request uses a connection that the server is about to close. */
  private static final long IDLE_MS = 60_000;
  private static final int READ_BUFFER_BYTES = 64 * 1024;
  private static final int MAX_READERS = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 16);

  private final NodeFaults faults;
  private final NodeCredentials credentials;
  private final RecoveryFence fence;
  /** The loop for whose dedicated connections this loop was started, or null. */
  private final @Nullable StreamLoop parent;
  private final Map<Dedicated, StreamClient> dedicated = new ConcurrentHashMap<>();
  /** The loops that read the dedicated connections, in round-robin order. Guarded by {@code this}. */
  private final Queue<StreamLoop> readers = new ArrayDeque<>();
  private final Selector selector;
  private final Map<Endpoint, StreamClient> clients = new ConcurrentHashMap<>();
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private final EventLoop eventLoop = new EventLoop(this::nowMs, new Threads());
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(READ_BUFFER_BYTES);
  /** The connections that may have more data to read. Accessed only by the loop's thread. */
  private Set<Connection> unfinished = new HashSet<>();
  private volatile Consumer<byte[]> pushes = _ -> {};
  private volatile boolean closed;

  private record Dedicated(Endpoint peer, int number) {}

  /** Creates the loop and starts its thread. */
  public StreamLoop(NodeFaults faults, NodeCredentials credentials) {
    this(faults, credentials, null);
  }

  private StreamLoop(NodeFaults faults, NodeCredentials credentials, @Nullable StreamLoop parent) {
    this.parent = parent;
    this.fence = parent == null ? new RecoveryFence() : parent.fence;
    this.credentials = credentials;
    this.faults = faults;
    try {
      selector = Selector.open();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    startThread();
  }

  private void startThread() {
    NodeThreads.start(parent == null ? "ottla-stream" : "ottla-stream-reader", this::run);
  }

  private final class Threads implements EventLoop.Driver {
    @Override
    public void wakeUp() {
      selector.wakeup();
    }

    @Override
    public void replaceThread() {
      startThread();
    }

    @Override
    public void schedule(Runnable watchdog, long delayMs) {
      WATCHDOG.schedule(watchdog, delayMs, TimeUnit.MILLISECONDS);
    }
  }

  /** Returns the event loop, which runs short tasks on the thread that reads the streams. */
  public EventLoop eventLoop() {
    return eventLoop;
  }

  /** Returns the fence that every stream passes when it is opened. */
  public RecoveryFence fence() {
    return fence;
  }

  /** Sets the receiver of all peers' {@linkplain PushChannel pushes}. It runs on a reading thread and must be short. */
  public void receivePushes(Consumer<byte[]> receiver) {
    pushes = receiver;
  }

  /** Passes a push to its receiver. Injected faults treat it as a response. */
  void onPush(String peer, byte[] body) {
    Consumer<byte[]> receiver = parent == null ? pushes : parent.pushes;
    if (!faults.isEnabled()) {
      receiver.accept(body);
    } else if (!faults.callsTo(peer).dropAnswers()) {
      StreamClient.after(faults.callsTo(peer).delayAnswersMs(), () -> receiver.accept(body));
    }
  }

  public StreamClient to(Endpoint peer) {
    return clients.computeIfAbsent(peer, at -> new StreamClient(this, faults, at.host(), at.port()));
  }

  /**
   * Returns the client of a further connection to a peer, one for each number. Another thread reads and decrypts its
   * responses, so large responses do not delay the event loop.
   */
  public StreamClient dedicated(Endpoint peer, int number) {
    return dedicated.computeIfAbsent(new Dedicated(peer, number),
        _ -> new StreamClient(nextReader(), faults, peer.host(), peer.port()));
  }

  private synchronized StreamLoop nextReader() {
    if (closed) {
      return this; // rejects all requests
    }
    StreamLoop next = readers.size() < MAX_READERS ? new StreamLoop(faults, credentials, this) : readers.remove();
    readers.add(next);
    return next;
  }

  long nowMs() {
    return System.nanoTime() / 1_000_000;
  }

  boolean isClosed() {
    return closed;
  }

  ClientConnection connect(String host, int port) {
    ClientConnection connection = new ClientConnection(this, credentials, host, port);
    connections.add(connection);
    selector.wakeup();
    // Use a platform thread, because name resolution would pin a virtual thread's carrier.
    NodeThreads.start("ottla-stream-connect", connection::open);
    return connection;
  }

  /** The client or server end of a connection that the loop reads. */
  interface Connection {
    /**
     * Reads the available data. Like {@link #writable}, it is called by the loop's thread.
     *
     * @return whether more data may be available that the selector will not report; the loop then reads other
     *     connections first and calls this method again
     */
    boolean read(ByteBuffer buffer);

    /** Called when the socket is writable again. */
    default void writable() {
    }

    /** Enforces the connection's timeouts. Returns true if the connection has been closed. */
    boolean expire(long nowMs, long idleSinceMs);

    /** Closes the connection. May be called from any thread. */
    void close(@Nullable Throwable cause);
  }

  /** Registers an incoming connection, so that the loop reads it and enforces its timeouts. */
  void serve(SocketChannel channel, Connection connection) throws IOException {
    connections.add(connection);
    register(channel, connection);
    if (closed) {
      connection.close(null);
    }
  }

  SelectionKey register(SocketChannel channel, Connection connection) throws IOException {
    SelectionKey key = channel.register(selector, SelectionKey.OP_READ, connection);
    selector.wakeup();
    return key;
  }

  private void run() {
    long tickMs = nowMs();
    while (!closed) {
      try {
        if (unfinished.isEmpty() && eventLoop.maySleep()) {
          selector.select(this::ready, connections.isEmpty() ? 0 : TICK_MS);
          eventLoop.awake();
        } else {
          Set<Connection> again = unfinished;
          unfinished = new HashSet<>();
          selector.selectNow(this::ready);
          again.forEach(this::read);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      long nowMs = nowMs();
      if (nowMs >= tickMs + TICK_MS) {
        tickMs = nowMs;
        connections.removeIf(one -> one.expire(nowMs, nowMs - IDLE_MS));
      }
      if (!eventLoop.runIteration()) {
        return;
      }
    }
  }

  private void read(Connection connection) {
    if (connection.read(buffer)) {
      unfinished.add(connection);
    }
  }

  private void ready(SelectionKey key) {
    eventLoop.awake();
    Connection connection = (Connection) key.attachment();
    try {
      if (key.isWritable()) {
        key.interestOpsAnd(~SelectionKey.OP_WRITE);
        connection.writable();
      }
      if (key.isReadable()) {
        read(connection);
      }
    } catch (CancelledKeyException e) {
      // The connection was closed concurrently.
    }
  }

  @Override
  public void close() {
    closed = true;
    eventLoop.close();
    selector.wakeup();
    connections.forEach(one -> one.close(null));
    synchronized (this) {
      readers.forEach(StreamLoop::close);
    }
  }
}
