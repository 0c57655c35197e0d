package io.ottla.benchmarks.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;

/** Counts and delays the flushes of a cluster's nodes, through memory that it shares with {@code flushes.c}. */
public final class FlushControl {
  private static final int DELAY_MS = 0;
  private static final int FLUSHES = 8;
  private static final int HUNG = 16;
  private static final int RELAYED_PORT = 24;
  private static final int RELAY_PORT = 32;
  private static final int BYTES = 40;

  private final Path library;
  private final Map<Integer, ByteBuffer> nodes = new HashMap<>();
  private int relayedPort;
  private int relayPort;

  /** Compiles the library into an empty directory. */
  public FlushControl(Path directory) throws Exception {
    library = directory.resolve("flushes.so");
    Path source = directory.resolve("flushes.c");
    try (InputStream in = FlushControl.class.getResourceAsStream("flushes.c")) {
      Files.copy(Objects.requireNonNull(in), source);
    }
    Processes.run("cc", "-O2", "-shared", "-fPIC", "-o", library.toString(), source.toString(), "-ldl");
  }

  /** Returns the prefix of a node's command. A node keeps its count and its delay when it restarts. */
  List<String> launcher(int nodeId) throws IOException {
    Path file = library.resolveSibling("node-" + nodeId);
    try (RandomAccessFile shared = new RandomAccessFile(file.toFile(), "rw")) {
      nodes.put(nodeId,
          shared.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, BYTES).order(ByteOrder.nativeOrder()));
    }
    node(nodeId).putLong(RELAYED_PORT, relayedPort).putLong(RELAY_PORT, relayPort);
    return List.of("env", "LD_PRELOAD=" + library, "FLUSH_CONTROL=" + file);
  }

  /** Runs an action during which every flush of every node takes longer. */
  public <T> T delayed(int milliseconds, Callable<T> action) throws Exception {
    if (nodes.keySet().stream().allMatch(id -> count(id) == 0)) {
      throw new BenchmarkFailure("No flush was counted, so the nodes have not loaded " + library + ".");
    }
    nodes.values().forEach(node -> node.putLong(DELAY_MS, milliseconds));
    try {
      return action.call();
    } finally {
      nodes.values().forEach(node -> node.putLong(DELAY_MS, 0));
    }
  }

  public long count(int nodeId) {
    return node(nodeId).getLong(FLUSHES);
  }

  public void delay(int nodeId, int milliseconds) {
    node(nodeId).putLong(DELAY_MS, milliseconds);
  }

  /** Blocks or resumes a node's writes and flushes. */
  public void hang(int nodeId, boolean hung) {
    node(nodeId).putLong(HUNG, hung ? 1 : 0);
  }

  /** Sends the nodes' connections to a port through a relay. Call before the start. */
  public void redirect(int port, int relay) {
    relayedPort = port;
    relayPort = relay;
  }

  private ByteBuffer node(int nodeId) {
    return Objects.requireNonNull(nodes.get(nodeId));
  }
}
