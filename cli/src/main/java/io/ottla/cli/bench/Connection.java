package io.ottla.cli.bench;

import io.ottla.cli.security.ClientCredentials;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.io.CloseMode;

/**
 * A blocking keep-alive connection. It uses HttpCore without a pool or interceptors, because the load generator often
 * shares its CPUs with the servers. One thread sends requests; any thread may close the connection.
 */
public final class Connection implements AutoCloseable {
  private static final int CONNECT_TIMEOUT_MS = 40_000;
  private static final int BUFFER_BYTES = 64 << 10;

  private final Socket socket = new Socket();
  private final DefaultBHttpClientConnection http;
  private boolean reusable = true;

  /** Connects without credentials. A read that waits for longer than {@code timeout} fails. */
  public Connection(URI url, Duration timeout) throws IOException {
    this(Endpoint.of(url, ClientCredentials.NONE), BUFFER_BYTES);
    socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
  }

  Connection(Endpoint server, int bufferBytes) throws IOException {
    // With this chunk size, a request that fits into the buffer is sent in one write.
    http = new DefaultBHttpClientConnection(
        Http1Config.custom().setBufferSize(bufferBytes).setChunkSizeHint(bufferBytes).build()) {
      @Override
      public void close(CloseMode mode) {
        // HttpCore calls this after a failed write, but the socket must stay open for a response that has arrived.
      }
    };
    try {
      socket.setTcpNoDelay(true);
      socket.connect(server.address(), CONNECT_TIMEOUT_MS);
      http.bind(server.tls() ? handshake(server) : socket);
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  private Socket handshake(Endpoint server) throws IOException {
    SSLContext trust = server.credentials().trust();
    SSLSocketFactory factory = trust == null ? (SSLSocketFactory) SSLSocketFactory.getDefault()
        : trust.getSocketFactory();
    SSLSocket tls = (SSLSocket) factory.createSocket(socket, server.address().getHostString(), socket.getPort(), true);
    SSLParameters parameters = tls.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    tls.setSSLParameters(parameters);
    tls.setSoTimeout(CONNECT_TIMEOUT_MS);
    tls.startHandshake();
    tls.setSoTimeout(0);
    return tls;
  }

  /** Sends a request and returns the response, whose body the caller must read before the next request. */
  public ClassicHttpResponse exchange(ClassicHttpRequest request) throws IOException, HttpException {
    try {
      http.sendRequestHeader(request);
      http.sendRequestEntity(request);
      http.flush();
    } catch (IOException e) {
      // An overloaded server may respond and close the connection without reading the body, so still try to read a
      // response. If there is none, that read fails.
      reusable = false;
    }
    ClassicHttpResponse received = http.receiveResponseHeader();
    if (received.getCode() != 204)
      http.receiveResponseEntity(received);
    Header connection = received.getFirstHeader("Connection");
    reusable &= connection == null || !connection.getValue().equalsIgnoreCase("close");
    return received;
  }

  boolean isReusable() {
    return reusable;
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      // Ignore the error: no response is outstanding, or the run has already failed.
    }
  }
}
