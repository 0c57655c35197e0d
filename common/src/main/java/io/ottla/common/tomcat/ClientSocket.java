package io.ottla.common.tomcat;

import io.ottla.common.memory.SlowClients;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import org.apache.tomcat.util.net.NioEndpoint.NioSocketWrapper;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;

/** Lets another thread observe and abort the blocking writes to one of Tomcat's sockets. Thread-safe. */
final class ClientSocket implements SlowClients.Connection {
  private final @Nullable NioSocketWrapper socket;
  /** Tomcat reuses a closed socket's own channel object for another connection, so this is the JDK's channel. */
  private final @Nullable SocketChannel channel;
  private volatile boolean aborted;

  /** @param socket null for a request without a connection, whose writes never wait */
  ClientSocket(@Nullable SocketWrapperBase<?> socket) {
    this.socket = socket instanceof NioSocketWrapper nio ? nio : null;
    this.channel = this.socket == null ? null : this.socket.getSocket().getIOChannel();
  }

  @Override
  public boolean isWriting() {
    return socket != null && socket.interestOpsHas(SelectionKey.OP_WRITE);
  }

  @Override
  public long progress() {
    return socket == null ? 0 : socket.getLastWrite();
  }

  /** Shuts down the output, which wakes the writer. Only the writer may close the socket. */
  @Override
  public void abort() {
    aborted = true;
    try {
      if (channel != null) {
        channel.shutdownOutput();
      }
    } catch (IOException e) {
      // The socket is already closed.
    }
  }

  boolean isAborted() {
    return aborted;
  }
}
