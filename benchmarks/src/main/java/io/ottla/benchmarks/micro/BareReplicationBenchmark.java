package io.ottla.benchmarks.micro;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the lower bound of produce latency: only the network messages and the flushes. A client writes to a broker,
 * which forwards the bytes to the leader, which sends them to two followers. The leader and both followers each
 * overwrite part of a file and flush it. Every node is one thread in the same process, and no node parses the bytes.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 1, time = 3)
@Measurement(iterations = 3, time = 3)
@Fork(1)
public class BareReplicationBenchmark {
  private static final int BYTES = 256;
  private static final int FILE_BYTES = 1 << 20;

  private final List<Channel> open = new ArrayList<>();
  private final List<SocketChannel> broker = new ArrayList<>();
  private final ByteBuffer message = ByteBuffer.allocateDirect(BYTES);

  /** The work that a node performs after forwarding a message and before waiting for the responses. */
  @FunctionalInterface
  private interface Work {
    void on(ByteBuffer message) throws IOException;
  }

  /** Starts the nodes. Their files are in the working directory, because the temporary directory may be in memory. */
  @Setup
  public void start() throws IOException {
    SocketChannel leader = node(flushing(), List.of(node(flushing(), List.of()), node(flushing(), List.of())));
    broker.add(node(_ -> {}, List.of(leader)));
  }

  private Work flushing() throws IOException {
    FileChannel file = FileChannel.open(Files.createTempFile(Path.of(""), "journal", ""), StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
    open.add(file);
    while (file.position() < FILE_BYTES) {
      file.write(ByteBuffer.allocate(BYTES));
    }
    file.force(true);
    long[] writes = {0};
    return bytes -> {
      file.write(bytes.clear(), writes[0]++ * BYTES % FILE_BYTES);
      file.force(false);
    };
  }

  /** Starts a thread that simulates a node and forwards each message to {@code next}. Returns a connection to it. */
  private SocketChannel node(Work work, List<SocketChannel> next) throws IOException {
    try (ServerSocketChannel server = ServerSocketChannel.open()
        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
      SocketChannel near = SocketChannel.open(server.getLocalAddress());
      SocketChannel far = server.accept();
      open.addAll(List.of(near, far));
      Thread.ofPlatform().daemon().start(() -> serve(far, work, next));
      return near;
    }
  }

  private static void serve(SocketChannel caller, Work work, List<SocketChannel> next) {
    ByteBuffer bytes = ByteBuffer.allocateDirect(BYTES);
    try (caller) {
      while (true) {
        read(caller, bytes);
        call(next, work, bytes);
        caller.write(bytes.clear());
      }
    } catch (IOException e) {
      // Expected when the run has finished. During the run, closing the connection makes the benchmark fail.
    }
  }

  private static void call(List<SocketChannel> nodes, Work meanwhile, ByteBuffer bytes) throws IOException {
    for (SocketChannel node : nodes) {
      node.write(bytes.clear());
    }
    meanwhile.on(bytes);
    for (SocketChannel node : nodes) {
      read(node, bytes);
    }
  }

  private static void read(SocketChannel from, ByteBuffer bytes) throws IOException {
    bytes.clear();
    while (bytes.hasRemaining()) {
      if (from.read(bytes) < 0) {
        throw new IOException("the connection was closed");
      }
    }
  }

  /** Sends one write and waits until all three replicas have flushed it. */
  @Benchmark
  public void produce() throws IOException {
    call(broker, _ -> {}, message);
  }

  /** Stops the nodes and deletes their files. */
  @TearDown
  public void stop() throws IOException {
    for (Channel channel : open) {
      channel.close();
    }
  }
}
