package io.ottla.common.stream;

import io.ottla.common.error.OttlaException;
import io.ottla.common.http.CertifiedNode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.process.EventLoop;
import io.ottla.common.tomcat.UpgradedSocket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server side of a peer's connection. The {@link StreamLoop} reads it. Short calls run in the {@link EventLoop},
 * and others on their own threads. The thread that completes a call writes the response through Tomcat.
 */
public final class ServerConnection extends UpgradedSocket
    implements
      FrameReader.Receiver,
      FrameWriter.Output,
      PushChannel,
      StreamLoop.Connection {
  private static final Logger LOG = LoggerFactory.getLogger(ServerConnection.class);
  /** The maximum bytes of responses queued for a peer that is not reading. The memory budget also counts them. */
  private static final long MAX_WAITING_BYTES = 256L * 1024 * 1024;
  private static final long IDLE_MS = 300_000;
  /** After this many reads, the loop reads other connections first. */
  private static final int MAX_READS = 64;
  private static final long STUCK_MS = 30_000;

  private final SendQueue queue = new SendQueue(MAX_WAITING_BYTES);
  private final FrameReader reader = new FrameReader(this);
  private final FrameWriter writer = new FrameWriter(queue, this);
  private final Map<Long, HeldMemory> incoming = new ConcurrentHashMap<>();
  private final AtomicLong lastPushId = new AtomicLong();
  private @Nullable StreamServer server;
  private @Nullable CertifiedNode caller;
  private volatile long heardMs = nowMs();
  private volatile long stuckSinceMs;
  private volatile long endMs = Long.MAX_VALUE;
  private volatile BooleanSupplier certificateExpired = () -> false;
  private volatile boolean closed;

  /** The servlet container calls this constructor. */
  public ServerConnection() {
  }

  /**
   * @param signed whether the caller authenticated with a secret; if so, the connection has a limited lifetime, so that
   *     the caller must authenticate again
   */
  void serve(StreamServer by, CertifiedNode caller, boolean signed, BooleanSupplier certificateExpired) {
    this.certificateExpired = certificateExpired;
    server = by;
    this.caller = caller;
    endMs = signed ? nowMs() + 2 * ClientConnection.SIGNED_LIFE_MS : Long.MAX_VALUE;
  }

  private static long nowMs() {
    return System.nanoTime() / 1_000_000;
  }

  private StreamServer server() {
    return Objects.requireNonNull(server);
  }

  @Override
  protected void opened(SocketChannel channel) throws IOException {
    expandBuffers(FrameWriter.BUFFER_BYTES);
    server().loop().serve(channel, this);
  }

  @Override
  protected void drained() throws IOException {
    if (!isStuck()) {
      writer.flush();
    }
  }

  @Override
  public boolean read(ByteBuffer buffer) {
    try {
      for (int reads = 0; reads < MAX_READS; reads++) {
        int bytes = readSocket(buffer.clear());
        if (bytes < 0) {
          throw new IOException("closed by the peer");
        }
        if (bytes > 0) {
          heardMs = nowMs();
          reader.read(buffer.flip());
        }
        if (isDrainedBy(bytes)) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      LOG.debug("event=stream_ended reason=\"{}\"", e.getMessage());
    } catch (RuntimeException e) {
      if (!closed) { // Contain the failure, because this thread also reads from the other peers.
        LOG.error("event=stream_failed", e);
      }
    }
    closeSocket();
    return false;
  }

  @Override
  public byte @Nullable [] begin(int kind, long id, int length) throws IOException {
    StreamServer.Route route = server().route(kind);
    if (route == null || length > route.maxBytes()) {
      throw new IOException("unknown or oversized request of kind " + kind + " with " + length + " bytes");
    }
    HeldMemory memory = server().open(route.use());
    try {
      if (route.use() == MemoryUse.REPLICATION) {
        memory.holdAnyway(length);
      } else {
        memory.hold((long) MemoryBudget.REQUEST_BYTES + length);
      }
      incoming.put(id, memory);
      if (closed) {
        throw new IOException("closed"); // Another thread closed the connection and may have missed this message.
      }
      return new byte[length];
    } catch (OttlaException busy) {
      memory.close();
      servedCall(id, () -> {}).reject(busy.code(), busy.getMessage());
      return null;
    }
  }

  @Override
  public void whole(int kind, long id, byte[] body) {
    StreamServer.Route route = Objects.requireNonNull(server().route(kind));
    HeldMemory memory = Objects.requireNonNull(incoming.remove(id));
    ServedCall call = servedCall(id, memory::close);
    Runnable serve = () -> route.serve(call, body, memory);
    EventLoop loop = server().loop().eventLoop();
    if (!route.waits() && body.length <= EventLoop.MAX_BYTES && loop.offer(serve)) {
      return;
    }
    if (!route.waits() && route.use() == MemoryUse.REPLICATION) {
      loop.workers().execute(serve);
    } else {
      Thread.ofVirtual().name("internal-stream").start(serve);
    }
  }

  private ServedCall servedCall(long id, Runnable done) {
    ServedCall.Responder responder = Message.isOneWay(id)
        ? (_, gone, _) -> gone.run()
        : (kind, gone, body) -> send(new Message(kind, id, gone, body));
    return new ServedCall(Objects.requireNonNull(caller), this, responder, done);
  }

  @Override
  public void push(Runnable sent, ByteBuffer... body) {
    send(new Message(PendingCalls.PUSH, lastPushId.decrementAndGet(), sent, body));
  }

  private void send(Message response) {
    if (queue.offer(response)) {
      writer.queued(server().loop().eventLoop());
    } else {
      response.release();
      closeSocket();
    }
  }

  @Override
  public void write(ByteBuffer bytes) throws IOException {
    if (stuckSinceMs == 0 && writeSocket(bytes)) {
      isStuck();
    }
  }

  /** Flushes the socket and returns whether it is full. If so, Tomcat calls back when it is writable again. */
  private boolean isStuck() throws IOException {
    boolean left = !flushSocket();
    if (!left) {
      stuckSinceMs = 0;
    } else {
      stuckSinceMs = stuckSinceMs == 0 ? nowMs() : stuckSinceMs;
      notifyWhenDrained(); // last, because the notification clears stuckSinceMs
    }
    return left;
  }

  @Override
  public void failed(IOException reason) {
    closeSocket();
  }

  @Override
  public boolean expire(long nowMs, long idleSinceMs) {
    long stuck = stuckSinceMs;
    if ((stuck != 0 && stuck < nowMs - STUCK_MS) || heardMs < nowMs - IDLE_MS || nowMs > endMs
        || certificateExpired.getAsBoolean()) {
      closeSocket();
    }
    return closed;
  }

  @Override
  public void close(@Nullable Throwable cause) {
    closeSocket();
  }

  @Override
  protected void closeSocket() {
    closed = true;
    super.closeSocket();
  }

  @Override
  public void destroy() {
    closed = true;
    queue.close();
    incoming.values().forEach(HeldMemory::close);
  }
}
