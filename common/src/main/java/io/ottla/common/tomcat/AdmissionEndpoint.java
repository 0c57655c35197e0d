package io.ottla.common.tomcat;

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
 * Processes a socket only when it has a permit. A servlet filter would be too late for this, because Tomcat allocates
 * the buffers of a request before it calls any filter.
 */
final class AdmissionEndpoint extends NioEndpoint {
  private final Map<SocketWrapperBase<?>, Object> permits = new ConcurrentHashMap<>();
  private volatile @Nullable BiConsumer<Object, Consumer<Object>> limiter;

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

  /** The lock prevents a second event of the socket from replacing the permit of a running request. */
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
