package io.ottla.controller.boot;

import io.ottla.common.metadata.CopyVersion;
import io.ottla.common.metadata.LostHistory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.RecoverySource;
import io.ottla.controller.control.RecoveredImage;
import io.ottla.controller.storage.MetadataCopies;
import io.ottla.controller.storage.MetadataCopy;
import io.ottla.controller.storage.RecoveryException;
import io.ottla.controller.storage.RecoveryException.Kind;
import io.ottla.controller.storage.RecoveryTarget;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;

/**
 * The implementation of {@code ottla quorum inspect} and {@code ottla quorum recover}, which work on the files of
 * stopped nodes. The CLI validates the options and starts this tool as a process. The exit codes are the CLI's.
 */
public final class RecoveryTool {
  private static final int FAILED = 1;
  private static final int USAGE = 2;
  private static final int NOT_FOUND = 3;
  private static final int CONFLICT = 4;
  private static final int PARTLY_DONE = 8;

  private final PrintStream out;
  private final PrintStream err;
  private final long nowSeconds;
  private final NodeProbe probe;

  /** A controller that has responded to the CLI, which passes it as {@code --running NODE,INDEX,CLUSTER}. */
  private record Running(String nodeId, long commitIndex, String clusterId) {}

  RecoveryTool(PrintStream out, PrintStream err, long nowSeconds, NodeProbe probe) {
    this.out = out;
    this.err = err;
    this.nowSeconds = nowSeconds;
    this.probe = probe;
  }

  public static void main(String[] arguments) {
    // The log recovery would report repairs that it makes only in memory.
    LoggingSystem.get(RecoveryTool.class.getClassLoader()).setLogLevel(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.OFF);
    System.exit(new RecoveryTool(System.out, System.err, Instant.now().getEpochSecond(), NodeProbe.overTcp())
        .run(List.of(arguments)));
  }

  int run(List<String> arguments) {
    try {
      List<String> rest = arguments.stream().skip(1).toList();
      return switch (arguments.isEmpty() ? "" : arguments.getFirst()) {
        case "inspect" -> rest.isEmpty() ? usage() : inspect(rest.stream().map(Path::of).toList());
        case "recover" -> recover(rest);
        default -> usage();
      };
    } catch (RecoveryException e) {
      return report(e);
    } catch (IOException | UncheckedIOException e) {
      err.println("ottla: the recovery failed: " + e + "; correct the problem and repeat the command");
      return FAILED;
    }
  }

  private int usage() {
    err.println("usage: quorum inspect DIR... | quorum recover --from DIR [--to DIR --node-id ID] [--i-accept-loss]"
        + " [--ignore-newer-copies] [--ignore-running-nodes]");
    return USAGE;
  }

  private int report(RecoveryException problem) {
    err.println("ottla: " + problem.getMessage());
    return switch (problem.kind()) {
      case NOT_FOUND -> NOT_FOUND;
      case UNREADABLE -> FAILED;
      case CONFLICT -> CONFLICT;
    };
  }

