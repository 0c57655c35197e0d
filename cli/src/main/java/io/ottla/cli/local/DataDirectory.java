package io.ottla.cli.local;

import io.ottla.cli.security.SecretFile;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.formats.json.JsonFailure;
import io.ottla.formats.security.NodeSecrets;
import io.ottla.formats.security.PrivateDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * The directory of one local cluster. It contains {@code cluster.json}, a {@code node-ID/} directory with each node's
 * data, {@code logs/}, {@code run/} (PID files) and {@code secrets/}. Two clusters never share a directory.
 */
public record DataDirectory(Path root) {
  private static final String STATE_FILE = "cluster.json";
  private static final String AUTHORIZER = "authorizer";
  private static final int SECRET_BYTES = 32;
  private static final long LOCK_RETRY_MS = 100;

  public DataDirectory {
    root = root.toAbsolutePath().normalize();
  }

  public Path nodeData(NodeSpec node) {
    return root.resolve("node-" + node.id());
  }

  /**
   * Returns the directory for the temporary files of a node's process and its libraries. The node empties a directory
   * of this name at every start.
   */
  public Path temporaryFiles(NodeSpec node) {
    return nodeData(node).resolve("ottla-tmp");
  }

  public Path logFile(NodeSpec node) {
    return root.resolve("logs").resolve("node-" + node.id() + ".log");
  }

  public Path pidFile(NodeSpec node) {
    return root.resolve("run").resolve("node-" + node.id() + ".pid");
  }

  /** Returns the secret files by role ({@code controller}, {@code broker}), or an empty map if there are none. */
  public Map<String, Path> secretFiles() {
    Map<String, Path> files = new LinkedHashMap<>();
    for (String role : List.of("controller", "broker")) {
      Path file = root.resolve("secrets").resolve(role);
      if (Files.exists(file)) {
        files.put(role, file);
      }
    }
    return files;
  }

  public NodeSecrets secrets() {
    return SecretFile.nodeSecrets(secretFiles().values());
  }

  /** Closes the existing directory to other local accounts. Returns a warning if they may still have access. */
  public Optional<String> restrict() {
    return PrivateDirectory.restrict(root)
        .map(reason -> "warning: other local accounts may be able to read " + root + ", because " + reason);
  }

