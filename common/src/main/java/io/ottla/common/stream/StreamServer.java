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
import io.ottla.common.wire.broker.RecoveryEpochHeader;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Serves requests from peers on stream connections, which are upgraded from HTTP requests to the internal server. All
 * routes must be added before {@link #addTo} is called.
 */
public final class StreamServer implements InternalHandler {

  static final String PATH = "/replica/v1/stream";
  static final String PROTOCOL = "ottla-stream";
  /** Release 0.4.0 encodes message headers as JSON unless the upgrade response has this header. */
  static final String HEADERS = "Stream-Headers";
  static final String BINARY = "binary";

  private final MemoryBudget memory;
  private final StreamLoop loop;
  private final Map<Integer, Route> routes = new ConcurrentHashMap<>();

  @FunctionalInterface
  public interface Handler {
    /**
     * Responds to the request, either immediately or later. Throwing an {@link OttlaException} rejects the request.
     *
     * @param memory the reservation that holds the body; it is closed when the response has been sent
     */
    void handle(ServedCall call, byte[] body, HeldMemory memory) throws IOException, InterruptedException;
  }

  /** The handler and the limits for one kind of request. */
  record Route(MemoryUse use, int maxBytes, boolean waits, Handler handler) {
    void serve(ServedCall call, byte[] body, HeldMemory memory) {
      call.serve(() -> handler.handle(call, body, memory));
    }
  }

  /** Creates a server that charges requests to {@code memory} and reads from its peers on {@code loop}. */
  public StreamServer(MemoryBudget memory, StreamLoop loop) {
    this.memory = memory;
    this.loop = loop;
  }

  StreamLoop loop() {
    return loop;
  }

  /** Adds a route whose requests each run on their own thread. */
  public StreamServer route(int kind, MemoryUse use, int maxBytes, Handler handler) {
    routes.put(kind, new Route(use, maxBytes, true, handler));
    return this;
  }

  /** Adds a route whose handler never waits for another node. Small requests run in the {@link EventLoop}. */
  public StreamServer routeInLoop(int kind, MemoryUse use, int maxBytes, Handler handler) {
    routes.put(kind, new Route(use, maxBytes, false, handler));
    return this;
  }

  /** Registers the upgrade endpoint. */
  public void addTo(InternalServer server) {
    server.route("GET", PATH, this);
  }

  private void requireSameRecoveryEpoch(HttpServletRequest request, HttpServletResponse response) {
    loop.fence().addHeaders(response::setHeader);
    if (!loop.fence().admits(request.getHeader(RecoveryEpochHeader.NAME),
        request.getHeader(RecoveryEpochHeader.ID_NAME), request.getRemoteAddr())) {
      throw ErrorCode.INVALID_CLUSTER_ID.exception("The two brokers have different recovery epochs. Restart the broker "
          + "that follows the quorum from before the recovery.");
    }
  }

  @Override
  public void handle(HttpServletRequest request, HttpServletResponse response) throws IOException {
    if (!PROTOCOL.equals(request.getHeader("Upgrade"))) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "expected Upgrade: " + PROTOCOL);
    }
    requireSameRecoveryEpoch(request, response);
    CertifiedNode caller = InternalExchange.certified(request);
    response.setHeader("Upgrade", PROTOCOL);
    response.setHeader("Connection", "Upgrade");
    response.setHeader(HEADERS, BINARY);
    try {
      request.upgrade(ServerConnection.class).serve(this, caller, InternalExchange.isSigned(request),
          InternalExchange.expiryCheck(request));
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
