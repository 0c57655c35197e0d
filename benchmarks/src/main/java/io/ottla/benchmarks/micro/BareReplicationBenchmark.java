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
 * The floor of one produce: nothing but its messages and forces. A caller writes to a broker, which passes the bytes on
 * to the leader, which sends them to two followers; these three each overwrite a part of a file and force it. Each has
 * one thread, all in one process, and none looks at a byte.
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

  /** What a node does between passing a message on and waiting for the answers. */
  @FunctionalInterface
  private interface Work {
    void on(ByteBuffer message) throws IOException;
  }

  /** Starts the nodes. Their files lie in the working directory, as the temporary one may be no disk. */
  @Setup
  public void start() throws IOException {
    SocketChannel leader = node(forcing(), List.of(node(forcing(), List.of()), node(forcing(), List.of())));
    broker.add(node(_ -> {}, List.of(leader)));
  }

  private Work forcing() throws IOException {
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

  /** Returns the connection to a new node. */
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
      // The run is over; if it is not, the closed connection fails it.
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
        throw new IOException("the connection has ended");
      }
    }
  }

  /** One write, until all three have forced it. */
  @Benchmark
  public void produce() throws IOException {
    call(broker, _ -> {}, message);
  }

  /** Ends the nodes, and removes their files. */
  @TearDown
  public void stop() throws IOException {
    for (Channel channel : open) {
      channel.close();
    }
  }
}
