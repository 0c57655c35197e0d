package io.ottla.benchmarks.scale;

import io.ottla.benchmarks.Api;
import io.ottla.benchmarks.BenchmarkFailure;
import io.ottla.benchmarks.Cluster;
import io.ottla.cli.bench.Machine;
import io.ottla.cli.local.DataDirectory;
import io.ottla.cli.local.NodeSpec;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A real node process in the scale benchmark, with the measurements that can be taken from outside the process. This
 * class is not thread-safe.
 */
final class ScaleNode {
  private static final Pattern HEAP = Pattern.compile("^jvm_memory_used_bytes\\{area=\"heap\".*} ([0-9.E]+)$",
      Pattern.MULTILINE);
  private static final Pattern PAUSE = Pattern.compile("Pause .* ([0-9.]+)ms$", Pattern.MULTILINE);
  private static final Duration SCRAPE = Duration.ofSeconds(10);
  private static final long COLLECT_SECONDS = 30;

  private final Cluster cluster;
  private final NodeSpec spec;

  ScaleNode(Cluster cluster, NodeSpec spec) {
    this.cluster = cluster;
    this.spec = spec;
  }

  /** Returns the JVM flags that limit the heap and enable the garbage collection log. */
  static List<String> flags(Path dataDir, NodeSpec node, String heap) {
    return List.of("-Xmx" + heap, "-Xlog:gc:file=" + gcLog(dataDir, node) + "::filecount=0");
  }

  private static Path gcLog(Path dataDir, NodeSpec node) {
    DataDirectory directory = new DataDirectory(dataDir);
    return directory.logFile(node).resolveSibling("gc-" + node.id() + ".log");
  }

  int id() {
    return spec.id();
  }

  String internalUrl() {
    return spec.internalUrl();
  }

  String managementUrl() {
    return spec.managementUrl();
  }

  /** Starts the node without waiting for it. */
  void start() {
    cluster.launch(List.of(spec));
  }

  void awaitReady(Duration limit) {
    cluster.awaitReady(List.of(spec), limit);
  }

  /** Sends SIGKILL to the node and waits until its process has exited. */
  void kill() {
    cluster.kill(spec);
  }

  long residentBytes() {
    return Machine.residentBytes(cluster.process(spec).pid());
  }

  /** Returns the used heap, including garbage, or an empty value if the metric is unavailable. */
  OptionalDouble heapBytes(Api api) {
    try {
      Matcher matcher = HEAP.matcher(api.get(managementUrl() + "/actuator/prometheus", SCRAPE).body());
      double sum = 0;
      boolean found = false;
      while (matcher.find()) {
        sum += Double.parseDouble(matcher.group(1));
        found = true;
      }
      return found ? OptionalDouble.of(sum) : OptionalDouble.empty();
    } catch (IOException e) {
      return OptionalDouble.empty();
    }
  }

  /** Triggers a full garbage collection, which briefly pauses the node. Returns false if jcmd is missing or fails. */
  boolean collectGarbage() {
    return jcmd("GC.run", Redirect.DISCARD);
  }

  /** Appends a thread dump to a file next to the node's log. */
  void dumpThreads() {
    if (!jcmd("Thread.print", Redirect.appendTo(new File(cluster.directory().logFile(spec) + ".threads")))) {
      System.err.println("cannot take a thread dump of " + spec.title());
    }
  }

  private boolean jcmd(String diagnostic, Redirect output) {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    if (!Files.isExecutable(jcmd)) {
      return false;
    }
    try {
      Process call = new ProcessBuilder(jcmd.toString(), Long.toString(cluster.process(spec).pid()), diagnostic)
          .redirectErrorStream(true).redirectOutput(output).start();
      if (!call.waitFor(COLLECT_SECONDS, TimeUnit.SECONDS)) {
        call.destroyForcibly();
        return false;
      }
      return call.exitValue() == 0;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BenchmarkFailure("interrupted", e);
    }
  }

  /** Returns the longest garbage collection pause of the node's current process, in milliseconds. */
  double longestPauseMs() {
    try {
      Matcher matcher = PAUSE.matcher(Files.readString(gcLog(cluster.directory().root(), spec)));
      double longest = 0;
      while (matcher.find()) {
        longest = Math.max(longest, Double.parseDouble(matcher.group(1)));
      }
      return longest;
    } catch (IOException e) {
      return 0;
    }
  }

  /** Returns the total size of the files in the node's metadata directory whose names end with {@code suffix}. */
  long metadataBytes(String suffix) {
    try (Stream<Path> files = Files.walk(cluster.directory().nodeData(spec).resolve("metadata"))) {
      long sum = 0;
      for (Path file : files.filter(one -> one.getFileName().toString().endsWith(suffix)).toList()) {
        sum += Files.size(file);
      }
      return sum;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
