package io.ottla.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * A reservation of the 100 consecutive ports that the launcher uses for one cluster. A listening socket on the next
 * port serves as the lock. The lock works across JVMs and users, protects the ports of a killed broker until its
 * restart, and is released by the kernel when the JVM exits.
 */
final class PortBlock implements AutoCloseable {
  static final int SIZE = 100;
  /** The range is below the ephemeral ports of Linux and macOS, so outgoing connections cannot take a port. */
  private static final int FIRST_PORT = 23000;
  private static final int BLOCKS = 49;

  private final ServerSocket lock;
  private final int basePort;

  private PortBlock(ServerSocket lock, int basePort) {
    this.lock = lock;
    this.basePort = basePort;
  }

  /** Starts the search at a random block, so that the clients of an earlier cluster rarely reach a new one. */
  static PortBlock reserve() {
    return reserve(FIRST_PORT, BLOCKS, ThreadLocalRandom.current().nextInt(BLOCKS));
  }

  static PortBlock reserve(int firstPort, int blocks, int preferredBlock) {
    for (int i = 0; i < blocks; i++) {
      int basePort = firstPort + (preferredBlock + i) % blocks * (SIZE + 1);
      Optional<ServerSocket> lock = listen(basePort + SIZE);
      if (lock.isPresent() && IntStream.range(basePort, basePort + SIZE).allMatch(PortBlock::isFree)) {
        return new PortBlock(lock.get(), basePort);
      }
      lock.ifPresent(PortBlock::release);
    }
    throw new IllegalStateException("Ottla needs " + (SIZE + 1) + " consecutive free ports between " + firstPort
        + " and " + (firstPort + blocks * (SIZE + 1) - 1) + " on 127.0.0.1, but found none. Close the clusters that "
        + "the tests no longer use, or share one cluster between test classes.");
  }

  int basePort() {
    return basePort;
  }

  @Override
  public void close() {
    release(lock);
  }

  private static boolean isFree(int port) {
    Optional<ServerSocket> socket = listen(port);
    socket.ifPresent(PortBlock::release);
    return socket.isPresent();
  }

  private static Optional<ServerSocket> listen(int port) {
    try {
      return Optional.of(new ServerSocket(port, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1})));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static void release(ServerSocket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
