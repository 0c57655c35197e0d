package io.ottla.common.tomcat;

import io.ottla.common.security.access.UnauthenticatedConnections;
import java.net.InetAddress;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;

/**
 * Applies admission control: Tomcat processes a socket only after a concurrency limiter has granted a permit. A servlet
 * filter would be too late, because Tomcat allocates a request's buffers before it calls any filter.
 */
final class AdmissionEndpoint extends NioEndpoint {
  private final Map<SocketWrapperBase<?>, Object> permits = new ConcurrentHashMap<>();
  private volatile @Nullable BiConsumer<Object, Consumer<Object>> limiter;
  private volatile @Nullable UnauthenticatedConnections<SocketChannel> unauthenticated;

  void limitUnauthenticated() {
    unauthenticated = new UnauthenticatedConnections<>(getMaxConnections(), SocketChannel::isOpen);
  }

  /** Tomcat calls this method for each new connection. */
  @Override
  protected boolean setSocketOptions(SocketChannel socket) {
    UnauthenticatedConnections<SocketChannel> limit = unauthenticated;
    InetAddress from = socket.socket().getInetAddress();
    if (limit != null && (from == null || !limit.admit(socket, from))) {
      destroySocket(socket);
      return false;
    }
    return super.setSocketOptions(socket);
  }

  void authenticated(@Nullable SocketWrapperBase<?> socket) {
    UnauthenticatedConnections<SocketChannel> limit = unauthenticated;
    if (limit != null && socket != null && socket.getSocket() instanceof NioChannel channel
        && channel.getIOChannel() != null) {
      limit.remove(channel.getIOChannel());
    }
  }

  void limitBy(BiConsumer<Object, Consumer<Object>> limiter) {
    this.limiter = limiter;
  }

  @Nullable
  Object permit(SocketWrapperBase<?> socket) {
    return permits.get(socket);
  }

  @Override
  public boolean processSocket(SocketWrapperBase<NioChannel> socket, SocketEvent event, boolean dispatch) {
    BiConsumer<Object, Consumer<Object>> current = limiter;
    if (current == null || !dispatch) {
      return super.processSocket(socket, event, dispatch);
    }
    current.accept(socket, permit -> process(socket, event, permit));
    return true;
  }

  /** Processes an event under the socket's lock, so that a second event cannot replace a running request's permit. */
  private void process(SocketWrapperBase<NioChannel> socket, SocketEvent event, Object permit) {
    socket.getLock().lock();
    try {
      permits.put(socket, permit);
      if (!super.processSocket(socket, event, false)) {
        socket.close();
      }
    } finally {
      permits.remove(socket);
      socket.getLock().unlock();
    }
  }
}
