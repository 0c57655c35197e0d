package io.ottla.common.tomcat;

import jakarta.servlet.http.WebConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import org.apache.coyote.http11.upgrade.InternalHttpUpgradeHandler;
import org.apache.tomcat.util.net.AbstractEndpoint.Handler.SocketState;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.SSLSupport;
import org.apache.tomcat.util.net.SecureNioChannel;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;

/**
 * Non-blocking I/O on a connection after an HTTP upgrade. The subclass polls the channel for reads and enforces its own
 * timeouts. Tomcat only encrypts, buffers writes, and reports when the socket is writable again.
 */
public abstract class UpgradedSocket implements InternalHttpUpgradeHandler {
  private @Nullable SocketWrapperBase<?> socket;

  /** Called once after the upgrade. The channel is only for registration with a selector. */
  protected abstract void opened(SocketChannel channel) throws IOException;

  /** Called when the socket accepts data again after {@link #notifyWhenDrained}. */
  protected abstract void drained() throws IOException;

  private SocketWrapperBase<?> socket() {
    return Objects.requireNonNull(socket);
  }

  /** Enlarges the socket's buffers, which otherwise cost a system call for every 8 KiB. */
  protected final void expandBuffers(int bytes) {
    socket().getSocketBufferHandler().expand(bytes);
  }

  /** Reads the available bytes, and returns their number, or -1 at the end of the stream. */
  protected final int readSocket(ByteBuffer into) throws IOException {
    return socket().read(false, into);
  }

  /** Returns whether a read of this size has emptied the socket. TLS can hold data that a selector does not report. */
  protected final boolean isDrainedBy(int bytesRead) {
    return bytesRead == 0 || (bytesRead < socket().getSocketBufferHandler().getReadBuffer().capacity()
        && !(socket().getSocket() instanceof SecureNioChannel));
  }

  /** Writes or buffers all of the bytes and returns true, or returns false if an earlier write is still buffered. */
  protected final boolean writeSocket(ByteBuffer bytes) throws IOException {
    boolean ready = socket().isReadyForWrite();
    if (ready) {
      socket().write(false, bytes);
    }
    return ready;
  }

  /** Sends the buffered bytes, and returns whether the socket took all of them. */
  protected final boolean flushSocket() throws IOException {
    return !socket().flush(false);
  }

  /** Requests a call of {@link #drained}, which another thread may make before this method returns. */
  protected final void notifyWhenDrained() {
    socket().registerWriteInterest();
  }

  /** Closes the socket and calls {@link #destroy}. */
  protected void closeSocket() {
    socket().close();
    destroy();
  }

  @Override
  public final void init(WebConnection connection) {
    try {
      opened(((NioChannel) socket().getSocket()).getIOChannel());
    } catch (IOException e) {
      closeSocket();
    }
  }

  @Override
  public final SocketState upgradeDispatch(SocketEvent event) {
    try {
      if (event == SocketEvent.OPEN_WRITE) {
        drained();
        return SocketState.ASYNC_IO;
      }
    } catch (IOException e) {
      // The peer has disconnected.
    }
    closeSocket();
    return SocketState.CLOSED;
  }

  /** Returns true, because Tomcat would otherwise use two threads and four system calls for each incoming message. */
  @Override
  public final boolean hasAsyncIO() {
    return true;
  }

  @Override
  public final void setSocketWrapper(SocketWrapperBase<?> wrapper) {
    socket = wrapper;
  }

  @Override
  public final void timeoutAsync(long now) {
  }

  @Override
  public final void setSslSupport(SSLSupport support) {
  }

  @Override
  public final void pause() {
  }
}
