package io.ottla.common.tomcat;

import io.ottla.common.memory.SlowClients;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.apache.catalina.connector.CoyoteAdapter;
import org.apache.catalina.connector.Response;
import org.apache.coyote.ActionCode;
import org.apache.coyote.Adapter;
import org.apache.coyote.Constants;
import org.apache.coyote.ErrorState;
import org.apache.coyote.Processor;
import org.apache.coyote.UpgradeToken;
import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.coyote.http11.Http11Processor;
import org.apache.coyote.http11.upgrade.InternalHttpUpgradeHandler;
import org.apache.tomcat.util.buf.MessageBytes;
import org.apache.tomcat.util.http.MimeHeaders;
import org.apache.tomcat.util.net.AbstractEndpoint.Handler.SocketState;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;

/**
 * Tomcat's HTTP/1.1 protocol with four changes for which Tomcat has no setting.
 *
 * <ul>
 * <li>It accepts host names with an underscore, which Compose gives to containers.
 * <li>It limits the total time for a request's headers. Tomcat restarts its timeout after every byte.
 * <li>It rejects a request with both Content-Length and Transfer-Encoding, to prevent request smuggling.
 * <li>It gives handlers access to the state of their connection.
 * </ul>
 */
public final class AnyHostProtocol extends Http11NioProtocol {
  /** The request attribute that holds the permit from the concurrency limiter ({@link TomcatListener#limit}). */
  public static final String PERMIT = "io.ottla.permit";
  /** The maximum number of headers in a request. */
  public static final int MAX_HEADERS = 100;
  private static final String CONNECTION = "io.ottla.connection";

  private volatile int headTimeoutMs = 10_000;

  /** Tomcat calls this constructor by reflection. */
  public AnyHostProtocol() {
    this(new AdmissionEndpoint());
  }

  AnyHostProtocol(NioEndpoint endpoint) {
    super(endpoint);
    setMaxHeaderCount(MAX_HEADERS);
  }

  AdmissionEndpoint admission() {
    return (AdmissionEndpoint) getEndpoint();
  }

  public static boolean isEncrypted(ServletRequest request) {
    return request.getAttribute(CONNECTION) instanceof AnyHostProcessor connection && connection.isEncrypted();
  }

  /** Limits the time from the first byte of a request to the end of its headers. */
  public void setHeadTimeout(int ms) {
    headTimeoutMs = ms;
  }

  /** Returns false if the client is known to have disconnected. Only the request's thread may call this method. */
  public static boolean isConnected(ServletRequest request) {
    return !(request.getAttribute(CONNECTION) instanceof AnyHostProcessor connection) || connection.isConnected();
  }

  /**
   * Returns a thread-safe check of whether the server still has the request's socket open. The checks returned for two
   * requests on the same connection are {@code equals}.
   */
  public static BooleanSupplier socketState(ServletRequest request) {
    return new SocketIsOpen(
        request.getAttribute(CONNECTION) instanceof AnyHostProcessor connection ? connection.socket() : null);
  }

  private record SocketIsOpen(@Nullable SocketWrapperBase<?> socket) implements BooleanSupplier {
    @Override
    public boolean getAsBoolean() {
      return socket != null && !socket.isClosed();
    }
  }

  /** Returns the request's connection, for {@link SlowClients#watch}. */
  public static SlowClients.Connection connection(ServletRequest request) {
    return new ClientSocket(
        request.getAttribute(CONNECTION) instanceof AnyHostProcessor connection ? connection.socket() : null);
  }

  /** Exempts the request's connection from {@link TomcatListener#limitUnauthenticated}. */
  public static void authenticated(ServletRequest request) {
    if (request.getAttribute(CONNECTION) instanceof AnyHostProcessor connection
        && connection.http.getEndpoint() instanceof AdmissionEndpoint endpoint) {
      endpoint.authenticated(connection.socket());
    }
  }

  /** Sets the idle timeout for the rest of the request's body. */
  public static void setReadTimeout(ServletRequest request, int ms) {
    if (request.getAttribute(CONNECTION) instanceof AnyHostProcessor connection) {
      connection.setReadTimeout(ms);
    }
  }

