package io.ottla.broker.http.api;

import io.ottla.broker.admission.UserLimits.Connection;
import io.ottla.broker.security.ClientTransport;
import io.ottla.common.tomcat.AnyHostProtocol;
import jakarta.servlet.http.HttpServletRequest;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.zip.GZIPInputStream;

/** Exposes an HTTP request's connection and body sizes for the enforcement of quotas and limits. */
final class HttpTransport implements ClientTransport {
  private static final String ATTRIBUTE = "io.ottla.transport";

  private final HttpServletRequest request;
  private final AtomicLong inflatedBytes = new AtomicLong();
  private volatile long extraBytes;

  /** Identifies an HTTP connection by its {@code open} check, which is equal for all requests on the same socket. */
  private record HttpConnection(BooleanSupplier open) implements Connection {
    @Override
    public boolean isOpen() {
      return open.getAsBoolean();
    }
  }

  private HttpTransport(HttpServletRequest request) {
    this.request = request;
  }

  /** Returns the transport of a request, and creates it on first use. */
  static HttpTransport of(HttpServletRequest request) {
    if (request.getAttribute(ATTRIBUTE) instanceof HttpTransport known) {
      return known;
    }
    HttpTransport transport = new HttpTransport(request);
    request.setAttribute(ATTRIBUTE, transport);
    return transport;
  }

  /** Opens a gzip body and counts its inflated bytes. */
  InputStream inflate(int bufferBytes) throws IOException {
    return new FilterInputStream(new GZIPInputStream(request.getInputStream(), bufferBytes)) {
      @Override
      public int read() throws IOException {
        int next = in.read();
        inflatedBytes.addAndGet(next < 0 ? 0 : 1);
        return next;
      }

      @Override
      public int read(byte[] bytes, int from, int length) throws IOException {
        int count = in.read(bytes, from, length);
        inflatedBytes.addAndGet(Math.max(0, count));
        return count;
      }
    };
  }

  /** Sets the bytes that {@link #requestBytes} reports in addition to the body. */
  void setExtraBytes(long bytes) {
    extraBytes = bytes;
  }

  @Override
  public Connection connection() {
    return new HttpConnection(AnyHostProtocol.socketState(request));
  }

  @Override
  public boolean isClientGone() {
    return !AnyHostProtocol.isConnected(request);
  }

  @Override
  public long requestBytes() {
    return extraBytes
        + Math.max(inflatedBytes.get(), Math.max(request.getContentLengthLong(), AnyHostProtocol.bytesRead(request)));
  }

  @Override
  public long responseBytes() {
    return AnyHostProtocol.bytesWritten(request);
  }
}
