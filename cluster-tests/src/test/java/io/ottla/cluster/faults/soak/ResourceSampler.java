package io.ottla.cluster.faults.soak;

import io.ottla.cluster.ageing.NodeProbe;
import io.ottla.cluster.ageing.NodeProbe.Usage;
import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.soak.Sample.Measure;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Measures each ready node periodically with the probes of the ageing test. Read the results after closing it. */
final class ResourceSampler implements AutoCloseable {
  private static final double MIB = 1 << 20;
  private static final long INTERVAL_MS = 20_000;
  private static final long THREAD_DUMP_INTERVAL_MS = 60_000;
  private static final int LISTED_CLASSES = 15;

  private final CheckedRun run;
  private final ClusterHarness cluster;
  private final Timeline timeline;
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final List<Sample> samples = new ArrayList<>();
  private final List<LogWarnings.Injected> pauses = new ArrayList<>();
  private final List<String> threadNames = new ArrayList<>();
  private final Map<Integer, Heaps> heaps = new TreeMap<>();

  /** The first and the last live objects of a node's latest process, by class. */
  private record Heaps(long pid, Map<String, Usage> first, Map<String, Usage> last) {
    long growth(String type) {
      return last.getOrDefault(type, Usage.NONE).bytes() - first.getOrDefault(type, Usage.NONE).bytes();
    }
  }

  private interface Measurement {
    void take(Node node, NodeProbe probe) throws IOException, InterruptedException;
  }

  /** @param heapIntervalMs the interval for the heap, whose measurement pauses the node */
  ResourceSampler(CheckedRun run, Timeline timeline, long heapIntervalMs) {
    this.run = run;
    this.cluster = run.cluster();
    this.timeline = timeline;
    repeat(INTERVAL_MS, this::measureProcess);
    repeat(THREAD_DUMP_INTERVAL_MS, this::measureThreads);
    repeat(heapIntervalMs, this::measureHeap);
  }

  private void repeat(long intervalMs, Measurement measurement) {
    var _ = thread.scheduleWithFixedDelay(
        () -> cluster.nodes().stream().filter(cluster.internal()::isReady).forEach(node -> attempt(measurement, node)),
        0, intervalMs, TimeUnit.MILLISECONDS);
  }

  private static void attempt(Measurement measurement, Node node) {
    try {
      measurement.take(node, new NodeProbe(node));
    } catch (IOException | UncheckedIOException | IllegalStateException | NumberFormatException e) {
      // A fault has stopped the node or wiped its disk. Growth rejects a run with too few samples.
      CheckedRun.log("cannot measure " + node + ": " + e.toString().lines().findFirst().orElse(""));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void measureProcess(Node node, NodeProbe probe) throws IOException {
    add(node, Measure.ALL_THREADS, probe.threads());
    add(node, Measure.DESCRIPTORS, probe.descriptors());
    add(node, Measure.DISK, probe.diskBytes() / MIB);
  }

  private void measureHeap(Node node, NodeProbe probe) throws IOException, InterruptedException {
    // A pause of the degraded broker, or an election after a controller's pause, would restart the recovery period.
    if (run.isAwaitingDegradedBroker()) {
      CheckedRun.log("the heap of " + node + " is not measured while a degraded broker recovers");
      return;
    }
    long pid = node.pid();
    Instant start = Instant.now();
    Map<String, Usage> heap = probe.heap();
    pauses.add(new LogWarnings.Injected(WarningCauses.HEAP_PROBE, start, Instant.now()));
    add(node, Measure.HEAP, heap.values().stream().mapToLong(Usage::bytes).sum() / MIB);
    heaps.merge(node.id(), new Heaps(pid, heap, heap),
        (old, now) -> old.pid() == pid ? new Heaps(pid, old.first(), heap) : now);
  }

  private void measureThreads(Node node, NodeProbe probe) throws IOException, InterruptedException {
    Map<String, Integer> inUse = probe.threadsInUse();
    add(node, Measure.THREADS, inUse.values().stream().mapToInt(Integer::intValue).sum());
    threadNames.add(String.format(Locale.ROOT, "minute %.1f node %d %s", timeline.now(), node.id(), inUse));
  }

  private void add(Node node, Measure measure, double value) {
    samples.add(new Sample(timeline.now(), measure, "node " + node.id(), value));
  }

  List<Sample> samples() {
    return samples;
  }

  List<String> threadNames() {
    return threadNames;
  }

  List<LogWarnings.Injected> pauses() {
    return pauses;
  }

  /** Lists the classes whose live objects have grown most in each node's last process. */
  List<String> grownClasses() {
    List<String> lines = new ArrayList<>();
    heaps.forEach((id, heap) -> {
      if (cluster.nodes().stream().anyMatch(node -> node.id() == id)) {
        heap.last().keySet().stream().sorted(Comparator.comparingLong(heap::growth).reversed()).limit(LISTED_CLASSES)
            .forEach(type -> lines.add("node " + id + " " + type + ": from "
                + heap.first().getOrDefault(type, Usage.NONE) + " to " + heap.last().get(type)));
      }
    });
    return lines;
  }

  @Override
  public void close() {
    thread.close();
  }
}