  /** Creates the secret files of a new cluster. Only their owner can read them. */
  public void createSecrets() {
    try {
      Path secretsDirectory = Files.createDirectories(root.resolve("secrets"));
      for (String role : List.of("controller", "broker")) {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        Path file = secretsDirectory.resolve(role);
        Files.deleteIfExists(file);
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, Base64.getEncoder().encodeToString(secret) + "\n");
      }
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED, "cannot write to " + root + ": " + e.getMessage(),
          "choose another directory with `--data-dir DIR`");
    }
  }

  /** Returns the cluster's stored nodes, ports and settings, or empty if no cluster was ever started here. */
  public Optional<ClusterSpec> load() {
    Path file = root.resolve(STATE_FILE);
    if (!Files.exists(file))
      return Optional.empty();
    try {
      ClusterSpec spec = Json.mapper().readValue(file.toFile(), ClusterSpec.class);
      if (spec.version() != ClusterSpec.VERSION) {
        throw new CommandFailure(ExitCode.FAILED,
            file + " has version " + spec.version() + ", but this release of ottla supports only version "
                + ClusterSpec.VERSION);
      }
      // Only an earlier release stores authentication without an authorizer, and its nodes enforced no ACLs.
      return Optional.of(lacksAuthorizer(spec) ? spec.withSettings(Map.of(AUTHORIZER, "none")) : spec);
    } catch (JacksonException e) {
      throw new CommandFailure(ExitCode.FAILED, "cannot read " + file + ": " + JsonFailure.checked(e).getMessage());
    }
  }

  /**
   * Returns whether the nodes would authenticate clients without an {@code authorizer}. If they also read a settings
   * file, which may have that setting, only the nodes can decide.
   */
  public boolean lacksAuthorizer(ClusterSpec spec) {
    Map<String, String> settings = spec.settings();
    boolean readsFile = settings.keySet().stream().anyMatch(name -> name.matches("spring\\.(config|application).*"))
        || Stream.of("config", "application.properties", "application.yml", "application.yaml").map(root::resolve)
            .anyMatch(Files::exists);
    return !settings.getOrDefault("authentication.mechanisms", "").isBlank()
        && settings.getOrDefault(AUTHORIZER, "").isBlank() && !readsFile;
  }

  /** Returns the cluster's stored nodes, ports and settings. Fails with "not found" if there is no cluster. */
  public ClusterSpec require() {
    return load().orElseThrow(() -> new CommandFailure(ExitCode.NOT_FOUND, "no local cluster in " + root,
        "start one with `ottla up`, or specify its directory with `--data-dir DIR`"));
  }

  /** Stores the specification atomically: a concurrent reader sees either the old or the new version. */
  public void store(ClusterSpec spec) {
    try {
      Files.createDirectories(root.resolve("logs"));
      Files.createDirectories(root.resolve("run"));
      Path draft = root.resolve(STATE_FILE + ".new");
      Files.writeString(draft, Json.pretty(spec) + "\n");
      Files.move(draft, root.resolve(STATE_FILE), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED, "cannot write to " + root + ": " + e.getMessage(),
          "choose another directory with `--data-dir DIR`");
    }
  }

  /** Runs the work while holding the directory's file lock. Fails if another command holds the lock. */
  public void exclusively(Work work) throws InterruptedException {
    exclusively(Duration.ZERO, () -> {}, work);
  }

  /**
   * Runs the work as soon as the directory's file lock is free.
   *
   * @param waiting runs once if the command has to wait
   */
  public void exclusively(Duration limit, Runnable waiting, Work work) throws InterruptedException {
    long deadlineNs = System.nanoTime() + limit.toNanos();
    try {
      Files.createDirectories(root);
      try (FileChannel channel = FileChannel.open(root.resolve("lock"), StandardOpenOption.CREATE,
          StandardOpenOption.WRITE)) {
        for (int attempt = 0; tryLock(channel) == null; attempt++) {
          if (System.nanoTime() - deadlineNs >= 0) {
            throw new CommandFailure(ExitCode.CONFLICT, "another ottla command is working on " + root,
                "wait for it to finish, then run this again");
          }
          if (attempt == 0)
            waiting.run();
          Thread.sleep(LOCK_RETRY_MS);
        }
        work.run();
      }
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED, "cannot use the directory " + root + ": " + e.getMessage(),
          "choose another directory with `--data-dir DIR`");
    }
  }

  public interface Work {
    void run() throws InterruptedException;
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException e) {
      return null;
    }
  }

  /** Fails if a new cluster would overwrite or later delete files that no earlier cluster has created. */
  public void requireNoForeignFiles(ClusterSpec spec) {
    if (spec.nodes().stream().anyMatch(node -> Files.exists(temporaryFiles(node)) || Files.exists(logFile(node)))) {
      return; // A cluster has run here, and has lost its state file.
    }
    List<Path> needed = new ArrayList<>(List.of(root.resolve("ottla-training"), root.resolve("lock")));
    needed.addAll(secretFiles().values());
    spec.nodes().forEach(node -> needed.add(nodeData(node)));
    for (Path path : needed) {
      String[] entries = path.toFile().list((_, name) -> !name.equals("lost+found"));
      if (entries == null ? path.toFile().length() > 0 : entries.length > 0) {
        throw new CommandFailure(ExitCode.CONFLICT, "a new cluster would overwrite or delete " + path,
            "move it, or choose another directory with `--data-dir DIR`");
      }
    }
  }

  /** Fails if a process has locked a node's data. A PID file misses a node that was started through another path. */
  public void requireUnused(NodeSpec node) {
    for (String name : List.of("metadata/.lock", "partitions/.lock")) {
      Path file = nodeData(node).resolve(name);
      if (!Files.exists(file))
        continue;
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        if (tryLock(channel) == null) {
          throw new CommandFailure(ExitCode.CONFLICT, "a running node uses " + nodeData(node) + ", nothing removed",
              "specify the --data-dir with which the cluster was started, or stop the node's process");
        }
      } catch (IOException e) {
        throw new UncheckedIOException("cannot check " + file, e);
      }
    }
  }

  /** Deletes the cluster's files, and then the directory if it is empty. Fails if it contains no cluster. */
  public void wipe() {
    ClusterSpec spec = load()
        .orElseThrow(() -> new CommandFailure(ExitCode.NOT_FOUND, "no local cluster in " + root + ", nothing removed"));
    try {
      List<Path> files = new ArrayList<>(secretFiles().values());
      files.addAll(List.of(root.resolve("logs/training.log"), root.resolve(STATE_FILE + ".new")));
      for (NodeSpec node : spec.nodes()) {
        Distribution.deleteTree(nodeData(node)); // does not follow symbolic links
        wipeConfiguredDirectories(spec, node);
        files.addAll(List.of(logFile(node), pidFile(node)));
      }
      for (Path file : files) {
        Files.deleteIfExists(file);
      }
      for (String name : List.of("logs", "run", "secrets")) {
        deleteIfEmpty(root.resolve(name));
      }
      // Delete the state file after the data, so that an interrupted wipe can be run again.
      Files.delete(root.resolve(STATE_FILE));
      Files.deleteIfExists(root.resolve("lock"));
      deleteIfEmpty(root);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot remove " + root, e);
    }
  }

  /** Deletes a node's data in the directories that its settings name, if they are inside this directory. */
  private void wipeConfiguredDirectories(ClusterSpec spec, NodeSpec node) throws IOException {
    for (String setting : List.of("log.dirs", "metadata.log.dir")) {
      for (String name : spec.settings().getOrDefault(setting, "").split(",", -1)) {
        Path path = root.resolve(name.strip().replace("${node.id}", "" + node.id())).normalize();
        for (Path data : List.of(path.resolve("partitions"), path.resolve("metadata"), path)) {
          if (data.startsWith(root) && !data.equals(root) && Files.exists(data.resolve(".lock")) && !name.isBlank())
            Distribution.deleteTree(data);
        }
        for (Path empty = path; empty != null && empty.startsWith(root); empty = empty.getParent()) {
          deleteIfEmpty(empty);
        }
      }
    }
  }

  private static void deleteIfEmpty(Path directory) throws IOException {
    String[] entries = directory.toFile().list();
    if (entries != null && entries.length == 0 && !Files.isSymbolicLink(directory))
      Files.delete(directory);
  }
}
