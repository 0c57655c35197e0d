package io.ottla.broker.http.api;

import io.ottla.broker.admission.UserLimits.Connection;
import io.ottla.broker.security.ClientTransport;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.tomcat.DetachedResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A response that outlives its request: a live tail, a search or a stream of cluster events. It is also the stream's
 * transport for quotas and limits. It keeps no reference to the request, which Tomcat releases with its buffers.
 */
public final class StreamedResponse implements ClientTransport {
  private static final int WRITE_TIMEOUT_MS = 60_000;

  private final Connection connection;
  private final TailType type;
  private final DetachedResponse body;
  private final AtomicLong extraBytes = new AtomicLong();

  public StreamedResponse(RequestContext context, TailType type, HttpServletRequest request) {
    this.connection = context.transport().connection();
    this.type = type;
    this.body = new DetachedResponse(request, WRITE_TIMEOUT_MS);
  }

  /** Sets the headers of a stream. For a HEAD request, also sends them and returns false, because no body follows. */
  public boolean prepare(HttpServletRequest request, HttpServletResponse response) throws IOException {
    response.setContentType(type.contentType());
    response.setHeader("X-Accel-Buffering", "no");
    if (request.getMethod().equals("HEAD")) {
      response.flushBuffer();
      return false;
    }
    return true;
  }

  /** Passes the connection to the stream's running thread. If this fails, that thread finds the connection closed. */
  public void detach(HttpServletRequest request, HttpServletResponse response, HeldMemory memory) throws IOException {
    body.detach(request, response, memory);
  }

  /** Adds bytes that {@link #responseBytes} reports in addition to the body. */
  public void addExtraBytes(long bytes) {
    extraBytes.addAndGet(bytes);
  }

  TailType type() {
    return type;
  }

  DetachedResponse body() {
    return body;
  }

  @Override
  public Connection connection() {
    return connection;
  }

  @Override
  public boolean isClientGone() {
    return body.isClientGone();
  }

  @Override
  public long requestBytes() {
    return 0;
  }

  @Override
  public long responseBytes() {
    return body.bytesWritten() + extraBytes.get();
  }
}