  /** Shuts down the socket's input, which also unblocks a reader. The response can still be written. Thread-safe. */
  public static void endInput(ServletRequest request) {
    if (request.getAttribute(CONNECTION) instanceof AnyHostProcessor connection) {
      connection.endInput();
    }
  }

  /**
   * Waits for more of the request body and discards it. Returns false at its end. This also works after the response is
   * complete, when Tomcat has closed the servlet's input stream.
   */
  public static boolean discardInput(ServletRequest request) throws IOException {
    return request.getAttribute(CONNECTION) instanceof AnyHostProcessor connection
        ? connection.getRequest().doRead(new DiscardedInput()) >= 0
        : request.getInputStream().skip(1) > 0;
  }

  /** Returns the bytes of the request body that have been read. */
  public static long bytesRead(ServletRequest request) {
    return request.getAttribute(CONNECTION) instanceof AnyHostProcessor connection ? connection.bytesRead() : 0;
  }

  /** Returns the bytes of the response body that have been written. */
  public static long bytesWritten(ServletRequest request) {
    return request.getAttribute(CONNECTION) instanceof AnyHostProcessor connection ? connection.bytesWritten() : 0;
  }

  /** Like {@link #bytesWritten}, but includes the bytes that are still in the servlet container's buffer. */
  public static long bytesBuffered(ServletRequest request) {
    return request.getAttribute(CONNECTION) instanceof AnyHostProcessor connection ? connection.bytesBuffered() : 0;
  }

  /** Returns the stream for a response body that may be long. Content-Length must be set. */
  public static OutputStream bulkOutput(HttpServletRequest request, ServletResponse response) throws IOException {
    OutputStream tomcat = response.getOutputStream();
    return request.getAttribute(CONNECTION) instanceof AnyHostProcessor connection
        && !request.getMethod().equals("HEAD") ? connection.bulkOutput(tomcat) : tomcat;
  }

  /** Sets Content-Type verbatim. The servlet API would rewrite its charset, and log an unknown charset. */
  public static void setExactContentType(ServletRequest request, ServletResponse response, String type) {
    if (request.getAttribute(CONNECTION) instanceof AnyHostProcessor connection) {
      connection.getRequest().getResponse().setContentTypeNoCharset(type);
    } else {
      response.setContentType(type);
    }

  }

  static SocketWrapperBase<?> socket(ServletRequest request) {
    return Objects.requireNonNull(processor(request).socket());
  }

  /** Passes the connection to the handler when the request ends, without writing anything more to it. */
  static void handOver(ServletRequest request, InternalHttpUpgradeHandler handler) {
    processor(request).action(ActionCode.UPGRADE, new UpgradeToken(handler, null, null, "detached"));
  }

  private static AnyHostProcessor processor(ServletRequest request) {
    return (AnyHostProcessor) Objects.requireNonNull(request.getAttribute(CONNECTION));
  }

  @Override
  protected Processor createProcessor() {
    return new AnyHostProcessor(this, getAdapter());
  }

  private static final class AnyHostProcessor extends Http11Processor {
    private static final long NOT_STARTED = -1;
    private static final int BULK_BYTES = 32 * 1024;

    private final AnyHostProtocol http;
    private boolean hasTwoLengths;
    private long bypassedBytes;

    AnyHostProcessor(AnyHostProtocol protocol, Adapter adapter) {
      super(protocol, adapter);
      http = protocol;
    }

    /** Enforces the deadline for receiving a request's headers. Tomcat calls this method whenever data arrives. */
    @Override
    public SocketState service(SocketWrapperBase<?> socket) throws IOException {
      if (request.getStartTimeNanos() != NOT_STARTED) {
        socket.setReadTimeout(http.getConnectionTimeout());
      }
      SocketState state = super.service(socket);
      if (state != SocketState.LONG || isAsync()) {
        return state;
      }
      long leftMs = http.headTimeoutMs - (System.nanoTime() - request.getStartTimeNanos()) / 1_000_000;
      if (leftMs <= 0) {
        return SocketState.CLOSED;
      }
      socket.setReadTimeout(leftMs);
      return state;
    }

