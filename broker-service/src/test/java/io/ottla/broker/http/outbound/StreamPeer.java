package io.ottla.broker.http.outbound;

import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.stream.StreamServer;
import java.util.List;
import java.util.function.IntFunction;

/** A peer that answers one kind of calls as a test wants, and the way to it. */
final class StreamPeer implements AutoCloseable {
  private final InternalServer server = InternalServer.start("127.0.0.1", 0);
  final StreamLoop streams = new StreamLoop(NodeFaults.OFF, NodeCredentials.NONE);

  void serve(int kind, StreamServer.Handler handler) {
    serve(List.of(kind), _ -> handler);
  }

  void serve(List<Integer> kinds, IntFunction<StreamServer.Handler> handlers) {
    StreamServer routes = new StreamServer(MemoryBudget.unlimited(), streams);
    kinds.forEach(kind -> routes.route(kind, MemoryUse.REPLICATION, 1 << 20, handlers.apply(kind)));
    routes.addTo(server);
  }

  Endpoint endpoint() {
    return new Endpoint("INTERNAL", "127.0.0.1", server.port());
  }

  void stop() {
    server.close();
  }

  @Override
  public void close() {
    streams.close();
    server.close();
  }
}
