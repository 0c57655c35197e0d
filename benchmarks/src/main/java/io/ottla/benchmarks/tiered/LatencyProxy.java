package io.ottla.benchmarks.tiered;

import io.ottla.benchmarks.cluster.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicBoolean;

/** A TCP proxy on loopback that delays the first byte of each response, as a distant object store does. Thread-safe. */
final class LatencyProxy implements AutoCloseable {
  private static final int BUFFER_BYTES = 256 * 1024;

  private final ServerSocketChannel listener = ServerSocketChannel.open();
  private final int targetPort;
  private volatile long latencyMs;

  LatencyProxy(int targetPort) throws IOException {
    this.targetPort = targetPort;
    listener.bind(loopback(0));
    Thread.ofPlatform().daemon().start(this::accept);
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  int port() {
    return listener.socket().getLocalPort();
  }

  void setLatencyMs(long milliseconds) {
    latencyMs = milliseconds;
  }

  private void accept() {
    try {
      while (true) {
        SocketChannel client = listener.accept();
        SocketChannel server = SocketChannel.open(loopback(targetPort));
        AtomicBoolean requested = new AtomicBoolean();
        forward(client, server, () -> requested.set(true));
        forward(server, client, () -> {
          if (requested.getAndSet(false)) {
            Wait.millis(latencyMs);
          }
        });
      }
    } catch (IOException e) {
      // The proxy was closed, or the server has stopped. In that case, the benchmark's next request fails.
    }
  }

  private static void forward(SocketChannel from, SocketChannel to, Runnable beforeWrite) throws IOException {
    to.setOption(StandardSocketOptions.TCP_NODELAY, true);
    Thread.ofPlatform().daemon().start(() -> {
      ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
      try (from; to) {
        while (from.read(buffer.clear()) >= 0) {
          beforeWrite.run();
          to.write(buffer.flip());
        }
      } catch (IOException e) {
        // One side has closed the connection.
      }
    });
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
