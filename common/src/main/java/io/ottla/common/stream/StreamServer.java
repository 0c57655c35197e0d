package io.ottla.common.stream;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.CertifiedNode;
import io.ottla.common.http.InternalExchange;
import io.ottla.common.http.InternalHandler;
import io.ottla.common.http.InternalServer;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.process.EventLoop;
import io.ottla.common.wire.replica.ReplicaCalls;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Serves the calls of peers on connections that began as HTTP requests to the internal server. Routes are added before
 * {@link #addTo}.
 */
public final class StreamServer implements InternalHandler {

  static final String PATH = "/replica/v1/stream";
  static final String PROTOCOL = "ottla-stream";
  /** In the answer to the upgrade: what the server reads beside JSON. */
  static final String HEADERS = "Stream-Headers";
  static final String BINARY = "binary";
  static final int SEND_BUFFER_BYTES = 256 * 1024;

  private final MemoryBudget memory;
  private final StreamLoop loop;
  private final Map<Integer, Route> routes = new ConcurrentHashMap<>();

  /** Serves calls of one kind. */
  @FunctionalInterface
  public interface Handler {
    /**
     * Answers the call, now or later. An {@link OttlaException} refuses it.
     *
     * @param memory holds the body; closed once the answer is on its way
     */
    void handle(ServedCall call, byte[] body, HeldMemory memory) throws IOException, InterruptedException;
  }

  /** What is done with calls of one kind. */
  record Route(MemoryUse use, int maxBytes, boolean waits, Handler handler) {
    void serve(ServedCall call, byte[] body, HeldMemory memory) {
      call.serve(() -> handler.handle(call, body, memory));
    }
  }

  /**
   * @param memory what calls take
   * @param loop reads from the peers
   */
  public StreamServer(MemoryBudget memory, StreamLoop loop) {
    this.memory = memory;
    this.loop = loop;
  }

  StreamLoop loop() {
    return loop;
  }

  /** Serves calls of a kind, each on a thread of its own. */
  public StreamServer route(int kind, MemoryUse use, int maxBytes, Handler handler) {
    routes.put(kind, new Route(use, maxBytes, true, handler));
    return this;
  }

  /**
   * Serves calls whose handler waits for no other node. Small calls run in the {@link EventLoop}.
   */
  public StreamServer routeInLoop(int kind, MemoryUse use, int maxBytes, Handler handler) {
    routes.put(kind, new Route(use, maxBytes, false, handler));
    return this;
  }

  /** Lets peers connect, and brokers from before the stream call as they do. */
  public void addTo(InternalServer server) {
    server.route("GET", PATH, this);
    routes.forEach((kind, route) -> server.route("POST", ReplicaCalls.httpPath(kind),
        (request, response) -> HttpCalls.serve(route, memory, request, response)));
  }

  @Override
  public void handle(HttpServletRequest request, HttpServletResponse response) throws IOException {
    if (!PROTOCOL.equals(request.getHeader("Upgrade"))) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "expected Upgrade: " + PROTOCOL);
    }
    CertifiedNode caller = InternalExchange.certified(request);
    response.setHeader("Upgrade", PROTOCOL);
    response.setHeader("Connection", "Upgrade");
    response.setHeader(HEADERS, BINARY);
    try {
      request.upgrade(ServerConnection.class).serve(this, caller, InternalExchange.isSigned(request));
    } catch (jakarta.servlet.ServletException e) {
      throw new IOException(e);
    }
  }

  @Nullable
  Route route(int kind) {
    return routes.get(kind);
  }

  HeldMemory open(MemoryUse use) {
    return memory.open(use);
  }
}