    /**
     * Detects a request with both Content-Length and Transfer-Encoding. Tomcat calls this method after parsing the
     * headers, before it drops the conflicting Content-Length.
     */
    @Override
    protected ErrorState getErrorState() {
      int stage = request.getRequestProcessor().getStage();
      if (stage == Constants.STAGE_PARSE || stage == Constants.STAGE_KEEPALIVE) {
        MimeHeaders headers = request.getMimeHeaders();
        hasTwoLengths = headers.getValue("Transfer-Encoding") != null && headers.getValue("Content-Length") != null;
      }
      return super.getErrorState();
    }

    /** Tries to read a byte, since only a read can tell a closed connection from an idle one, and pushes it back. */
    private boolean isConnected() {
      SocketWrapperBase<?> socket = getSocketWrapper();
      if (socket == null) {
        return true;
      }
      byte[] next = new byte[1];
      try {
        int count = socket.read(false, next, 0, 1);
        if (count > 0) {
          socket.unRead(ByteBuffer.wrap(next));
        }
        return count >= 0;
      } catch (IOException e) {
        return false;
      }
    }

    private @Nullable SocketWrapperBase<?> socket() {
      return getSocketWrapper();
    }

    private boolean isEncrypted() {
      return sslSupport != null;
    }

    private long bytesRead() {
      return request.getBytesRead();
    }

    private long bytesWritten() {
      return response.getContentWritten() + bypassedBytes;
    }

    private long bytesBuffered() {
      return response.getNote(CoyoteAdapter.ADAPTER_NOTES) instanceof Response servlet
          ? servlet.getContentWritten() + bypassedBytes : bytesWritten();
    }

    /** Bypasses Tomcat only if the body is sent verbatim, that is, without TLS, compression or chunked encoding. */
    private OutputStream bulkOutput(OutputStream tomcat) throws IOException {
      if (response.getContentLengthLong() < BULK_BYTES) {
        return tomcat; // Headers and body are sent together.
      }
      tomcat.flush(); // Tomcat chooses the encoding when it writes the headers.
      SocketWrapperBase<?> socket = getSocketWrapper();
      boolean verbatim = !isEncrypted() && response.getContentLengthLong() > 0;
      return verbatim && socket != null && socket.getSocket() instanceof NioChannel channel
          ? new BulkOutput(tomcat, channel.getIOChannel(), bytes -> bypassedBytes += bytes)
          : tomcat;
    }

    private void setReadTimeout(int ms) {
      SocketWrapperBase<?> socket = getSocketWrapper();
      if (socket != null) {
        socket.setReadTimeout(ms);
      }
    }

    private void endInput() {
      SocketWrapperBase<?> socket = getSocketWrapper();
      try {
        if (socket != null && socket.getSocket() instanceof NioChannel channel) {
          channel.getIOChannel().shutdownInput();
        }
      } catch (IOException e) {
        // The socket is already closed.
      }
    }

    /** Lets Tomcat validate the name with letters in place of the underscores, then restores the real name. */
    @Override
    protected void parseHost(MessageBytes host) {
      request.setAttribute(CONNECTION, this);
      if (http.getEndpoint() instanceof AdmissionEndpoint endpoint) {
        request.setAttribute(PERMIT, endpoint.permit(getSocketWrapper()));
      }
      bypassedBytes = 0;
      if (hasTwoLengths) {
        response.setStatus(400);
        setErrorState(ErrorState.CLOSE_CLEAN, null);
      }
      String given = host == null || host.isNull() ? "" : host.toString();
      if (given.indexOf('_') < 0) {
        super.parseHost(host);
        return;
      }
      byte[] checked = given.replace('_', 'x').getBytes(StandardCharsets.ISO_8859_1);
      MessageBytes letters = MessageBytes.newInstance();
      letters.setBytes(checked, 0, checked.length);
      super.parseHost(letters);
      if (getErrorState().isIoAllowed() && !request.serverName().isNull()) {
        request.serverName().setString(given.substring(0, request.serverName().getLength()));
      }
    }
  }
}
