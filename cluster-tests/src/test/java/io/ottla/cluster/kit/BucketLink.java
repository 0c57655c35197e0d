package io.ottla.cluster.kit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The way from the brokers to the bucket, on which a test can make the bucket hang or fail. */
public final class BucketLink implements AutoCloseable {
  private static final byte[] SLOW_DOWN = "<Error><Code>SlowDown</Code></Error>".getBytes(UTF_8);

  private final TcpLink link;
  private final AtomicInteger rejected = new AtomicInteger();
  private @Nullable HttpServer overloaded;

  BucketLink(int port, InetSocketAddress server) {
    link = new TcpLink(port, server);
  }

  String endpoint() {
    return SeaweedFs.endpoint(link.port());
  }

  /** Holds the requests, which then take effect late, or only the responses to requests that have taken effect. */
  public void hang(TcpLink.Direction direction) {
    link.hold(direction);
  }

  /** Resets all connections, and then responds to every request with {@code 503 SlowDown}. */
  public void fail() {
    link.refuse();
    try {
      overloaded = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), link.port()), 0, "/",
          this::reject);
      overloaded.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void reject(HttpExchange exchange) throws IOException {
    try (exchange) {
      exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
      rejected.incrementAndGet();
      exchange.sendResponseHeaders(503, SLOW_DOWN.length);
      exchange.getResponseBody().write(SLOW_DOWN);
    }
  }

  public int rejectedRequests() {
    return rejected.get();
  }

  public void heal() {
    stopRejecting();
    link.heal();
  }

  private void stopRejecting() {
    if (overloaded != null) {
      overloaded.stop(0);
      overloaded = null;
    }
  }

  @Override
  public void close() {
    stopRejecting();
    link.close();
  }
}
