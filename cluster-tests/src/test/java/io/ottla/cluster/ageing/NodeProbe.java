package io.ottla.cluster.ageing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.cluster.kit.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.jspecify.annotations.Nullable;

/** Measures a node's files, heap and file reads from outside its process. */
public final class NodeProbe {
  static final String METADATA = "metadata";
  static final String JOURNAL = "journal";
  private static final String SNAPSHOT = ".producers";

  private final Node node;

  /** The bytes and the number of some files or objects. */
  public record Usage(long bytes, long count) {
    public static final Usage NONE = new Usage(0, 0);

    public Usage plus(Usage other) {
      return new Usage(bytes + other.bytes, count + other.count);
    }
  }

  public NodeProbe(Node node) {
    this.node = node;
  }

  /** Makes Flight Recorder record every read of a file, from the node's next start on. */
  void recordReads(Path repository) {
    // The default repository is in the temporary directory, which a starting node empties.
    node.flags().add("-XX:FlightRecorderOptions:repository=" + repository);
    node.flags().add("-XX:StartFlightRecording:name=reads,settings=none,+jdk.FileRead#enabled=true,"
        + "+jdk.FileRead#threshold=0ms,+jdk.FileRead#throttle=off,+jdk.FileRead#stackTrace=false");
  }

  /** Returns the usage of files and directories by {@link #owner}, or null if a file disappeared during the scan. */
  @Nullable
  Map<String, Usage> disk() throws IOException {
    Map<String, Usage> usage = new TreeMap<>();
    try (Stream<Path> files = Files.walk(node.data())) {
      for (Path file : files.toList()) {
        usage.merge(owner(file), new Usage(Files.isDirectory(file) || isOlderSnapshot(file) ? 0 : Files.size(file), 1),
            Usage::plus);
      }
      return usage;
    } catch (NoSuchFileException e) {
      return null;
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof NoSuchFileException) {
        return null;
      }
      throw e;
    }
  }

  /** The size of a log's two older producer snapshots depends on the load when they were written, not on the age. */
  private static boolean isOlderSnapshot(Path file) throws IOException {
    if (!file.toString().endsWith(SNAPSHOT)) {
      return false;
    }
    try (Stream<Path> siblings = Files.list(file.resolveSibling(""))) {
      return siblings.anyMatch(other -> other.toString().endsWith(SNAPSHOT) && other.compareTo(file) > 0);
    }
  }

  /** Returns the objects that survive a full collection, by class. */
  public Map<String, Usage> heap() throws IOException, InterruptedException {
    Map<String, Usage> usage = new TreeMap<>();
    jcmd("GC.class_histogram").lines().map(line -> line.strip().split("\\s+"))
        .filter(row -> row.length > 3 && row[0].matches("\\d+:"))
        .forEach(row -> usage.merge(row[3].replaceFirst("/0x\\w+$", ""),
            new Usage(Long.parseLong(row[2]), Long.parseLong(row[1])), Usage::plus));
    usage.keySet().removeIf(type -> type.contains("jdk.internal.vm.Filler")); // the collector's padding
    return usage;
  }

  /** Returns the number of platform threads. Requires Linux. */
  public long threads() throws IOException {
    return countInProc("task");
  }

  /** See {@link ThreadDump#inUse}. */
  public Map<String, Integer> threadsInUse() throws IOException, InterruptedException {
    return ThreadDump.inUse(jcmd("Thread.print"));
  }

  /** Returns the number of open file descriptors. Requires Linux. */
  public long descriptors() throws IOException {
    return countInProc("fd");
  }

  private long countInProc(String directory) throws IOException {
    try (Stream<Path> entries = Files.list(Path.of("/proc", Long.toString(node.pid()), directory))) {
      return entries.count();
    }
  }

  /** Returns the allocated bytes of the data directory. Unlike {@link #disk}, it works while files disappear. */
  public long diskBytes() throws IOException {
    Process du = new ProcessBuilder("du", "-sk", node.data().toString()).redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
    return 1_024 * Long.parseLong(new String(du.getInputStream().readAllBytes(), UTF_8).split("\\s", 2)[0]);
  }

  /** Returns the reads in the data directory since a start after {@link #recordReads}, by {@link #owner}. */
  Map<String, Usage> reads(Path recording) throws IOException, InterruptedException {
    jcmd("JFR.dump", "name=reads", "filename=" + recording);
    Map<String, Usage> usage = new TreeMap<>();
    for (RecordedEvent event : RecordingFile.readAllEvents(recording)) {
      String path = event.getEventType().getName().equals("jdk.FileRead") ? event.getString("path") : null;
      if (path != null && Path.of(path).startsWith(node.data())) {
        usage.merge(owner(Path.of(path)), new Usage(event.getLong("bytesRead"), 1), Usage::plus);
      }
    }
    return usage;
  }

  /** Returns the topic of a file, {@link #METADATA}, {@link #JOURNAL} or "other". */
  private String owner(Path file) throws IOException {
    Path relative = node.data().relativize(file);
    if (relative.startsWith(METADATA)) {
      return METADATA;
    }
    if (relative.getNameCount() < 2) {
      return "other";
    }
    if (relative.getName(1).toString().startsWith(JOURNAL)) {
      return JOURNAL;
    }
    Path description = node.data().resolve(relative.subpath(0, 2)).resolve("partition.metadata");
    return !Files.exists(description) ? "other"
        : Files.readAllLines(description).stream().filter(line -> line.startsWith("topic.name")).findFirst()
            .orElseThrow().split("=", 2)[1];
  }

  private String jcmd(String... command) throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(
        List.of(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(), "-J-XX:TieredStopAtLevel=1",
            Long.toString(node.pid())));
    words.addAll(List.of(command));
    Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException("jcmd failed: " + output);
    }
    return output;
  }
}