  /** A path without a readable copy is reported and skipped, because lost disks are the reason for the command. */
  private int inspect(List<Path> paths) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("PATH", "SOURCE", "CLUSTER", "RECOVERY", "TERM", "INDEX", "TOPICS"));
    MetadataCopy newest = null;
    Map<Path, CopyVersion> versions = new LinkedHashMap<>();
    int exitCode = 0;
    for (Path path : paths) {
      List<MetadataCopy> copies = new ArrayList<>();
      exitCode = Math.max(exitCode, skipUnusable(() -> readAll(path, copies)));
      for (MetadataCopy copy : copies) {
        newest = newest == null ? copy : newer(newest, copy);
        warnOfCorruption(copy);
        rows.add(row(copy));
        CopyVersion version = CopyVersion.of(copy.image());
        versions.put(copy.path(), version);
        if (LostHistory.isMarked(copy.image())) {
          err.println("Note: " + copy.path() + " lacks committed changes that a broker has, so it ranks last.");
        } else if (version.basis().recoveryEpoch() < copy.recoveryEpoch()) {
          err.println("Note: " + copy.path() + " belongs to an unfinished recovery, so it ranks as its source ("
              + version.basis().describe() + ").");
        }
      }
    }
    if (newest == null) {
      return exitCode;
    }
    printTable(rows);
    out.println();
    out.println("Newest: " + newest.path());
    warnOfLostChanges(newest, versions);
    return exitCode == 0 ? 0 : PARTLY_DONE;
  }

  private void warnOfLostChanges(MetadataCopy newest, Map<Path, CopyVersion> versions) {
    versions.forEach((path, version) -> {
      if (RecoverySource.lacksChangesOf(newest.image(), version)) {
        err.println("Warning: " + path + " has changes that recovery " + newest.recoveryEpoch() + " has lost.");
      }
    });
  }

  /** Reads every copy at a path, and then throws the first failure, if any. */
  private static void readAll(Path path, List<MetadataCopy> copies) {
    RecoveryException failure = null;
    List<Path> all = new ArrayList<>(MetadataCopies.findKept(path));
    try {
      all.addAll(0, MetadataCopies.find(path));
    } catch (RecoveryException e) {
      if (all.isEmpty() || e.kind() != Kind.NOT_FOUND) {
        throw e;
      }
    }
    for (Path found : all) {
      try {
        copies.add(MetadataCopies.read(found));
      } catch (RecoveryException e) {
        failure = failure == null || e.kind() == Kind.CONFLICT ? e : failure;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private int skipUnusable(Runnable reading) {
    try {
      reading.run();
      return 0;
    } catch (RecoveryException e) {
      if (e.kind() == Kind.CONFLICT) {
        throw e;
      }
      return report(e);
    }
  }

  /** Of two equal copies, prefers a controller's, because it can be recovered without another directory. */
  private static MetadataCopy newer(MetadataCopy one, MetadataCopy other) {
    if (!one.clusterId().equals(other.clusterId())) {
      throw new RecoveryException(Kind.CONFLICT, one.path() + " belongs to cluster " + one.clusterId() + ", but "
          + other.path() + " belongs to cluster " + other.clusterId() + "; specify the directories of one cluster");
    }
    return Collections.max(List.of(one, other), MetadataCopy.BY_AGE.thenComparing(copy -> copy.controllerId() != null));
  }

  private static List<String> row(MetadataCopy copy) {
    MetadataImage image = copy.image();
    return List.of(copy.path().toString(), copy.controllerId() == null ? "broker" : "controller " + copy.controllerId(),
        copy.clusterId(), Long.toString(copy.recoveryEpoch()), Long.toString(image.term()),
        Long.toString(image.index()), Integer.toString(image.topicCount()));
  }

  private void printTable(List<List<String>> rows) {
    int[] widths = IntStream.range(0, rows.getFirst().size())
        .map(column -> rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(0)).toArray();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int column = 0; column < widths.length; column++) {
        line.append(row.get(column)).repeat(' ', widths[column] - row.get(column).length() + 2);
      }
      out.println(line.toString().stripTrailing());
    }
  }

  private void warnOfCorruption(MetadataCopy copy) {
    if (copy.corruption() != null) {
      err.println("Warning: only the newest valid snapshot in " + copy.path() + " is usable: " + copy.corruption());
    }
  }

  private int recover(List<String> arguments) throws IOException {
    List<String> rest = new ArrayList<>(arguments);
    String from = takeValue(rest, "--from");
    String to = takeValue(rest, "--to");
    String nodeId = takeValue(rest, "--node-id");
    List<Running> running = takeRunning(rest);
    boolean accepted = rest.remove("--i-accept-loss");
    boolean ignoreNewer = rest.remove("--ignore-newer-copies");
    boolean ignoreRunning = rest.remove("--ignore-running-nodes");
    if (from == null || !rest.isEmpty() || (to == null) != (nodeId == null)
        || (nodeId != null && !nodeId.matches("[0-9]{1,9}"))) {
      return usage();
    }
    MetadataCopy source = source(Path.of(from));
    Integer voter = nodeId == null ? source.controllerId() : Integer.valueOf(nodeId);
    if (voter == null) {
      err.println("ottla: " + source.path() + " is a broker's copy; specify the controller's metadata.log.dir with "
          + "--to, and its node.id with --node-id");
      return USAGE;
    }
    RecoveryTarget target = RecoveryTarget.of(source, to == null ? source.path() : Path.of(to), voter);
    Optional<String> obstacle = (ignoreRunning ? Optional.<String>empty() : runningNodes(source, running))
        .or(() -> ignoreNewer ? Optional.empty() : newerController(source, running).or(() -> newerBroker(source)));
    if (accepted && obstacle.isPresent()) {
      throw new RecoveryException(Kind.CONFLICT, obstacle.get());
    }
    obstacle.ifPresent(message -> err.println("Warning: " + message + "."));
    recover(source, target, accepted, ignoreNewer);
    return 0;
  }

  private static List<Running> takeRunning(List<String> arguments) {
    List<Running> running = new ArrayList<>();
    for (String value = takeValue(arguments, "--running"); value != null; value = takeValue(arguments, "--running")) {
      String[] fields = value.split(",", 3);
      running.add(new Running(fields[0], Long.parseLong(fields[1]), fields[2]));
    }
    return running;
  }

  /** The recovered controller would replace the quorum of the running nodes, even if that quorum is healthy. */
  private Optional<String> runningNodes(MetadataCopy source, List<Running> running) {
    Map<String, String> nodes = new LinkedHashMap<>();
    probe.running(source).forEach(node -> nodes.put(node.name(), " at " + node.host() + ":" + node.port()));
    running.stream().filter(one -> one.clusterId().equals(source.clusterId()))
        .forEach(one -> nodes.putIfAbsent("controller " + one.nodeId(), ""));
    List<String> names = nodes.entrySet().stream().map(node -> node.getKey() + node.getValue()).toList();
    return names.isEmpty() ? Optional.empty()
        : Optional.of("these nodes still respond: " + String.join(", ", names) + ". If `ottla quorum status` shows a "
            + "leader and no error, the quorum needs no recovery. Otherwise, stop all nodes, and repeat the command. "
            + "If a node cannot be stopped, or another program has its address, add --ignore-running-nodes");
  }

  private static Optional<String> newerController(MetadataCopy source, List<Running> running) {
    return running.stream()
        .filter(one -> one.clusterId().equals(source.clusterId()) && one.commitIndex() > source.image().index())
        .max(Comparator.comparingLong(Running::commitIndex))
        .map(one -> "controller " + one.nodeId() + " is running, and has newer metadata (index " + one.commitIndex()
            + ") than " + source.path() + " (index " + source.image().index() + "). If the quorum has a leader, it "
            + "needs no recovery. Otherwise, stop all nodes, and compare their copies with `ottla quorum inspect`. To "
            + "lose the newer changes, add --ignore-newer-copies");
  }

  private static Optional<String> newerBroker(MetadataCopy source) {
    return !LostHistory.isMarked(source.image()) ? Optional.empty()
        : Optional.of(source.path() + " lacks committed changes that a broker has. Find the newest copy in the "
            + "brokers' directories with `ottla quorum inspect`. To lose those changes, add --ignore-newer-copies");
  }

  private static @Nullable String takeValue(List<String> arguments, String option) {
    int at = arguments.indexOf(option);
    if (at < 0 || at == arguments.size() - 1) {
      return null;
    }
    arguments.remove(at);
    return arguments.remove(at);
  }

  private static MetadataCopy source(Path from) {
    List<Path> found = MetadataCopies.find(from);
    if (found.size() > 1) {
      throw new RecoveryException(Kind.CONFLICT,
          from + " contains several copies, " + found + "; specify the one that `ottla quorum inspect` names");
    }
    MetadataCopy copy = MetadataCopies.read(found.getFirst());
    if (copy.image().brokers().isEmpty()) {
      throw new RecoveryException(Kind.UNREADABLE, copy.path() + " knows no broker, so it has never held the "
          + "metadata of a working cluster; use another copy");
    }
    return copy;
  }

  private void recover(MetadataCopy source, RecoveryTarget target, boolean accepted, boolean ignoreNewer)
      throws IOException {
    MetadataImage before = source.image();
    MetadataImage after = RecoveredImage.of(before, nowSeconds, ignoreNewer);
    warnOfCorruption(source);
    printPlan(source, target, after);
    err.print("""
        Warning: every change to the metadata after index %d is lost. Retention may be shorter again, and revoked
        passwords, API keys and ACLs may be valid again. Check them before clients connect. Retention, compaction,
        balancing and subscriptions stay paused until you run `ottla quorum recover --finish`.
        """.formatted(before.index()));
    if (!accepted) {
      out.println("Nothing was changed. To recover, repeat the command with --i-accept-loss.");
      return;
    }
    Optional<Path> backup = target.write(after, UUID.randomUUID());
    backup.ifPresent(path -> out.println("Kept the former files in " + path));
    out.println("Recovered. Start controller " + target.nodeId() + " with metadata.log.dir=" + target.path()
        + ", and then all brokers.");
    out.println("Start the other controllers with empty directories, and add each with `ottla quorum add-voter ID`.");
  }

  private void printPlan(MetadataCopy source, RecoveryTarget target, MetadataImage after) {
    MetadataImage before = source.image();
    int partitions = before.topics().stream().mapToInt(topic -> topic.partitions().size()).sum();
    out.println("Source: " + source.path() + " (cluster " + source.clusterId() + ", term " + before.term()
        + ", index " + before.index() + ")");
    out.println("Plan:");
    if (target.needsBackup()) {
      out.println("  Copy the files in " + target.path() + " to a subdirectory.");
    }
    out.println("  Make controller " + target.nodeId() + " the only voter, in " + target.path() + ".");
    out.println("  Continue at term " + after.term() + " and index " + after.index() + ", with recovery epoch "
        + QuorumRecovery.epoch(after) + ".");
    out.println("  Discard the in-sync replicas of " + partitions + " partitions, and elect leaders when brokers "
        + before.brokers().keySet() + " have reported their logs.");
    out.println("  Skip the producer ids below " + after.nextProducerId() + ".");
    if (after.level() > before.level()) {
      out.println("  Raise metadata.level from " + before.level() + " to " + after.level()
          + ". Every node must then run this version.");
    }
  }
}
