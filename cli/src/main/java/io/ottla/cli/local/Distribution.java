package io.ottla.cli.local;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.formats.security.Digests;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Manages the runnable form of each application: its unpacked jar, and the AOT cache that greatly shortens its startup.
 * Each executable jar is unpacked once, because nested jars cannot use the JVM's caches. Each build is unpacked into a
 * new directory, so that running nodes keep their files. In a distribution archive, the applications are already
 * unpacked.
 */
public final class Distribution {
  private static final String CACHE_NAME = "ottla.aot";
  private static final int STAMP_LENGTH = 16;
  private final Installation installation;
  private final String java;

  public Distribution(Installation installation, String java) {
    this.installation = installation;
    this.java = java;
  }

  /**
   * An unpacked application that is ready to start.
   *
   * @param cachePath the path of its AOT cache, which may not exist
   * @param isTrained whether the application starts with that cache
   */
  public record Packaged(Path jar, Path cachePath, boolean isTrained) {
    public Optional<Path> aotCache() {
      return isTrained ? Optional.of(cachePath) : Optional.empty();
    }

    /** Returns a copy that starts without the AOT cache, as required for the training run that creates that cache. */
    public Packaged untrained() {
      return new Packaged(jar, cachePath, false);
    }
  }

  /** Returns a jar that runs {@code app} without being unpacked. Writes no file. */
  public Path runnable(App app) {
    return installation.isArchive() ? installation.application(app) : executableJar(app);
  }

  /** Returns the paths of the runnable jar and the AOT cache of {@code app}. Unpacks the jar first if necessary. */
  public Packaged unpacked(App app) {
    boolean isArchive = installation.isArchive();
    Path source = runnable(app);
    Path target = dist().resolve(app.module() + "-" + (isArchive ? stamp(source) : stamp(app, source)));
    if (!Files.exists(target)) {
      if (isArchive) {
        create(target);
      } else {
        unpack(source, target);
      }
      prune(app, target);
    }
    Path cache = target.resolve(CACHE_NAME);
    return new Packaged(isArchive ? source : target.resolve(source.getFileName()), cache, Files.exists(cache));
  }

  /** As {@link #unpacked}, but writes no file for an archive, because a service account may have no home directory. */
  public Packaged installed(App app) {
    if (!installation.isArchive())
      return unpacked(app);
    Path jar = installation.application(app);
    Path cache = dist().resolve(app.module() + "-" + stamp(jar)).resolve(CACHE_NAME);
    return new Packaged(jar, cache, Files.exists(cache));
  }

  private static void create(Path directory) {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the file that is locked during an AOT training run. */
  Path trainingLock() {
    return dist().resolve("training.lock");
  }

  private Path dist() {
    return installation.state().resolve("dist");
  }

  private Path executableJar(App app) {
    Path target = installation.home().resolve(app.module()).resolve("target");
    if (Files.isDirectory(target)) {
      try (Stream<Path> files = Files.list(target)) {
        // Jars of other versions may also be present, so pick the newest. Executable jars have a fixed modification
        // time, so compare the times of the corresponding plain jars.
        Optional<Path> jar = files.filter(file -> file.getFileName().toString().endsWith("-exec.jar"))
            .max(Comparator
                .comparingLong(file -> modified(Path.of(file.toString().replaceFirst("-exec\\.jar$", ".jar")))));
        if (jar.isPresent())
          return jar.get();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    if (!Files.isDirectory(installation.home().resolve(app.module()))) {
      throw new CommandFailure(ExitCode.FAILED,
          "this installation contains only the command-line tool, so it cannot start nodes",
          "unpack the whole archive, or use `--server URL` with a cluster that runs elsewhere");
    }
    throw new CommandFailure(ExitCode.FAILED, "no executable jar in " + target, "build it with `mvn -DskipTests "
        + "package`");
  }

  /** Unpacks a jar into a temporary directory and renames it atomically. If processes race, the first rename wins. */
  private void unpack(Path source, Path target) {
    Path draft = target.resolveSibling(target.getFileName() + "." + ProcessHandle.current().pid() + ".new");
    try {
      deleteTree(draft);
      Files.createDirectories(draft.getParent());
      run(List.of(java, "-Djarmode=tools", "-jar", source.toString(), "extract", "--destination", draft.toString()));
      try {
        Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
      } catch (FileSystemException e) {
        if (!Files.isDirectory(target)) {
          throw e;
        }
        deleteTree(draft);
      }
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED, "cannot unpack " + source + ": " + e.getMessage());
    }
  }

  /** Deletes earlier builds of the application that no running process uses. */
  private void prune(App app, Path current) {
    List<String> inUse = ProcessHandle.allProcesses().map(process -> process.info().commandLine().orElse("")).toList();
    try (Stream<Path> builds = Files.list(dist())) {
      for (Path build : builds
          .filter(path -> Files.isDirectory(path) && path.getFileName().toString().startsWith(app.module() + "-"))
          .filter(path -> !path.equals(current)).toList()) {
        if (inUse.stream().noneMatch(line -> line.contains(build.toString())))
          deleteTree(build);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns an id for the jar that is derived from its content rather than its date. Builds are reproducible, and
   * rebuilding the same sources must not trigger a new AOT training run. Hashing takes a moment, so the result is
   * cached in a file together with the jar's size and change time.
   */
  private String stamp(App app, Path jar) {
    try {
      // Use the change time, because reproducible builds always set the same modification time.
      String seen = Files.size(jar) + " " + Files.getAttribute(jar, "unix:ctime") + " ";
      Path memory = dist().resolve(app.module() + ".stamp");
      String remembered = Files.exists(memory) ? Files.readString(memory).strip() : "";
      if (remembered.startsWith(seen))
        return remembered.substring(seen.length());
      String stamp = contentHash(jar);
      Files.createDirectories(dist());
      Files.writeString(memory, seen + stamp + "\n");
      return stamp;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns an id for an application in a distribution archive. All archives have the same modification times, and the
   * JVM validates an AOT cache only by file sizes and those times. The id therefore also covers each file's inode and
   * change time, which differ each time an archive is unpacked.
   */
  static String stamp(Path jar) {
    try (Stream<Path> files = Files.walk(jar.getParent())) {
      StringBuilder seen = new StringBuilder();
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        seen.append(file).append(' ').append(Files.size(file)).append(' ').append(modified(file)).append(' ')
            .append(Files.getAttribute(file, "unix:ino")).append(' ').append(Files.getAttribute(file, "unix:ctime"))
            .append('\n');
      }
      MessageDigest digest = Digests.sha256();
      digest.update(seen.toString().getBytes(StandardCharsets.UTF_8));
      return name(digest);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String contentHash(Path jar) throws IOException {
    try (InputStream in = Files.newInputStream(jar)) {
      MessageDigest digest = Digests.sha256();
      byte[] buffer = new byte[1 << 16];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        digest.update(buffer, 0, count);
      }
      return name(digest);
    }
  }

  private static String name(MessageDigest digest) {
    return HexFormat.of().formatHex(digest.digest()).substring(0, STAMP_LENGTH);
  }

  private static long modified(Path file) {
    return file.toFile().lastModified();
  }

  private static void run(List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    try {
      if (process.waitFor() != 0)
        throw new IOException(output.strip());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  static void deleteTree(Path root) throws IOException {
    if (!Files.exists(root))
      return;
    try (Stream<Path> tree = Files.walk(root)) {
      for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}
