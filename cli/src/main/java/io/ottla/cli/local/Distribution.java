package io.ottla.cli.local;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The applications as they are run: each executable jar unpacked once (a nested jar cannot use the JVM's caches), and
 * the AOT cache that lets it start in a fraction of the time. A new build goes to a new directory, so that nodes that
 * still run keep theirs. An archive has its applications unpacked already.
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
   * One application, ready to start.
   *
   * @param cachePath where its AOT cache is or would be
   * @param isTrained whether it starts with that cache
   */
  public record Packaged(Path jar, Path cachePath, boolean isTrained) {
    public Optional<Path> aotCache() {
      return isTrained ? Optional.of(cachePath) : Optional.empty();
    }

    /** The same without its cache, as a training starts it. */
    public Packaged untrained() {
      return new Packaged(jar, cachePath, false);
    }
  }

  /** The application of the present build, unpacked if it was not yet. */
  public Packaged unpacked(App app) {
    boolean isArchive = installation.isArchive();
    Path source = isArchive ? installation.application(app) : executableJar(app);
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

  private static void create(Path directory) {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The file whose lock a training holds. */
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
        // Jars of other versions may be here too. Executable jars have a fixed date, so the plain jars are compared.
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
          "this is the command line alone, without the services that it would start",
          "unpack the whole archive, or use `--server URL` with a cluster that runs elsewhere");
    }
    throw new CommandFailure(ExitCode.FAILED, "no executable jar in " + target, "`mvn -DskipTests package` builds it");
  }

  /** Others may do the same at this moment: the first is taken. */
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

  /** Removes earlier builds of the application that no process runs from. */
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
   * A name for the jar's content, not for its date: builds are reproducible, and a rebuild of the same sources must not
   * cost a new training. Hashing a jar takes a moment, so the result is kept beside the jar's size and change time.
   */
  private String stamp(App app, Path jar) {
    try {
      // Not the modification date: to be reproducible, builds set it to always the same.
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
   * A name for an archive's application. Every archive has the same modification dates, and the JVM validates an AOT
   * cache only by sizes and those dates, so the name also covers each file's inode and change time, which differ
   * whenever an archive is unpacked.
   */
  static String stamp(Path jar) {
    try (Stream<Path> files = Files.walk(jar.getParent())) {
      StringBuilder seen = new StringBuilder();
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        seen.append(file).append(' ').append(Files.size(file)).append(' ').append(modified(file)).append(' ')
            .append(Files.getAttribute(file, "unix:ino")).append(' ').append(Files.getAttribute(file, "unix:ctime"))
            .append('\n');
      }
      MessageDigest digest = sha256();
      digest.update(seen.toString().getBytes(StandardCharsets.UTF_8));
      return name(digest);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String contentHash(Path jar) throws IOException {
    try (InputStream in = Files.newInputStream(jar)) {
      MessageDigest digest = sha256();
      byte[] buffer = new byte[1 << 16];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        digest.update(buffer, 0, count);
      }
      return name(digest);
    }
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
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
