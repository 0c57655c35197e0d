package io.ottla.common.http;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;

/**
 * Can leave the next request of a connection unread for a while. It has no thread and none of Tomcat's buffers
 * meanwhile.
 */
final class MutingEndpoint extends NioEndpoint {
  private final Map<SocketWrapperBase<?>, CompletionStage<?>> muted = new ConcurrentHashMap<>();

  void mute(SocketWrapperBase<?> socket, CompletionStage<?> until) {
    muted.put(socket, until);
    until.thenRun(() -> muted.remove(socket, until));
  }

  /** The poller has taken the socket off its list before it calls this, so it tells of the request only once. */
  @Override
  public boolean processSocket(SocketWrapperBase<NioChannel> socket, SocketEvent event, boolean dispatch) {
    CompletionStage<?> until = event == SocketEvent.OPEN_READ && !muted.isEmpty() ? muted.get(socket) : null;
    if (until == null) {
      return super.processSocket(socket, event, dispatch);
    }
    until.thenRun(() -> {
      if (!super.processSocket(socket, event, true)) {
        socket.close();
      }
    });
    return true;
  }
}
