package io.ottla.common.tomcat;

import io.ottla.common.memory.HeldMemory;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.WebConnection;
import java.io.IOException;
import java.io.OutputStream;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.coyote.http11.upgrade.InternalHttpUpgradeHandler;
import org.apache.tomcat.util.net.AbstractEndpoint.Handler.SocketState;
import org.apache.tomcat.util.net.ApplicationBufferHandler;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.SSLSupport;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;

/**
 * Connection hijacking for a response body that stays open for a long time. Tomcat sends the headers and then releases
 * the request with its buffers, as it does after a protocol upgrade, so an idle stream costs little more than its
 * socket. The connection closes with the body.
 *
 * <p>One thread writes and closes the stream, and it must not be the request's thread. Only that thread closes the
 * socket, because Tomcat reuses the buffers of a closed socket for other connections.
 */
public final class DetachedResponse extends OutputStream {
  /** Bounds the kernel memory of a slow client, and lets a write notice that such a client has read some bytes. */
  private static final int SEND_BUFFER_BYTES = 128 * 1024;
  private static final long ATTACH_CHECK_MS = 100;
  private static final byte[] CRLF = {'\r', '\n'};
  private static final byte[] LAST_CHUNK = {'0', '\r', '\n', '\r', '\n'};

  private final SocketWrapperBase<?> socket;
  private final boolean chunked;
  private final int writeTimeoutMs;
  private final CountDownLatch released = new CountDownLatch(1);
  private volatile @Nullable StreamSocket output;
  private volatile boolean clientGone;
  private volatile long bytesWritten;

  /** @param writeTimeoutMs the time after which a write fails if the client reads nothing */
  public DetachedResponse(HttpServletRequest request, int writeTimeoutMs) {
    this.socket = AnyHostProtocol.socket(request);
    this.chunked = request.getProtocol().equals("HTTP/1.1");
    this.writeTimeoutMs = writeTimeoutMs;
  }

  /**
   * Sends the response headers and takes over the connection. The request's handler must then return.
   *
   * @param memory the stream's reservation
   */
  public void detach(HttpServletRequest request, HttpServletResponse response, HeldMemory memory) throws IOException {
    output = new StreamSocket(socket, memory);
    response.setHeader("Connection", "close");
    if (chunked) {
      response.setTrailerFields(Map::of); // makes Tomcat announce chunks although the connection will close
    }
    if (socket.getSocket() instanceof NioChannel channel) {
      channel.getIOChannel().setOption(StandardSocketOptions.SO_SNDBUF, SEND_BUFFER_BYTES);
    }
    response.flushBuffer();
    AnyHostProtocol.handOver(request, new Events());
  }

  /** Returns whether the connection has failed or the client has closed it. Thread-safe. */
  public boolean isClientGone() {
    return clientGone || socket.isClosed();
  }

  /** Returns the size of the body so far, without the chunk framing. Thread-safe. */
  public long bytesWritten() {
    return bytesWritten;
  }

  /**
   * Returns whether the socket is full, and the stream may not wait with the memory that it holds. The writer should
   * then finish its event, release its records, and call {@link #awaitClient}. Until then, a flush has no effect.
   */
  public boolean isCongested() {
    StreamSocket current = output;
    return current != null && current.isCongested();
  }

  /** Waits until the socket has accepted all bytes that were written. */
  public void awaitClient() throws IOException {
    try {
      awaitRelease().awaitClient();
    } catch (IOException e) {
      clientGone = true;
      throw e;
    }
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  @SuppressWarnings("NonAtomicVolatileUpdate") // only one thread writes
  public void write(byte[] bytes, int from, int length) throws IOException {
    if (length == 0) {
      return; // an empty chunk would end the body
    }
    if (chunked) {
      send((Integer.toHexString(length) + "\r\n").getBytes(StandardCharsets.US_ASCII));
    }
    send(bytes, from, length);
    if (chunked) {
      send(CRLF);
    }
    bytesWritten += length;
  }

  private void send(byte[] bytes) throws IOException {
    send(bytes, 0, bytes.length);
  }

  private void send(byte[] bytes, int from, int length) throws IOException {
    try {
      awaitRelease().write(ByteBuffer.wrap(bytes, from, length));
    } catch (IOException e) {
      clientGone = true;
      throw e;
    }
  }

  @Override
  public void flush() throws IOException {
    try {
      awaitRelease().flush();
    } catch (IOException e) {
      clientGone = true;
      throw e;
    }
  }

  /** Waits until Tomcat has finished with the request. If the connection fails first, Tomcat closes the socket. */
  private StreamSocket awaitRelease() throws IOException {
    try {
      while (!isClientGone()) {
        if (released.await(ATTACH_CHECK_MS, TimeUnit.MILLISECONDS)) {
          return Objects.requireNonNull(output);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new IOException("the connection is closed");
  }

  /** Ends the body, if the client is still connected, and closes the connection. */
  @Override
  public void close() {
    try {
      if (chunked) {
        send(LAST_CHUNK);
      }
      awaitClient();
    } catch (IOException e) {
      // The client is gone.
    } finally {
      StreamSocket current = output;
      if (current != null) {
        current.release();
      }
      socket.getLock().lock();
      try {
        socket.close();
      } finally {
        socket.getLock().unlock();
      }
    }
  }

  /** Receives the socket's events from Tomcat's poller, which detects a closed connection without a thread. */
  private final class Events implements InternalHttpUpgradeHandler {
    private static final int DISCARD_BYTES = 1024;

    @Override
    public void init(WebConnection connection) {
      socket.setAppReadBufHandler(ApplicationBufferHandler.EMPTY); // the previous handler references the request
      socket.setReadTimeout(-1);
      socket.setWriteTimeout(writeTimeoutMs);
      released.countDown();
    }

    @Override
    public SocketState upgradeDispatch(SocketEvent event) {
      if (event == SocketEvent.OPEN_WRITE || (event == SocketEvent.OPEN_READ && discardInput())) {
        return SocketState.UPGRADED;
      }
      clientGone = true;
      return event == SocketEvent.STOP ? SocketState.CLOSED : SocketState.SUSPENDED;
    }

    /** Returns false at the end of the input. */
    private boolean discardInput() {
      try {
        return socket.read(false, new byte[DISCARD_BYTES], 0, DISCARD_BYTES) >= 0;
      } catch (IOException e) {
        return false;
      }
    }

    @Override
    public void timeoutAsync(long now) {
      // writes have their own timeout
    }

    @Override
    public void setSocketWrapper(SocketWrapperBase<?> wrapper) {
      // the socket is already known
    }

    @Override
    public void setSslSupport(@Nullable SSLSupport support) {
      // the socket encrypts by itself
    }

    @Override
    public void pause() {
      // the owner of the stream ends it at shutdown
    }

    @Override
    public void destroy() {
      clientGone = true;
    }
  }
}
