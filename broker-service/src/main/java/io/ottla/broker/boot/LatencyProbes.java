package io.ottla.broker.boot;

import io.ottla.broker.lifecycle.LatencyMonitor;
import io.ottla.broker.log.ProbeFile;
import io.ottla.broker.partition.LogDir;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.wire.broker.LatencyReport;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the {@link LatencyMonitor} with real disks and connections. */
final class LatencyProbes implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMillis(LatencyReport.TIMEOUT_MS);

  private final StreamLoop peers;
  private final Map<LogDir, ProbeFile> files = new HashMap<>();
  private final LatencyMonitor monitor;
  private final Thread thread;
  private volatile boolean closed;

  /** @param image supplies empty metadata until the broker has opened its replicas */
  LatencyProbes(NodeResources node, List<LogDir> dirs, Supplier<MetadataImage> image) {
    this.peers = node.peers();
    boolean flushes = node.config().broker().durability().flushesBeforeAck();
    Map<String, Supplier<CompletableFuture<?>>> disks = new HashMap<>();
    for (LogDir dir : dirs) {
      ProbeFile file = dir.store().newProbeFile();
      files.put(dir, file);
      disks.put(dir.name(), () -> probe(dir, file, flushes));
    }
    this.monitor = new LatencyMonitor(node.config().nodeId(), node.clock(), disks, this::ping);
    this.thread = NodeThreads.loop("ottla-latency", () -> run(image));
  }

  void start() {
    thread.start();
  }

  private void run(Supplier<MetadataImage> image) {
    while (!closed) {
      monitor.tick(image.get());
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LatencyMonitor.TICK_MS));
    }
  }

  private static CompletableFuture<?> probe(LogDir dir, ProbeFile file, boolean flushes) {
    if (!dir.isOnline()) {
      return CompletableFuture.completedFuture(true);
    }
    if (dir.isHung()) {
      return CompletableFuture.failedFuture(dir.io().stalled()); // a disk can hang for other files only
    }
    return dir.io().start(() -> {
      file.write(flushes);
      return true;
    }).orTimeout(2 * DirectoryIo.LONG_STALL_MS, TimeUnit.MILLISECONDS); // the directory may go offline meanwhile
  }

  /** An endpoint with another name has its own connection, so a probe does not wait behind records. */
  private CompletableFuture<?> ping(BrokerRegistration peer) {
    Endpoint at = peer.endpoint(Endpoint.INTERNAL).orElse(null);
    return at == null ? CompletableFuture.completedFuture(true)
        : peers.to(new Endpoint("PROBE", at.host(), at.port())).call(ReplicaCalls.PROBE, TIMEOUT,
            HeldMemory.unlimited(), ReplicaCalls.probeBody(peer.brokerId()))
            .thenAccept(response -> {
              if (!response.ok() && response.error().code() == ErrorCode.UNKNOWN_BROKER) {
                throw ErrorCode.UNKNOWN_BROKER.exception(response.error().message());
              }
            });
  }

  @Nullable
  LatencyReport report() {
    return monitor.report();
  }

  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
    NodeThreads.join(thread);
    files.keySet().removeIf(LogDir::isHung);
    files.values().forEach(ProbeFile::close);
  }
}
